// SPDX-License-Identifier: Apache-2.0
import type { options } from './options.ts';

/** The options that most installations set. The reference page and `shortlink node --help` list them first. */
export const commonOptions: readonly (keyof typeof options)[] = [
  'node.name',
  'data.dir',
  'cluster.initialNodes',
  'peer.address',
  'tls.peer.caFile',
  'tls.peer.certFile',
  'tls.peer.keyFile',
  'redirect.address',
  'api.address',
  'links.publicUrl',
  'api.publicUrl',
  'auth.adminTokenFile',
  'oidc.issuer',
  'oidc.clientId',
  'oidc.clientSecretFile',
  'oidc.roles',
  'redirect.trustedProxies',
  'redirect.countryFile',
  'redirect.goLinkDomains',
  'objectStore.url',
  'backup.url',
  'backup.intervalMs',
  'log.level',
];
