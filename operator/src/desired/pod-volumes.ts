// SPDX-License-Identifier: Apache-2.0
// Defines a pod's volumes and mounts for data, configuration, tokens, certificates and object store credentials.
import type { ClusterInput, Fields, PodInput } from './cluster-input.ts';
import { declaredSettingsAnnotation, fenceAnnotation, objectNames, zoneAnnotation } from './names.ts';
import { podHash } from './pod-hash.ts';

/** The parent directory of all configuration mounts. */
export const etcDirectory = '/etc/shortlink';

/** The mount paths in a pod. */
export const paths = {
  data: '/data',
  config: `${etcDirectory}/config`,
  pod: `${etcDirectory}/pod`,
  tokens: `${etcDirectory}/tokens`,
  objectStore: `${etcDirectory}/object-store`,
  backup: `${etcDirectory}/backup`,
  tls: `${etcDirectory}/tls`,
  countries: `${etcDirectory}/countries`,
  blocklist: `${etcDirectory}/blocklist`,
  oidc: `${etcDirectory}/oidc`,
  oidcCa: `${etcDirectory}/oidc-ca`,
  tmp: '/tmp',
} as const;

export const claimTemplateName = 'data';

/** Readable by owner and group, because the node process belongs to the volumes' group. */
const secretMode = 0o440;

export interface Mounted {
  readonly volumes: readonly Fields[];
  readonly mounts: readonly Fields[];
}

/**
 * Returns a pod's volumes and mounts. None uses subPath, so that the files are updated when their ConfigMaps and
 * Secrets change.
 */
export function mounted({ name, pod }: ClusterInput): Mounted {
  const names = objectNames(name);
  const secret = (secretName: string): Fields => ({ secret: { secretName, defaultMode: secretMode } });
  const files: { readonly name: string; readonly path: string; readonly source: Fields }[] = [
    { name: 'config', path: paths.config, source: configSource(names.config, pod) },
    { name: 'pod', path: paths.pod, source: { downwardAPI: { defaultMode: 0o444, items: podFiles } } },
    { name: 'tokens', path: paths.tokens, source: secret(pod.tokensSecret) },
  ];
  if (pod.credentialsSecret !== undefined)
    files.push({ name: 'object-store', path: paths.objectStore, source: secret(pod.credentialsSecret) });
  if (pod.backupSecret !== undefined)
    files.push({ name: 'backup', path: paths.backup, source: secret(pod.backupSecret) });
  if (pod.tlsSecret !== undefined) files.push({ name: 'tls', path: paths.tls, source: secret(pod.tlsSecret) });
  if (pod.countryVolume !== undefined)
    files.push({ name: 'countries', path: paths.countries, source: { ...pod.countryVolume, name: 'countries' } });
  if (pod.blocklistVolume !== undefined)
    files.push({ name: 'blocklist', path: paths.blocklist, source: { ...pod.blocklistVolume, name: 'blocklist' } });
  // Optional, so that a missing Secret fails sign-ins but does not keep pods from starting.
  const optional = (secretName: string): Fields => ({
    secret: { secretName, defaultMode: secretMode, optional: true },
  });
  if (pod.oidcSecret !== undefined) files.push({ name: 'oidc', path: paths.oidc, source: optional(pod.oidcSecret) });
  if (pod.oidcCaSecret !== undefined)
    files.push({ name: 'oidc-ca', path: paths.oidcCa, source: optional(pod.oidcCaSecret) });
  return {
    volumes: [
      ...files.map((file) => ({ name: file.name, ...file.source })),
      // Cluster Autoscaler does not remove a machine whose pods have an emptyDir on disk.
      { name: 'tmp', emptyDir: { medium: 'Memory', sizeLimit: '64Mi' } },
    ],
    mounts: [
      { name: claimTemplateName, mountPath: paths.data },
      ...files.map((file) => ({ name: file.name, mountPath: file.path, readOnly: true })),
      { name: 'tmp', mountPath: paths.tmp },
    ],
  };
}

/** The ConfigMap key that holds a template's node.yaml while that template is being rolled out. */
export function rolloutConfigKey(templateHash: string): string {
  return `node-${templateHash}.yaml`;
}

/** Mounts the ConfigMap. If it has a key for this template, the second source replaces node.yaml with that key. */
function configSource(name: string, pod: PodInput): Fields {
  const ofRollout = { name, optional: true, items: [{ key: rolloutConfigKey(podHash(pod)), path: 'node.yaml' }] };
  return { projected: { defaultMode: 0o444, sources: [{ configMap: { name } }, { configMap: ofRollout }] } };
}

/** Exposes pod annotations as files. A file is empty while its annotation is missing. */
const podFiles = Object.entries({
  zone: zoneAnnotation,
  fenced: fenceAnnotation,
  declared: declaredSettingsAnnotation,
}).map(([path, annotation]) => ({
  path,
  fieldRef: { fieldPath: `metadata.annotations['${annotation}']` },
}));
