// SPDX-License-Identifier: Apache-2.0
// Reads, writes and lists backup documents, such as manifests and checkpoints, in the object store.
import { limits } from '@shortlink/common/limits.ts';
import { sequenceOfName } from '../../../core/backup/backup-names.ts';
import { decodeDocument, documentMaxBytes, encodeDocument } from '../../../core/backup/manifests.ts';
import type { BackupDocument, ExpectedDocument } from '../../../core/backup/manifests.ts';
import type { ListedManifest } from '../../../core/backup/thin-manifests.ts';
import type { ChunkCodec } from '../../../core/chunk/format/chunk-codec.ts';
import type { ObjectInfo, ObjectStore, PutOutcome } from '../../../ports/object-store.ts';

/** An object store, and the codec that computes its documents' checksums. */
export interface BackupStore {
  readonly objects: ObjectStore;
  readonly codec: ChunkCodec;
}

const timeoutMs = 60_000;

/**
 * Creates a document. Returns `exists` if a different document has this name.
 * @throws ObjectStoreError
 */
export async function putDocument(
  { objects, codec }: BackupStore,
  name: string,
  document: BackupDocument,
): Promise<PutOutcome> {
  const bytes = encodeDocument(document, (input) => codec.sha256Of(input));
  return objects.put(name, bytes, { timeoutMs, crc32: codec.crc32(bytes) });
}

/**
 * Returns a document, or undefined if it does not exist.
 * @throws DecodeError, ObjectStoreError
 */
export async function getDocument<K extends BackupDocument['kind']>(
  store: BackupStore,
  expected: ExpectedDocument<K>,
): Promise<Extract<BackupDocument, { readonly kind: K }> | undefined> {
  const bytes = await getDocumentBytes(store, expected.name);
  return bytes === undefined ? undefined : decodeDocument(bytes, expected, (input) => store.codec.sha256Of(input));
}

/**
 * Returns a document's raw bytes, or undefined if it does not exist.
 * @throws ObjectStoreError
 */
export async function getDocumentBytes({ objects }: BackupStore, name: string): Promise<Uint8Array | undefined> {
  return objects.get(name, { timeoutMs, maxBytes: documentMaxBytes });
}

/**
 * Lists the numbered documents directly under a prefix, highest number first.
 * @throws ObjectStoreError
 */
export async function listSequence(store: BackupStore, prefix: string): Promise<ListedManifest[]> {
  const found: ListedManifest[] = [];
  for await (const { name, modifiedMs } of listObjects(store, prefix)) {
    const sequence = name.includes('/', prefix.length) ? undefined : sequenceOfName(name);
    if (sequence !== undefined) found.push({ name, sequence, modifiedMs });
  }
  return found.reverse();
}

/**
 * Lists all objects under a prefix.
 * @throws ObjectStoreError
 */
export async function* listObjects({ objects }: BackupStore, prefix: string): AsyncGenerator<ObjectInfo> {
  let cursor: string | undefined;
  do {
    const page = await objects.list({ prefix, limit: limits.objectListMaxNames, cursor }, { timeoutMs });
    yield* page.objects;
    cursor = page.nextCursor;
  } while (cursor !== undefined);
}
