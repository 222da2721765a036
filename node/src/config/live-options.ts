// SPDX-License-Identifier: Apache-2.0
import type { OptionTable } from '@shortlink/common/options.ts';
import { checkOptionalAddress } from './addresses.ts';

function checkOrigin(text: string): string | undefined {
  if (text === '*') return undefined;
  const url = URL.parse(text);
  const isOrigin = url !== null && /^https?:$/.test(url.protocol) && url.origin === text;
  return isOrigin ? undefined : 'neither * nor an origin such as https://example.com';
}

/** Options of the listener that tells clients what changes. */
export const liveOptions = {
  'live.address': {
    kind: 'string',
    unit: 'host:port',
    check: checkOptionalAddress,
    help: 'Address on which the node tells clients at once what changes. Without it there is no such listener, except that nodes of shortlink dev use the port 400 above that of api.address where it is free.',
  },
  'live.tlsAddress': {
    kind: 'string',
    default: '',
    unit: 'host:port',
    check: checkOptionalAddress,
    help: 'Address on which the node also does so over TLS, with the certificate of tls.api.certFile. Empty: not at all.',
  },
  'live.origins': {
    kind: 'list',
    default: ['*'],
    maxItems: 64,
    unit: 'https://host',
    check: checkOrigin,
    help: 'Origins of the web pages that may watch in a browser, such as https://example.com; *: all. Browsers send cookies only from origins that are named, and only those may use the HTTP API, if it has tokens.',
  },
} as const satisfies OptionTable;
