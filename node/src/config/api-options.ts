// SPDX-License-Identifier: Apache-2.0
import { checkListenAddress, checkOptionalAddress, checkReachableAddress } from './addresses.ts';
import { checkPublicUrl } from './link-options.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

/** The addresses and protocols of the HTTP API. */
export const apiOptions = {
  'api.address': {
    field: undefined,
    kind: 'string',
    default: '127.0.0.1:8081',
    unit: 'host:port',
    check: checkListenAddress,
    help: 'Listen address for the HTTP API.',
  },
  'api.advertise': {
    field: undefined,
    kind: 'string',
    derived: 'host of peer.advertise, port of api.address',
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'HTTP API address that this node advertises.',
  },
  'api.publicUrl': {
    field: 'spec.api.publicUrl',
    kind: 'string',
    default: '',
    unit: 'URL',
    check: checkPublicUrl,
    help: 'Base URL at which browsers reach the HTTP API, including any path prefix, such as https://links.example.com. The console is at /console/ below it.',
  },
  'api.compatibility': {
    field: 'spec.api.compatibility',
    kind: 'list',
    default: [],
    maxItems: 2,
    unit: 'API',
    check: (text) => (text === 'yourls' || text === 'shlink' ? undefined : 'not yourls or shlink'),
    help: 'APIs of other shorteners that the API port also serves: yourls at /yourls-api.php, and shlink at /rest. Also set links.publicUrl.',
  },
  'api.tlsAddress': {
    field: undefined,
    kind: 'string',
    default: '',
    unit: 'host:port',
    check: checkOptionalAddress,
    help: 'Additional listen address for the HTTP API over TLS, using tls.api.certFile. Disabled if empty.',
  },
} as const satisfies NodeOptionTable;
