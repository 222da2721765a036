// SPDX-License-Identifier: Apache-2.0
// A write that fails with an `unavailable` error may still have taken effect, so the CLI prints the idempotency key
// that makes a retry safe.
import { randomUUID } from 'node:crypto';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';

/**
 * Extends the error of a failed write with the flags needed to retry it safely, unless the write was definitely
 * rejected.
 */
export function withRetryAdvice(error: unknown, key: string, near?: string): unknown {
  if (!(error instanceof CliError) || error.exit !== 'unavailable') return error;
  const flags = `--idempotency-key ${shellWord(key)}${near === undefined ? '' : ` --near ${shellWord(near)}`}`;
  return new CliError(error.exit, `${error.message}\nto retry without writing twice, add: ${flags}`, { cause: error });
}

/** Calls `write` with the key in `--idempotency-key`, or with a new one. @throws CliError */
export async function withIdempotencyKey<T>(
  { 'idempotency-key': given }: { readonly 'idempotency-key': string | undefined },
  write: (idempotencyKey: string) => Promise<T>,
): Promise<T> {
  const key = given ?? randomUUID();
  return write(key).catch((error: unknown) => {
    throw given === undefined ? withRetryAdvice(error, key) : error;
  });
}
