// SPDX-License-Identifier: Apache-2.0
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { Field } from '../../rows/fields.ts';

/** Identifies a write by its idempotency key, so that a retry returns the original result. */
export interface Dedup {
  /**
   * 16 bytes. Either a hash of the client's idempotency key and the row number, or a value that the gateway generated.
   */
  readonly key: Uint8Array;
  /** An 8-byte hash of the request. Reusing a key with a different fingerprint is rejected. */
  readonly fingerprint: Uint8Array;
}

const keyBytes = 16;
export const fingerprintBytes = 8;

export function writeDedup(writer: ByteWriter, dedup: Dedup): void {
  writer.raw(dedup.key).raw(dedup.fingerprint);
}

/** @throws DecodeError */
export function readDedup(reader: ByteReader): Dedup {
  return { key: reader.raw(keyBytes), fingerprint: reader.raw(fingerprintBytes) };
}

export const dedupRowVersion = 1;
/**
 * How an idempotency row stores its result. A compact result omits the fields that can be taken from the retried
 * command, which account for most of a result's size.
 */
export const resultForms = { whole: 0, compact: 1 } as const;

/** Returns a writer with the header of an idempotency row. The caller appends the result. */
export function startDedupRow({ fingerprint }: Dedup, form: keyof typeof resultForms): ByteWriter {
  return new ByteWriter().uint8(dedupRowVersion).raw(fingerprint).uint8(resultForms[form]);
}

export function dedupProblem({ key, fingerprint }: Dedup): string | undefined {
  if (key.length !== keyBytes) return `dedup.key has ${key.length} bytes instead of ${keyBytes}`;
  if (fingerprint.length === fingerprintBytes) return undefined;
  return `dedup.fingerprint has ${fingerprint.length} bytes instead of ${fingerprintBytes}`;
}

export const dedupField: Field<Dedup> = { write: writeDedup, read: readDedup, problem: dedupProblem };
