// SPDX-License-Identifier: Apache-2.0
import { checkedHostPort } from '@shortlink/common/config/host-port.ts';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import { checkOptionalAddress } from './addresses.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

/** Options for the Redis (RESP) listener. */
export const respOptions = {
  'resp.address': {
    field: undefined,
    kind: 'string',
    default: '',
    unit: 'host:port',
    check: checkOptionalAddress,
    help: 'Listen address for Redis clients (RESP). Disabled if empty.',
  },
  'resp.tlsAddress': {
    field: undefined,
    kind: 'string',
    default: '',
    unit: 'host:port',
    check: checkOptionalAddress,
    help: 'Additional listen address for Redis clients over TLS, using tls.api.certFile. Disabled if empty.',
  },
} as const satisfies NodeOptionTable;

interface RespAddress {
  readonly isTls: boolean;
  readonly option: keyof typeof respOptions;
  readonly address: HostPort;
}

/** Returns the configured RESP addresses. */
export function respAddresses(resp: { readonly address: string; readonly tlsAddress: string }): readonly RespAddress[] {
  const given = [
    { isTls: false, option: 'resp.address', text: resp.address },
    { isTls: true, option: 'resp.tlsAddress', text: resp.tlsAddress },
  ] as const;
  return given.flatMap(({ isTls, option, text }) =>
    text === '' ? [] : [{ isTls, option, address: checkedHostPort(text) }],
  );
}
