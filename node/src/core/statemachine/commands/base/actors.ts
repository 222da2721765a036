// SPDX-License-Identifier: Apache-2.0
// Records which clients sent a command, for the audit log and other readers of the Raft log.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { readFlag, writeFlag } from '../../rows/wire-fields.ts';

/** The client that sent a range of consecutive items (links or writes) within a command. */
export interface Actor {
  /** The token's name (never the secret), or empty if no client sent the items. */
  readonly name: string;
  /**
   * The index of the actor's first item in the command, or 0 if the command has no list of items. The actor's range
   * ends where the next one begins.
   */
  readonly from: number;
  /** Identifies the key, token or session. Absent in the short form of the list. */
  readonly credential?: string | undefined;
  /** Whether the client may change only one owner's links. Set together with `credential`. */
  readonly isRestricted?: boolean | undefined;
}

/** An optional field shared by all command types. */
export interface WithActors {
  /** Sorted by `from`. Undefined if no client caused the command. */
  readonly actors?: readonly Actor[] | undefined;
}

/** What the log records about the client that requested a write. */
interface Sender extends Pick<Actor, 'name' | 'credential'> {
  readonly writeOwner?: string | undefined;
}

/** Converts the sender of each link or write in a command into a list of actors. */
export function actorsOf(senders: readonly (Sender | undefined)[]): readonly Actor[] | undefined {
  const actors: Actor[] = [];
  for (let from = 0; from < senders.length; from++) {
    const sender = senders[from];
    if (from > 0 && sender === senders[from - 1]) continue;
    const { name = '', credential, writeOwner } = sender ?? {};
    const actor: Actor =
      credential === undefined ? { name, from } : { name, from, credential, isRestricted: writeOwner !== undefined };
    if (!isSameClient(actor, actors.at(-1))) actors.push(actor);
  }
  return actors.every(({ name }) => name === '') ? undefined : actors;
}

/** Returns the client that sent the command's item at `index`, or undefined if no client sent it. */
export function actorAt({ actors }: WithActors, index = 0): Actor | undefined {
  const actor = actors?.findLast(({ from }) => from <= index);
  return actor?.name === '' ? undefined : actor;
}

export function hasCredentials(actors: WithActors['actors']): boolean {
  return actors?.some(({ credential }) => credential !== undefined) === true;
}

export function areSameActors(some: WithActors['actors'], others: WithActors['actors']): boolean {
  if (some === others) return true;
  if (some?.length !== others?.length) return false;
  return some?.every((actor, i) => actor.from === others?.[i]?.from && isSameClient(actor, others[i])) ?? false;
}

function isSameClient({ name, credential, isRestricted }: Actor, other: Actor | undefined): boolean {
  return name === other?.name && credential === other.credential && isRestricted === other.isRestricted;
}

/** The list is in its extended form if `hasCredentials`. The caller must record which form it is. */
export function writeActors(writer: ByteWriter, actors: WithActors['actors'] = []): void {
  const isExtended = hasCredentials(actors);
  writer.varint(actors.length);
  for (const { name, from, credential = '', isRestricted = false } of actors) {
    writer.text(name).varint(from);
    if (isExtended) writeFlag(writer.text(credential), isRestricted);
  }
}

/** @throws DecodeError */
export function readActors(reader: ByteReader, isExtended: boolean): WithActors['actors'] {
  const count = reader.varint();
  const actors: Actor[] = [];
  for (let i = 0; i < count; i++) {
    const name = reader.text();
    const from = reader.varint();
    const before = actors.at(-1);
    if (before === undefined ? from !== 0 : from <= before.from)
      throw new DecodeError('actor positions must ascend from 0');
    if (!fitsUtf8(name, limits.tokenNameMaxBytes)) throw new DecodeError('actor name is too long');
    const [credential, isRestricted] = isExtended ? [reader.text(), readFlag(reader)] : ['', false];
    if (!fitsUtf8(credential, limits.credentialMaxBytes)) throw new DecodeError('actor credential is too long');
    actors.push(credential === '' ? { name, from } : { name, from, credential, isRestricted });
  }
  return count === 0 ? undefined : actors;
}

/** @throws DecodeError */
export function skipActors(reader: ByteReader, isExtended: boolean): void {
  for (let left = reader.varint(); left > 0; left--) {
    reader.skip(reader.varint());
    reader.varint();
    if (isExtended) reader.skip(reader.varint() + 1);
  }
}
