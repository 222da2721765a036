// SPDX-License-Identifier: Apache-2.0
import { checkedHostPort } from '@shortlink/common/config/host-port.ts';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import type { Config } from './options.ts';

export interface ApiAddress {
  readonly kind: 'api' | 'grpc';
  readonly isTls: boolean;
  /** The name of the option that sets the address. */
  readonly option: string;
  readonly address: HostPort;
}

/** Returns the API addresses. TLS addresses are included only if they are configured. */
export function apiAddresses(config: Pick<Config, 'api' | 'grpc'>): readonly ApiAddress[] {
  return (['api', 'grpc'] as const).flatMap((kind) => {
    const { address, tlsAddress } = config[kind];
    const plain = { kind, isTls: false, option: `${kind}.address`, address: checkedHostPort(address) };
    if (tlsAddress === '') return [plain];
    return [plain, { kind, isTls: true, option: `${kind}.tlsAddress`, address: checkedHostPort(tlsAddress) }];
  });
}
