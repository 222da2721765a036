// SPDX-License-Identifier: Apache-2.0
// Decides when a repeated write counts as the same request (idempotency key).
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { Dedup } from '../../core/statemachine/commands/base/dedup.ts';
import type { Random } from '../../ports/random.ts';
import type { MutationOptions, ServiceDependencies, Sha256 } from './dependencies.ts';

const keyBytes = 16;
const fingerprintBytes = 8;
const noFingerprint = new Uint8Array(fingerprintBytes);
/** The first byte of a key: a key that is made here never equals a key of a client. */
const ownMark = 0;
const clientMark = 1;
/** Of a client that has a space of keys for itself. */
const spaceMark = 2;

/** Identifies one request: all its rows and all its retries share it. */
export type RequestKey = Uint8Array;

/** A client's key, and whose it is. */
export type Keyed = Pick<MutationOptions, 'idempotencyKey' | 'actor'>;

/** The client's key, or a new one that only this request has. @throws ServiceError invalid */
export function requestKey(keyed: Keyed | undefined, random: Random): RequestKey {
  return keyed?.idempotencyKey === undefined
    ? new ByteWriter().uint8(ownMark).raw(random.bytes(keyBytes)).finish()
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
  if (keySpace === undefined) writer.uint8(clientMark);
  else writer.uint8(spaceMark).text(keySpace);
  return writer.raw(bytes).finish();
}

/**
 * Derives the key and the fingerprint under which a shard remembers its answer to one row. `canonical` is everything
 * that the row asks for, always written the same way: only the same request gets the first answer again. How long
 * answers are remembered is decided in core/statemachine/idempotency.ts.
 */
export function rowDedup(sha256: Sha256, key: RequestKey, row: number, canonical: Uint8Array): Dedup {
  return {
    key: sha256(new ByteWriter().bytes(key).uint32(row).finish()).slice(0, keyBytes),
    fingerprint: sha256(canonical).slice(0, fingerprintBytes),
  };
}

/** Does the same for a request with a single row. */
export function requestDedup(
  { sha256, random }: ServiceDependencies,
  keyed: Keyed | undefined,
  canonical: Uint8Array,
): Dedup {
  return rowDedup(sha256, requestKey(keyed, random), 0, canonical);
}

/**
 * For a write that nobody repeats but the call that makes it, so that nothing needs a hash. The key begins with the time: rows that
 * follow each other are cheaper for the store than random ones.
 */
export function ownDedup({ clock, random }: Pick<ServiceDependencies, 'clock' | 'random'>): Dedup {
  const writer = new ByteWriter().uint32(clock.nowMs() >>> 0);
  return { key: writer.raw(random.bytes(keyBytes - writer.length)).finish(), fingerprint: noFingerprint };
}

/** Writes a number so that undefined differs from zero: these are different requests. The next two do the same. */
export function writeOptionalNumber(writer: ByteWriter, value: number | undefined): ByteWriter {
  return value === undefined ? writer.uint8(0) : writer.uint8(1).uint64(value);
}

export function writeOptionalText(writer: ByteWriter, value: string | undefined): ByteWriter {
  return value === undefined ? writer.uint8(0) : writer.uint8(1).text(value);
}

export function writeOptionalBytes(writer: ByteWriter, value: Uint8Array | undefined): ByteWriter {
  return value === undefined ? writer.uint8(0) : writer.uint8(1).bytes(value);
}
