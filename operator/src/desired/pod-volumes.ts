// SPDX-License-Identifier: Apache-2.0
// Mounts the data, the configuration, the tokens, the certificates and the credentials of the object store into pods.
import type { ClusterInput, Fields } from './cluster-input.ts';
import { fenceAnnotation, objectNames, zoneAnnotation } from './names.ts';

/** Folder for everything that is mounted into a pod besides its data. */
export const etcFolder = '/etc/shortlink';

/** Folders in a pod. */
export const paths = {
  data: '/data',
  config: `${etcFolder}/config`,
  pod: `${etcFolder}/pod`,
  tokens: `${etcFolder}/tokens`,
  objectStore: `${etcFolder}/object-store`,
  backup: `${etcFolder}/backup`,
  tls: `${etcFolder}/tls`,
  countries: `${etcFolder}/countries`,
  tmp: '/tmp',
} as const;

export const claimTemplateName = 'data';

/** Readable by owner and group: the node's process is in the group of the volumes. */
const secretMode = 0o440;

export interface Mounted {
  readonly volumes: readonly Fields[];
  readonly mounts: readonly Fields[];
}

/**
 * Returns volumes and mounts of a pod. Nothing is mounted by subPath, so that files follow changes of their ConfigMaps
 * and Secrets.
 */
export function mounted({ name, pod }: ClusterInput): Mounted {
  const names = objectNames(name);
  const secret = (secretName: string): Fields => ({ secret: { secretName, defaultMode: secretMode } });
  const files: { readonly name: string; readonly path: string; readonly source: Fields }[] = [
    { name: 'config', path: paths.config, source: { configMap: { name: names.config, defaultMode: 0o444 } } },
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
  return {
    volumes: [
      ...files.map((file) => ({ name: file.name, ...file.source })),
      { name: 'tmp', emptyDir: { sizeLimit: '64Mi' } },
    ],
    mounts: [
      { name: claimTemplateName, mountPath: paths.data },
      ...files.map((file) => ({ name: file.name, mountPath: file.path, readOnly: true })),
      { name: 'tmp', mountPath: paths.tmp },
    ],
  };
}

/** Files from annotations of the pod. A file is empty while the annotation is missing. */
const podFiles = Object.entries({ zone: zoneAnnotation, fenced: fenceAnnotation }).map(([path, annotation]) => ({
  path,
  fieldRef: { fieldPath: `metadata.annotations['${annotation}']` },
}));
