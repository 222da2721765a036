// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isFields } from '../../../../operator/src/crd/schema.ts';
import type { KubeObject } from '../../../../operator/src/ports/kube-api.ts';

/** The file contents of a volume, keyed by path relative to the mount point. */
export type Files = ReadonlyMap<string, Buffer>;

export interface FileSource {
  readonly configMap: (name: string) => KubeObject | undefined;
  readonly secret: (name: string) => KubeObject | undefined;
}

interface VolumeOfFiles {
  readonly name: string;
  readonly configMap?: { readonly name: string };
  readonly secret?: { readonly secretName: string };
  readonly downwardAPI?: {
    readonly items: readonly { readonly path: string; readonly fieldRef: { readonly fieldPath: string } }[];
  };
}

/**
 * Returns the files of a volume, or undefined while its ConfigMap or Secret is missing. A real kubelet also waits in
 * that case.
 */
export function filesOf(volume: unknown, pod: KubeObject, source: FileSource): Files | undefined {
  const { configMap, secret, downwardAPI } = volume as VolumeOfFiles;
  if (configMap !== undefined) return contentOf(source.configMap(configMap.name), 'utf8');
  if (secret !== undefined) return contentOf(source.secret(secret.secretName), 'base64');
  const items = downwardAPI?.items ?? [];
  return new Map(
    items.map(({ path, fieldRef }) => {
      const annotation = /^metadata\.annotations\['(.*)'\]$/.exec(fieldRef.fieldPath)?.[1] ?? '';
      return [path, Buffer.from(pod.metadata.annotations?.[annotation] ?? '')];
    }),
  );
}

function contentOf(object: KubeObject | undefined, encoding: BufferEncoding): Files | undefined {
  if (object === undefined) return undefined;
  const data = 'data' in object && isFields(object.data) ? object.data : {};
  return new Map(Object.entries(data).map(([name, text]) => [name, Buffer.from(String(text), encoding)]));
}

/** Writes the files that have changed. Each file is replaced atomically, as the kubelet does. */
export function writeFiles(directory: string, files: Files, written: Map<string, string>): void {
  for (const [name, content] of files) {
    const path = join(directory, name);
    const text = content.toString('base64');
    if (written.get(path) === text) continue;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}.new`, content);
    renameSync(`${path}.new`, path);
    written.set(path, text);
  }
}
