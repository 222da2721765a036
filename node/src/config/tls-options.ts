// SPDX-License-Identifier: Apache-2.0
import type { NodeOptionTable } from './node-option-spec.ts';

/** The certificates for connections between nodes, and for the APIs. */
export const tlsOptions = {
  'tls.peer.caFile': {
    since: '0.1',
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help:
      'PEM file with the CA that signs node certificates. Together with certFile and keyFile, enables mutual TLS ' +
      'between nodes.',
  },
  'tls.peer.certFile': {
    since: '0.1',
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with this node’s certificate.',
  },
  'tls.peer.keyFile': {
    since: '0.1',
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with this node’s private key.',
  },
  'tls.api.certFile': {
    since: '0.2',
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with the server certificate for the TLS listeners (the tlsAddress options of api, grpc, live and resp). Reloaded when it changes.',
  },
  'tls.api.keyFile': {
    since: '0.2',
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with the private key for tls.api.certFile.',
  },
} as const satisfies NodeOptionTable;
