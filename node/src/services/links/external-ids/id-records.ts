// SPDX-License-Identifier: Apache-2.0
// Finds links by their owner and external ID, without the search index (docs/spec/external-ids.md).
//
// A record, whose key is a hash of the owner and the ID, lists the codes of the links that may have that ID. It is
// usually in another shard than those links. A write therefore *claims* the ID by compare-and-set on the record, and
// only then changes its link. A crash can only leave an entry too many, so readers check each entry against its link.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { hasFields, isCount, isFlag, isListOf, isOptional, isText } from '@shortlink/common/shape.ts';
import { recordIdOf } from '../../../core/links/rows/id-record.ts';
import type { OwnedId } from '../../../core/links/rows/id-record.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { remainingMs } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { jsonRecords } from '../../records/json-records.ts';
import { changeRecords, getRecords } from '../../records/record-batches.ts';
import { readHolders } from '../../shared/code-holders.ts';
import type { Holder } from '../../shared/code-holders.ts';
import type { ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';

export interface Claim {
  readonly code: string;
  /** The link's revision before the write, or 0 if the write creates it. */
  readonly revision: Revision;
  /** Set if a node generated the code for this ID, so that every create with the ID may use it. */
  readonly isGenerated?: boolean | undefined;
}

interface Entry extends Claim {
  /** The deadline of the write that made the claim. */
  readonly untilMs: number;
}

export type KeptLink = Holder & { readonly link: Link };

const entryRecords = jsonRecords(
  'externalId',
  isListOf(hasFields<Entry>({ code: isText, revision: isCount, isGenerated: isOptional(isFlag), untilMs: isCount })),
);
const entriesMax = 100;
const claimMaxMs = 30_000;
/** An entry stays for this long after its claim has ended, in case its write is late or the clocks differ. */
const lateWriteMs = 600_000;
/** One writer wins each round of conflicts. */
const attemptsMax = 32;

/** The record of one ID, with the links that it lists. */
export class IdRecord {
  readonly #id: OwnedId;
  readonly #holders: ReadonlyMap<string, Holder>;
  readonly #nowMs: number;
  #entries: readonly Entry[];

  constructor(id: OwnedId, entries: readonly Entry[], holders: ReadonlyMap<string, Holder>, nowMs: number) {
    this.#id = id;
    this.#entries = entries;
    this.#holders = holders;
    this.#nowMs = nowMs;
  }

  get entries(): readonly Entry[] {
    return this.#entries;
  }

  /** Returns the links that have the ID, including those in the trash, in the order of their claims. */
  links(): readonly KeptLink[] {
    return this.#entries.flatMap((entry) => this.#linkOf(entry) ?? []);
  }

  /** Returns the first link that has the ID and is not deleted. */
  current(): KeptLink | undefined {
    return this.links().find(({ removal }) => removal !== 'deleted');
  }

  /** Returns the claims whose writes may still be on their way. */
  pending(): readonly Entry[] {
    return this.#entries.filter((entry) => {
      const holder = this.#holders.get(entry.code);
      const leftMs = entry.untilMs - this.#nowMs;
      // A claim from the future must not block the ID after the clock was set back.
      const isRunning = leftMs > 0 && leftMs <= 2 * claimMaxMs;
      return isRunning && entry.revision === (holder === undefined ? 0 : holder.link?.revision);
    });
  }

  /** Returns the generated codes that no link has taken. */
  unusedCodes(): readonly string[] {
    return this.#entries.flatMap(({ code, isGenerated }) => (isGenerated && !this.#holders.has(code) ? code : []));
  }

  /** Adds or renews an entry, and drops the obsolete ones. Returns an error if the record is full. */
  add(claim: Claim, forMs: number): ServiceError | undefined {
    const entry = { ...claim, untilMs: Math.floor(this.#nowMs + Math.min(forMs, claimMaxMs)) };
    const others = this.#entries.filter((one) => one.code !== claim.code && !this.#isObsolete(one));
    if (others.length >= entriesMax) {
      const message = `${entriesMax} links have had the external ID "${this.#id.externalId}"; purge the deleted ones`;
      return new ServiceError('conflict', message, { field: 'externalId' });
    }
    this.#entries = [...others, entry];
    return undefined;
  }

  /** Drops the entry of a purged link, and the obsolete ones. */
  remove(code: string): void {
    const kept = this.#entries.filter((entry) => entry.code !== code && !this.#isObsolete(entry));
    if (kept.length < this.#entries.length) this.#entries = kept;
  }

  #isObsolete(entry: Entry): boolean {
    if (this.#linkOf(entry) !== undefined) return false;
    // A generated code is never taken from another link.
    if (entry.isGenerated === true && this.#holders.has(entry.code)) return true;
    return entry.untilMs + lateWriteMs < this.#nowMs;
  }

  #linkOf({ code }: Entry): KeptLink | undefined {
    const holder = this.#holders.get(code);
    const { creatorId, externalId } = this.#id;
    if (holder?.link?.creatorId !== creatorId || holder.link.externalId !== externalId) return undefined;
    return { ...holder, link: holder.link };
  }
}

/**
 * Calls `use` with the record of each item, and stores the records that it changes. After a conflict, it is called again
 * for the items of that record. Items with the same ID see each other's changes. @throws ServiceError
 */
export async function useIdRecords<Item extends OwnedId, Result>(
  dependencies: ServiceDependencies,
  items: readonly Item[],
  { deadlineMs, actor }: WriteOptions,
  use: (record: IdRecord, item: Item) => Result,
): Promise<readonly Result[]> {
  const { shards, clock } = dependencies;
  const results: Result[] = [];
  let open = [...Map.groupBy(items.entries(), ([, item]) => recordIdOf(dependencies, item))];
  // A retry writes nothing, but must still wait for its acknowledgement level.
  for (const [id] of open) actor?.writtenShards?.add(shardOfCode(currentMap(shards), id));
  for (let attempt = 0; open.length > 0; attempt++) {
    if (attempt === attemptsMax)
      throw new ServiceError('overloaded', 'too many concurrent requests use the same external ID; retry with backoff');
    const ids = open.map(([id]) => id);
    const stored = await getRecords(shards, 'externalId', ids, { deadlineMs });
    const lists = new Map(Array.from(stored, ([id, { value }]) => [id, entryRecords.decode(value)]));
    const codes = [...lists.values()].flat().map(({ code }) => code);
    const holders = await readHolders(dependencies, codes, { deadlineMs });
    const changes = open.flatMap(([id, same]) => {
      const before = lists.get(id) ?? [];
      const record = new IdRecord(defined(same[0], 'item of a record')[1], before, holders, clock.nowMs());
      for (const [index, item] of same) results[index] = use(record, item);
      if (record.entries === before) return [];
      const value = record.entries.length === 0 ? undefined : entryRecords.encode(record.entries);
      return { id, value, ifRevision: stored.get(id)?.revision ?? 0 };
    });
    const lost = await changeRecords(dependencies, 'externalId', changes, { deadlineMs });
    open = open.filter(([id]) => lost.has(id));
  }
  return results;
}

/** Returns how long the caller's claim lasts. It is never 0, so that the later items of one call see it. */
export function claimMs({ clock }: ServiceDependencies, options: CallOptions): number {
  return Math.max(1000, remainingMs(clock, options));
}
