// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { expect } from 'vitest';
import { ObjectStoreError } from '../object-store.ts';
import type { ObjectInfo, ObjectStore, ObjectStoreErrorKind } from '../object-store.ts';

export interface ObjectStoreFixture {
  /** An empty store. */
  readonly store: ObjectStore;
  /** A second store that shares the objects of the first, as if another process had opened it. */
  readonly other: ObjectStore;
  /** Closes the stores and deletes all of their data. */
  dispose(): Promise<void>;
}

/** Known differences between real object stores. The product does not depend on these behaviours. */
export interface StoreTraits {
  /** False if the store can find an abandoned upload by its full name but not by a prefix (MinIO). */
  readonly listsUploadsByPrefix: boolean;
  /** True if a put may fail while the only other object in its directory is being deleted (versitygw). */
  readonly racesOnEmptyDirectories?: boolean;
  /** True if parts are accepted only in order, which is all that the port promises (Google Cloud Storage). */
  readonly needsOrderedParts?: boolean;
  /** True if a put returns `exists` once an upload of the same name has written a part (Azurite). */
  readonly partsBlockPuts?: boolean;
  /** See `ObjectStore.expiresUploads`. */
  readonly expiresUploads?: boolean;
}

export const call = { timeoutMs: 60_000 };

export type Stores = () => ObjectStoreFixture;

/** Returns pseudo-random bytes, so that a read at the wrong offset returns different data. */
export function pattern(length: number, seed = 1): Uint8Array {
  const out = new Uint8Array(length);
  let state = seed * 2_654_435_761;
  for (let i = 0; i < length; i++) {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
    out[i] = state >>> 24;
  }
  return out;
}

export async function kindOf(run: Promise<unknown>): Promise<ObjectStoreErrorKind | 'no error'> {
  try {
    await run;
    return 'no error';
  } catch (error) {
    if (error instanceof ObjectStoreError) return error.kind;
    throw error;
  }
}

export async function bodyOf(store: ObjectStore, name: string): Promise<Uint8Array | undefined> {
  return store.get(name, { ...call, maxBytes: 64 * 2 ** 20 });
}

export async function textOf(store: ObjectStore, name: string): Promise<string | undefined> {
  const body = await bodyOf(store, name);
  return body && fromUtf8(body);
}

export async function putText(store: ObjectStore, name: string, text: string): Promise<void> {
  expect(await store.put(name, utf8(text), call)).toBe('created');
}

export async function listAll(store: ObjectStore, prefix: string, limit = 1000): Promise<ObjectInfo[]> {
  const found: ObjectInfo[] = [];
  let cursor: string | undefined;
  do {
    const page = await store.list({ prefix, limit, cursor }, call);
    expect(page.objects.length).toBeLessThanOrEqual(limit);
    found.push(...page.objects);
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  return found;
}

export async function namesIn(store: ObjectStore, prefix: string, limit?: number): Promise<string[]> {
  return (await listAll(store, prefix, limit)).map((object) => object.name);
}
