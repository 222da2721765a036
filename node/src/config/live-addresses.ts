// SPDX-License-Identifier: Apache-2.0
import { checkedHostPort } from '@shortlink/common/config/host-port.ts';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import type { Config } from './options.ts';

interface LiveAddress {
  readonly isTls: boolean;
  /** The name of the option that sets the address. */
  readonly option: 'live.address' | 'live.tlsAddress';
  readonly address: HostPort;
}

/** Returns the configured addresses of the live port, if any. */
export function liveAddresses({ live }: Pick<Config, 'live'>): readonly LiveAddress[] {
  const given = [
    { isTls: false, option: 'live.address', text: live.address ?? '' },
    { isTls: true, option: 'live.tlsAddress', text: live.tlsAddress },
  ] as const;
  return given.flatMap(({ isTls, option, text }) =>
    text === '' ? [] : [{ isTls, option, address: checkedHostPort(text) }],
  );
}
