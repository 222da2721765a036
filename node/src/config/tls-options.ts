// SPDX-License-Identifier: Apache-2.0
import type { NodeOptionTable } from './node-option-spec.ts';

/** The certificates for connections between nodes, and for the APIs. */
export const tlsOptions = {
  'tls.peer.caFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help:
      'PEM file with the CA that signs node certificates. Together with certFile and keyFile, enables mutual TLS ' +
      'between nodes.',
  },
  'tls.peer.certFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with this node’s certificate.',
  },
  'tls.peer.keyFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with this node’s private key.',
  },
  'tls.peer.allowedNames': {
    field: undefined,
    kind: 'list',
    default: [],
    maxItems: 64,
    unit: 'name',
    help:
      'The DNS names or IP addresses of the nodes that may join. A leading * matches one label. Members, and the nodes in ' +
      'cluster.initialNodes and cluster.join, need no entry. If the list is empty, only nodes whose CA was created by ' +
      'shortlink certificate issue may join.',
  },
  'tls.api.certFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with the server certificate for the TLS listeners (the tlsAddress options of api, grpc, live and resp). Reloaded when it changes.',
  },
  'tls.api.keyFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with the private key for tls.api.certFile.',
  },
} as const satisfies NodeOptionTable;
