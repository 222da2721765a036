// SPDX-License-Identifier: Apache-2.0
// Names, reads and writes the objects of a salvage (docs/spec/salvage.md).
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ClusterId, NodeId } from '@shortlink/common/ids.ts';
import { decodeChecked, encodeChecked } from '../../../core/backup/checked-json.ts';
import type { Sha256Of } from '../../../core/backup/checked-json.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { CheckpointManifest, ShardManifest } from '../../../core/backup/manifests.ts';
import { clusterPrefix } from '../../../core/lifecycle/chunk-names.ts';
import { getDocumentBytes } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { verifyPart } from '../backup/damage.ts';

/** Marks the cluster as being salvaged. It is written before any survivor leaves Raft. */
export interface SalvageMarker {
  readonly kind: 'salvage';
  readonly survivors: readonly { readonly id: NodeId; readonly name: string }[];
}

export interface SalvagedReplica {
  readonly manifest: ShardManifest;
  readonly checkpoint: CheckpointManifest;
}

/** Lists all replicas of one survivor. This document is written after the checkpoint parts of those replicas. */
export interface SurvivorDocument {
  readonly kind: 'survivor';
  readonly name: string;
  readonly replicas: readonly SalvagedReplica[];
}

/**
 * Records that a survivor listed in the marker was lost during the salvage, so that a restore does not wait for its
 * data.
 */
interface LostDocument {
  readonly kind: 'lost';
}

export interface SalvageStore extends BackupStore {
  readonly clusterId: ClusterId;
  /** Yields to other work on the same thread. */
  readonly yieldThread: () => Promise<void>;
}

type SalvageDocument = SalvageMarker | SurvivorDocument | LostDocument;
type DocumentOf<K> = Extract<SalvageDocument, { readonly kind: K }>;

export const survivorFile = 'replicas.json';
export const lostFile = 'lost.json';
const timeoutMs = 60_000;

export function salvagePrefix(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}salvage/`;
}

export function markerName(cluster: ClusterId): string {
  return `${salvagePrefix(cluster)}mark.json`;
}

export function survivorPrefix(cluster: ClusterId, node: NodeId): string {
  return `${salvagePrefix(cluster)}${node}/`;
}

/** Creates a document unless it exists. @throws ObjectStoreError */
export async function putSalvageDocument(
  { objects, codec, clusterId }: SalvageStore,
  name: string,
  document: SalvageDocument,
): Promise<void> {
  const bytes = encodeChecked({ ...document, version: documentVersion, clusterId }, (input) => codec.sha256Of(input));
  await objects.put(name, bytes, { timeoutMs, crc32: codec.crc32(bytes) });
}

/** Returns undefined if the document does not exist, and an error if it is corrupt. @throws ObjectStoreError */
export async function getSalvageDocument<K extends SalvageDocument['kind']>(
  store: Omit<SalvageStore, 'yieldThread'>,
  kind: K,
  name: string,
): Promise<DocumentOf<K> | DecodeError | undefined> {
  const bytes = await getDocumentBytes(store, name);
  if (bytes === undefined) return undefined;
  try {
    return decodeSalvageDocument(bytes, { kind, clusterId: store.clusterId, name }, (input) =>
      store.codec.sha256Of(input),
    );
  } catch (error) {
    if (error instanceof DecodeError) return error;
    throw error;
  }
}

/** @throws DecodeError */
export function decodeSalvageDocument<K extends SalvageDocument['kind']>(
  bytes: Uint8Array,
  { kind, clusterId, name }: { readonly kind: K; readonly clusterId: ClusterId; readonly name: string },
  sha256Of: Sha256Of,
): DocumentOf<K> {
  const found = decodeChecked(bytes, name, sha256Of);
  const head = (found ?? {}) as Readonly<Record<string, unknown>>;
  if (head['kind'] !== kind || head['version'] !== documentVersion || head['clusterId'] !== clusterId)
    throw new DecodeError(`${name} is not a ${kind} document of version ${documentVersion} for this cluster`);
  return found as DocumentOf<K>;
}

/** Verifies every row of a replica's checkpoint, and describes the first damaged object. @throws ObjectStoreError */
export async function damageOfReplica(store: SalvageStore, replica: SalvagedReplica): Promise<string | undefined> {
  for (const { object } of replica.checkpoint.parts) {
    const damage = await verifyPart({ ...store, pace: async () => {} }, object);
    if (damage !== undefined) return `${object.name}: ${damage.message}`;
  }
  return undefined;
}
