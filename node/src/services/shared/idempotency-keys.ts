// SPDX-License-Identifier: Apache-2.0
// Derives the idempotency keys and fingerprints with which shards recognize a retried write.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { newBytes, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { Dedup } from '../../core/statemachine/commands/base/dedup.ts';
import type { Random } from '../../ports/random.ts';
import type { MutationOptions, ServiceDependencies, Sha256 } from './dependencies.ts';

const keyBytes = 16;
const fingerprintBytes = 8;
const noFingerprint = new Uint8Array(fingerprintBytes);
/** The first byte of a key identifies its origin, so that a generated key never collides with a client's key. */
const generatedTag = 0;
const clientTag = 1;
/** The tag for a key from a client that has its own key namespace. */
const namespacedTag = 2;

/** Identifies one request. All rows and retries of the request share this key. */
export type RequestKey = Uint8Array;

/** A client's idempotency key, together with the client that sent it. */
export type Keyed = Pick<MutationOptions, 'idempotencyKey' | 'actor'>;

/** Returns the client's key, or generates a unique key if there is none. @throws ServiceError invalid */
export function requestKey(keyed: Keyed | undefined, random: Random): RequestKey {
  return keyed?.idempotencyKey === undefined
    ? new ByteWriter().uint8(generatedTag).raw(random.bytes(keyBytes)).finish()
    : clientKey(keyed.idempotencyKey, keyed.actor?.keySpace);
}

/** @throws ServiceError invalid */
export function clientKey(idempotencyKey: string, keySpace?: string): RequestKey {
  const bytes = utf8(idempotencyKey);
  if (bytes.length === 0 || bytes.length > limits.idempotencyKeyMaxBytes) {
    const message = `idempotency key must be 1 to ${limits.idempotencyKeyMaxBytes} bytes`;
    throw new ServiceError('invalid', message, { field: 'idempotencyKey' });
  }
  const writer = new ByteWriter();
  if (keySpace === undefined) writer.uint8(clientTag);
  else writer.uint8(namespacedTag).text(keySpace);
  return writer.raw(bytes).finish();
}

/**
 * Derives the key and fingerprint under which a shard stores the result of one row. `canonical` is a deterministic
 * encoding of the row's request, so only an identical retry receives the stored result. The state machine decides how
 * long results are kept (core/statemachine/idempotency.ts).
 */
export function rowDedup(sha256: Sha256, key: RequestKey, row: number, canonical: Uint8Array): Dedup {
  return {
    key: truncated(sha256(new ByteWriter().bytes(key).uint32(row).finish()), keyBytes),
    fingerprint: truncated(sha256(canonical), fingerprintBytes),
  };
}

/** Unlike `slice`, allocates no buffer. The result is for short-term use; see `newBytes`. */
function truncated(digest: Uint8Array, length: number): Uint8Array {
  const bytes = newBytes(length);
  for (let i = 0; i < length; i++) bytes[i] = digest[i] ?? 0;
  return bytes;
}

/** Like `rowDedup`, for a request with a single row. */
export function requestDedup(
  { sha256, random }: ServiceDependencies,
  keyed: Keyed | undefined,
  canonical: Uint8Array,
): Dedup {
  return rowDedup(sha256, requestKey(keyed, random), 0, canonical);
}

/**
 * Returns a deduplication record for a write that only the current call can retry. Such a write needs neither a hashed
 * key nor a fingerprint. The key starts with the current time, because sequential keys are cheaper to store than random
 * keys.
 */
export function ownDedup({ clock, random }: Pick<ServiceDependencies, 'clock' | 'random'>): Dedup {
  const writer = new ByteWriter().uint32(clock.nowMs() >>> 0);
  return { key: writer.raw(random.bytes(keyBytes - writer.length)).finish(), fingerprint: noFingerprint };
}

/** Writes a presence flag before the value, so that undefined and zero have different fingerprints. */
export function writeOptionalNumber(writer: ByteWriter, value: number | undefined): ByteWriter {
  return value === undefined ? writer.uint8(0) : writer.uint8(1).uint64(value);
}

export function writeOptionalText(writer: ByteWriter, value: string | undefined): ByteWriter {
  return value === undefined ? writer.uint8(0) : writer.uint8(1).text(value);
}

export function writeOptionalBytes(writer: ByteWriter, value: Uint8Array | undefined): ByteWriter {
  return value === undefined ? writer.uint8(0) : writer.uint8(1).bytes(value);
}

/** A placeholder for a command that is deduplicated under another key, or whose key is not computed yet. */
export const noDedup: Dedup = { key: new Uint8Array(16), fingerprint: new Uint8Array(8) };
