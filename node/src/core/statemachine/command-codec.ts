// SPDX-License-Identifier: Apache-2.0
// Encodes and decodes commands, and rejects those that exceed a limit.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { areSameActors, hasCredentials, readActors, skipActors, writeActors } from './commands/base/actors.ts';
import type { WithActors } from './commands/base/actors.ts';
import { readNumbered, typeNumberOf, writeNumbered } from './commands/base/numbered-command.ts';
import { isHeavy, specOf, specOfNumber } from './commands/table.ts';
import type { Command } from './commands/table.ts';
import { expectVersion } from './rows/wire-fields.ts';

const formatVersion = 2;
/** A marker that takes the place of the command number. It indicates that a list of actors precedes the command. */
const actorsFollow = 0;
/** Like `actorsFollow`, for a list that includes credentials. */
const extendedActorsFollow = 0x80;

/** Encodes a single command, for forwarding to another node. */
export function encodeCommand(command: Command): Uint8Array {
  const writer = new ByteWriter().uint8(formatVersion);
  writeCommand(writer, command);
  return writer.finish();
}

/**
 * @throws DecodeError if the command is malformed or exceeds a limit. This check stops other nodes from submitting
 * invalid commands.
 */
export function decodeCommand(bytes: Uint8Array): Command {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'command');
  const command = readCommand(reader);
  throwIfInvalid(command, specOf(command).expensiveProblem?.(command));
  reader.end();
  return command;
}

/**
 * Returns whether an encoded command is heavy (see `CommandSpec.isHeavy`). The command is decoded only if its type can
 * be heavy. @throws DecodeError
 */
export function isHeavyCommand(bytes: Uint8Array): boolean {
  return specOfEncoded(bytes)?.isHeavy !== undefined && isHeavy(decodeCommand(bytes));
}

/**
 * Returns whether an encoded command has low priority, and so is among the first to be rejected under overload. Reads
 * only its type. @throws DecodeError
 */
export function isLowPriorityCommand(bytes: Uint8Array): boolean {
  return specOfEncoded(bytes)?.isLowPriority === true;
}

function specOfEncoded(bytes: Uint8Array): ReturnType<typeof specOfNumber> {
  return specOfNumber(typeNumberOf(bytes[numberOffset(bytes)] ?? 0));
}

/** Returns the offset of the type number in the output of `encodeCommand`. @throws DecodeError */
function numberOffset(bytes: Uint8Array): number {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'command');
  const marker = reader.uint8();
  if (typeNumberOf(marker) === actorsFollow) {
    skipActors(reader, marker === extendedActorsFollow);
    reader.skip(1);
  }
  return reader.offset - 1;
}

/**
 * Writes a command, omitting its actors if they equal those of the preceding command, `before`.
 * @param source the bytes from which `decodeCommand` read the command, which are copied instead of encoding it again
 */
export function writeCommand(writer: ByteWriter, command: Command, before?: WithActors, source?: Uint8Array): void {
  const { actors } = command;
  if (!areSameActors(actors, before?.actors))
    writeActors(writer.uint8(hasCredentials(actors) ? extendedActorsFollow : actorsFollow), actors);
  if (source === undefined) writeNumbered(writer, specOf(command), command);
  else writer.raw(source.subarray(numberOffset(source)));
}

/**
 * Reads a command. `before` is the preceding command, whose actors apply if this command omits its own. The expensive
 * checks are skipped, because the proposer has already run them. @throws DecodeError
 */
export function readCommand(reader: ByteReader, before?: WithActors): Command {
  let number = reader.uint8();
  let actors = before?.actors;
  if (typeNumberOf(number) === actorsFollow) {
    actors = readActors(reader, number === extendedActorsFollow);
    number = reader.uint8();
  }
  const spec = specOfNumber(typeNumberOf(number));
  if (spec === undefined) throw new DecodeError(`command of unknown type ${number}`);
  const command = readNumbered(reader, spec, number);
  throwIfInvalid(command, spec.problem(command));
  return actors === undefined ? command : Object.assign(command, { actors });
}

function throwIfInvalid({ type }: Command, problem: string | undefined): void {
  if (problem !== undefined) throw new DecodeError(`${type}: ${problem}`);
}
