// SPDX-License-Identifier: Apache-2.0
// Every API expresses its cache operations as these commands, which have the names and semantics of Redis commands.
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import type { CacheArgs, CacheBatch, CacheReply } from '../../../../ports/cache-peers.ts';
import { CommandError, hasArity, tooLargeCode, wrongArity } from './command.ts';
import type { CacheCommandSpec, CommandContext } from './command.ts';
import { expiryCommands } from './expiry-commands.ts';
import { keyCommands } from './key-commands.ts';
import { valueCommands } from './value-commands.ts';

export const cacheCommands: ReadonlyMap<string, CacheCommandSpec> = new Map(
  Object.entries({ ...valueCommands, ...expiryCommands, ...keyCommands }),
);

/**
 * An upper bound on the encoding overhead of one string or number. It is added to the size of each item, so that the
 * size limits also restrict commands and replies that consist of many small items.
 */
export const itemOverheadBytes = 8;
/** A non-atomic batch stops executing commands once its replies exceed this size. */
const batchRepliesBytes = 256 * 1024;

const replyTooLarge = {
  error:
    `${tooLargeCode} the command was executed, but its reply exceeds ${cacheLimits.messageMaxBytes} bytes; ` +
    'request fewer keys, or use SCAN',
} as const;

/**
 * Executes a batch and returns the replies. An atomic batch runs in full. A non-atomic batch may stop early if its
 * replies are large, but runs at least one command.
 */
export function executeBatch(context: CommandContext, { commands, isAtomic }: CacheBatch): readonly CacheReply[] {
  const replies: CacheReply[] = [];
  let bytes = 0;
  for (const args of commands) {
    const reply = execute(context, args);
    const size = sizeOf(reply);
    const fits = size <= itemOverheadBytes || (isAtomic ? bytes + size : size) <= cacheLimits.messageMaxBytes;
    replies.push(fits ? reply : replyTooLarge);
    if (fits) bytes += size;
    if (!isAtomic && bytes > batchRepliesBytes) break;
  }
  return replies;
}

function execute(context: CommandContext, args: CacheArgs): CacheReply {
  const name = args[0] ?? '';
  const command = cacheCommands.get(name);
  if (command === undefined) return { error: `ERR the owner of the cache does not support '${name.slice(0, 64)}'` };
  if (!hasArity(command.arity, args)) return { error: wrongArity(name) };
  try {
    return command.run(context, args);
  } catch (error) {
    if (error instanceof CommandError) return { error: error.message };
    throw error;
  }
}

export function isList(reply: unknown): reply is readonly CacheReply[] {
  return Array.isArray(reply);
}

/** Estimates the encoded size of a reply or a command. */
export function sizeOf(reply: CacheReply): number {
  if (typeof reply === 'string') return itemOverheadBytes + reply.length;
  if (!isList(reply)) return itemOverheadBytes;
  let bytes = itemOverheadBytes;
  for (const item of reply) bytes += sizeOf(item);
  return bytes;
}
