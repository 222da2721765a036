// SPDX-License-Identifier: Apache-2.0
// The context, errors and argument parsers shared by cache commands. Error messages match those of Redis, because
// clients compare them.
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import type { ByteString, CacheArgs, CacheReply } from '../../../../ports/cache-peers.ts';
import { entryOverheadBytes } from '../store/cache-store.ts';
import type { CacheStore } from '../store/cache-store.ts';

export interface CommandContext {
  readonly store: CacheStore;
  /** The owner's wall clock, to convert absolute expiry times. */
  readonly wallMs: () => number;
  /**
   * A random tag that this owner includes in its `SCAN` cursors. The tag lets it recognize cursors issued by another
   * owner, whose slot numbers are not valid on this node.
   */
  readonly cursorTag: number;
}

export interface CacheCommandSpec {
  /** The number of arguments including the name. A negative number is a minimum. */
  readonly arity: number;
  /** A command with `update` access changes the cache and also returns a stored value. */
  readonly access: 'read' | 'write' | 'update';
  /** The positions of the first and last key, and the step between keys. Negative positions count from the end. */
  readonly keys?: readonly [first: number, last: number, step: number];
  /** @throws CommandError before it changes anything */
  readonly run: (context: CommandContext, args: CacheArgs) => CacheReply;
}

/** An error reply to a cache command. Its message starts with a Redis error code. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}

export const ok = { status: 'OK' } as const;
export const oneKey = [1, 1, 1] as const;
export const allKeys = [1, -1, 1] as const;
/** The error code of requests and replies beyond a size limit. */
export const tooLargeCode = 'TOOLARGE';

export function syntaxError(): CommandError {
  return new CommandError('ERR syntax error');
}

export function wrongArity(name: string): string {
  return `ERR wrong number of arguments for '${name}' command`;
}

export function hasArity(arity: number, args: readonly unknown[]): boolean {
  return arity < 0 ? args.length >= -arity : args.length === arity;
}

export function isInt64(value: bigint): boolean {
  return BigInt.asIntN(64, value) === value;
}

/** @throws CommandError unless the text is a signed 64-bit integer in canonical form */
export function parseInt64(text: ByteString): bigint {
  const value = /^(0|-?[1-9]\d{0,18})$/.test(text) ? BigInt(text) : undefined;
  if (value === undefined || !isInt64(value)) throw new CommandError('ERR value is not an integer or out of range');
  return value;
}

export function integerReply(value: bigint): number | bigint {
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

/** @throws CommandError if the cache cannot store such an entry */
export function checkEntry({ maxBytes }: CacheStore, key: ByteString, value: ByteString): void {
  const { keyMaxBytes, valueMaxBytes } = cacheLimits;
  if (key.length > keyMaxBytes)
    throw new CommandError(`${tooLargeCode} the key has ${key.length} bytes; the limit is ${keyMaxBytes}`);
  if (value.length > valueMaxBytes)
    throw new CommandError(`${tooLargeCode} the value has ${value.length} bytes; the limit is ${valueMaxBytes}`);
  if (key.length + value.length + entryOverheadBytes > maxBytes)
    throw new CommandError(`${tooLargeCode} the entry is larger than the cache, which holds ${maxBytes} bytes`);
}
