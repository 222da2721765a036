// SPDX-License-Identifier: Apache-2.0
// Encodes and decodes a shard's log entries.
import { assert, InvariantError } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { readCommand, writeCommand } from './command-codec.ts';
import { commandProblem, isHeavy, specOf } from './commands/table.ts';
import type { Command } from './commands/table.ts';
import { expectVersion } from './rows/wire-fields.ts';

/** The content of a log entry of a shard, as the leader writes it. */
export interface EntryContent {
  /** The leader's clock. Applying the entry advances shard time to this value if it is later. */
  readonly timeMs: number;
  /** Set while retention is held: the commands delete nothing that expired after this time. */
  readonly heldAtMs?: number | undefined;
  /** Exempts the expiry of links from `heldAtMs`. */
  readonly expiresLinks?: true | undefined;
  /** How long the shard must remember idempotency keys, starting with this entry. */
  readonly idempotencyWindowMs: number;
  readonly commands: readonly Command[];
}

const versions = { plain: 2, held: 3, heldExceptLinks: 4 };

/**
 * Encodes an entry. Every command must have passed `prepareCommands`. The assertions here crash only the proposer,
 * whereas an invalid command in the log would crash all replicas.
 */
export function encodeEntry(content: EntryContent): Uint8Array {
  return writeEntry(content, new Map()).bytes;
}

/** The bytes from which `decodeCommand` read each command. */
export type CommandSources = ReadonlyMap<Command, Uint8Array>;

/**
 * Like `encodeEntry` followed by `decodeEntryAhead`. A command that the leader has left unchanged was already decoded
 * and validated from the bytes that enter the log, so it is neither encoded nor decoded again.
 */
export function encodeEntryAhead(content: EntryContent, sources: CommandSources): Uint8Array {
  const { bytes, copies } = writeEntry(content, sources);
  readAhead.set(bytes, readEntry(bytes, copies));
  return bytes;
}

/** The commands that an entry has copied from their sources, with the offsets at which they end, by position. */
type Copies = readonly ({ readonly command: Command; readonly end: number } | undefined)[];

function writeEntry(content: EntryContent, sources: CommandSources): { bytes: Uint8Array; copies: Copies } {
  assert(content.idempotencyWindowMs > 0, 'the idempotency window is not positive');
  const writer = new ByteWriter();
  if (content.heldAtMs === undefined) writer.uint8(versions.plain);
  else writer.uint8(content.expiresLinks ? versions.heldExceptLinks : versions.held).varint(content.heldAtMs);
  writer.varint(content.timeMs).varint(content.idempotencyWindowMs).varint(content.commands.length);
  const copies = content.commands.map((command, i) => {
    const source = sources.get(command);
    const problem = source === undefined ? commandProblem(command) : undefined;
    if (problem !== undefined) throw new InvariantError(`command ${command.type} must not enter the log: ${problem}`);
    if (specOf(command).codes?.areDrawn(command) === false)
      throw new InvariantError(`${command.type} without a code must not enter the log`);
    writeCommand(writer, command, i === 0 ? undefined : content.commands[i - 1], source);
    return source && { command, end: writer.length };
  });
  // The log keeps entries in memory for a long time, so they must not share a buffer with other messages.
  return { bytes: writer.finishOwned(), copies };
}

/** A cache of entries that were decoded before being applied. */
const readAhead = new WeakMap<Uint8Array, EntryContent>();

/** Like `decodeEntry`, but caches the result so that decoding the entry again at apply time is free. */
export function decodeEntryAhead(bytes: Uint8Array): EntryContent {
  let content = readAhead.get(bytes);
  if (content === undefined) readAhead.set(bytes, (content = decodeEntry(bytes)));
  return content;
}

/** Returns whether an entry that is about to be applied has a heavy command. */
export function isHeavyEntry(bytes: Uint8Array): boolean {
  if (bytes.length === 0) return false;
  try {
    return decodeEntryAhead(bytes).commands.some(isHeavy);
  } catch (error) {
    // Applying the entry will stop the replica and report the error.
    if (error instanceof DecodeError) return false;
    throw error;
  }
}

/** Decodes an entry. The links of `createLinks` stay encoded, and are decoded on demand. @throws DecodeError */
export function decodeEntry(bytes: Uint8Array): EntryContent {
  const known = readAhead.get(bytes);
  if (known !== undefined) {
    // Evict the cached result now, because the log keeps entries for a long time and decoded entries are larger than
    // encoded ones.
    readAhead.delete(bytes);
    return known;
  }
  return readEntry(bytes, []);
}

function readEntry(bytes: Uint8Array, copies: Copies): EntryContent {
  const reader = new ByteReader(bytes);
  const version = expectVersion(reader, [versions.plain, versions.held, versions.heldExceptLinks], 'entry');
  const heldAtMs = version === versions.plain ? undefined : reader.varint();
  const expiresLinks = version === versions.heldExceptLinks || undefined;
  const timeMs = reader.varint();
  const idempotencyWindowMs = reader.varint();
  if (idempotencyWindowMs === 0) throw new DecodeError('the idempotency window is 0');
  const count = reader.varint();
  const commands: Command[] = [];
  for (let i = 0; i < count; i++) {
    const copy = copies[i];
    if (copy !== undefined) reader.skip(copy.end - reader.offset);
    commands.push(copy?.command ?? readCommand(reader, commands.at(-1)));
  }
  reader.end();
  return { timeMs, heldAtMs, expiresLinks, idempotencyWindowMs, commands };
}
