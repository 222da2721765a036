// SPDX-License-Identifier: Apache-2.0
// Encodes idempotency rows, which store a command's result for retries with the same key.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { equalBytes } from '@shortlink/common/bytes.ts';
import { dedupRowVersion, fingerprintBytes, resultForms, startDedupRow } from './commands/base/dedup.ts';
import { specOf } from './commands/table.ts';
import type { Command } from './commands/table.ts';
import type { CommandResult } from './results/command-result.ts';
import { readResult, writeResult } from './results/result-codec.ts';
import { expectVersion } from './rows/wire-fields.ts';

/** A command whose result is stored for retries. */
export type DedupCommand = Extract<Command, { readonly dedup: unknown }>;

/** Encodes the fingerprint and result of `command`. */
export function encodeDedupRow(command: DedupCommand, result: CommandResult): Uint8Array {
  const { compactResult } = specOf(command);
  const isCompact = compactResult?.kind === result.kind;
  const writer = startDedupRow(command.dedup, isCompact ? 'compact' : 'whole');
  if (isCompact) compactResult.write(writer, command, result);
  else writeResult(writer, result);
  return writer.finish();
}

/**
 * Returns the original result for a retry, or `idempotencyMismatch` if the fingerprint shows a different request.
 * @throws DecodeError
 */
export function resultFromDedupRow(bytes: Uint8Array, retry: DedupCommand): CommandResult {
  const reader = new ByteReader(bytes);
  expectVersion(reader, dedupRowVersion, 'idempotency row');
  if (!equalBytes(reader.raw(fingerprintBytes), retry.dedup.fingerprint)) return { kind: 'idempotencyMismatch' };
  const form = reader.uint8();
  if (form > resultForms.compact) throw new DecodeError(`idempotency row of unknown form ${form}`);
  const { compactResult } = specOf(retry);
  if (form === resultForms.compact && compactResult === undefined) return { kind: 'idempotencyMismatch' };
  const result = form === resultForms.compact ? compactResult?.read(reader, retry) : readResult(reader);
  reader.end();
  return result ?? { kind: 'idempotencyMismatch' };
}
