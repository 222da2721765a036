// SPDX-License-Identifier: Apache-2.0
// Encodes the commands of log entries, and refuses those that break a limit.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { areSameActors, readActors, skipActors, writeActors } from './commands/base/actors.ts';
import type { Acted } from './commands/base/actors.ts';
import { readNumbered, typeNumberOf, writeNumbered } from './commands/base/numbered-command.ts';
import { isHeavy, specOf, specOfNumber } from './commands/table.ts';
import type { Command } from './commands/table.ts';
import { expectVersion } from './rows/wire-fields.ts';

const formatVersion = 2;
/** Stands before the actors, where a command has its number. */
const actorsFollow = 0;

/** Encodes one command by itself, as nodes forward it to each other. */
export function encodeCommand(command: Command): Uint8Array {
  const writer = new ByteWriter().uint8(formatVersion);
  writeCommand(writer, command);
  return writer.finish();
}

/** @throws DecodeError, also for a command that breaks a limit: nothing invalid comes in from another node. */
export function decodeCommand(bytes: Uint8Array): Command {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'command');
  const command = readCommand(reader);
  refuse(command, specOf(command).expensiveProblem?.(command));
  reader.end();
  return command;
}

/** Returns whether an encoded command is heavy. Decodes it only if its type may be. @throws DecodeError */
export function isHeavyCommand(bytes: Uint8Array): boolean {
  return specOfEncoded(bytes)?.isHeavy !== undefined && isHeavy(decodeCommand(bytes));
}

/** Returns whether an encoded command is rejected first under overload, without decoding it. @throws DecodeError */
export function isLowPriorityCommand(bytes: Uint8Array): boolean {
  return specOfEncoded(bytes)?.isLowPriority === true;
}

function specOfEncoded(bytes: Uint8Array): ReturnType<typeof specOfNumber> {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'command');
  let number = reader.uint8();
  if (number === actorsFollow) {
    skipActors(reader);
    number = reader.uint8();
  }
  return specOfNumber(typeNumberOf(number));
}

/** Writes the actors only if they differ from those of the command `before` it. */
export function writeCommand(writer: ByteWriter, command: Command, before?: Acted): void {
  if (!areSameActors(command.actors, before?.actors)) writeActors(writer.uint8(actorsFollow), command.actors);
  writeNumbered(writer, specOf(command), command);
}

/** Reads a command whose proposer has made the expensive checks, and which follows `before`. @throws DecodeError */
export function readCommand(reader: ByteReader, before?: Acted): Command {
  let number = reader.uint8();
  let actors = before?.actors;
  if (number === actorsFollow) {
    actors = readActors(reader);
    number = reader.uint8();
  }
  const spec = specOfNumber(typeNumberOf(number));
  if (spec === undefined) throw new DecodeError(`command of unknown type ${number}`);
  const command = readNumbered(reader, spec, number);
  refuse(command, spec.problem(command));
  return actors === undefined ? command : { ...command, actors };
}

function refuse({ type }: Command, problem: string | undefined): void {
  if (problem !== undefined) throw new DecodeError(`${type}: ${problem}`);
}
