// SPDX-License-Identifier: Apache-2.0
// Names the tokens that sent a command, for those who read the log. Applying a command does not depend on them.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { actorLevel } from '@shortlink/common/levels.ts';
import { limits } from '@shortlink/common/limits.ts';

/** Sent one or more links or writes of a command, which lie side by side. */
export interface Actor {
  /** Name of the token, never the token; empty when no client sent them. */
  readonly name: string;
  /** Place of the first of them in the command; 0 for a command that has no list. They end where those of the next actor begin. */
  readonly from: number;
}

/** What a command of any type may have. */
export interface Acted {
  /** In the order of their places; undefined when no client caused the command, and below `actorLevel`. */
  readonly actors?: readonly Actor[] | undefined;
}

/** Returns who sent the links or writes of one command, given the name for each of them. */
export function actorsOf(names: readonly (string | undefined)[]): readonly Actor[] | undefined {
  const actors: Actor[] = [];
  for (const [from, name = ''] of names.entries()) if (actors.at(-1)?.name !== name) actors.push({ name, from });
  return actors.every(({ name }) => name === '') ? undefined : actors;
}

/** Returns the name of the token that sent a command, or the link or write at this place in it; undefined when no client did. */
export function actorAt({ actors }: Acted, place = 0): string | undefined {
  const name = actors?.findLast(({ from }) => from <= place)?.name;
  return name === '' ? undefined : name;
}

/** Returns the commands without what nodes at this level cannot read. */
export function actedAt<T extends Acted>(level: number, commands: readonly T[]): readonly T[] {
  return level < actorLevel ? commands.map((command) => ({ ...command, actors: undefined })) : commands;
}

export function areSameActors(some: Acted['actors'], others: Acted['actors']): boolean {
  if (some === others) return true;
  if (some?.length !== others?.length) return false;
  return some?.every(({ name, from }, i) => name === others?.[i]?.name && from === others[i].from) ?? false;
}

export function writeActors(writer: ByteWriter, actors: Acted['actors'] = []): void {
  writer.varint(actors.length);
  for (const { name, from } of actors) writer.text(name).varint(from);
}

/** @throws DecodeError */
export function readActors(reader: ByteReader): Acted['actors'] {
  const count = reader.varint();
  const actors: Actor[] = [];
  for (let i = 0; i < count; i++) {
    const actor = { name: reader.text(), from: reader.varint() };
    const before = actors.at(-1);
    if (before === undefined ? actor.from !== 0 : actor.from <= before.from)
      throw new DecodeError('actor positions must ascend from 0');
    if (!fitsUtf8(actor.name, limits.tokenNameMaxBytes)) throw new DecodeError('actor name is too long');
    actors.push(actor);
  }
  return count === 0 ? undefined : actors;
}

/** @throws DecodeError */
export function skipActors(reader: ByteReader): void {
  for (let left = reader.varint(); left > 0; left--) {
    reader.skip(reader.varint());
    reader.varint();
  }
}
