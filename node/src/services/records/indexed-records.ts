// SPDX-License-Identifier: Apache-2.0
// Finds records by keys other than their ID, such as a user's email address. An index entry is a record of its own, which
// lists the IDs that may have one key. Entries and records are in different shards, so they cannot change atomically.
// Instead, an ID is added before its record gets the key and removed afterwards, and a lookup checks each record it finds.
//
// Records without entries exist after an upgrade, and after a restore or salvage, whose shards may differ in age. Lookups
// then read all records, and each lookup indexes one page of them. A second pass covers the records that nodes with an
// outdated map wrote without entries during the first.
import { toHex, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { isCount, isListOf, isObjectOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import { shortened } from '../../ports/deadline.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { currentMap } from '../shared/find-shard.ts';
import { allRecords } from './all-records.ts';
import type { IdRange } from './all-records.ts';
import { jsonRecords } from './json-records.ts';
import { newRecordStore } from './records.ts';
import type { RecordStore, RecordType, StoredRecord, Updated, UpdateOptions } from './records.ts';

type Entry = StoredRecord<readonly string[]>;

interface Progress extends Checked<typeof isProgress> {}
const isProgress = isObjectOf({
  /** The cluster's rebuild count. Any other count restarts the first pass. */
  rebuilds: isCount,
  startedAtMs: isCount,
  completedPasses: isCount,
  /** The last indexed ID of the current pass. */
  after: isOptional(isText),
});

const entryIdBytes = 16;
const recordsPerStep = 100;
const secondPassDelayMs = 60_000;
/** Beyond this, reading all records takes fewer requests. */
const keysPerLookupMax = 64;

/** A record store with an index. All methods throw ServiceError. */
export class IndexedRecords<T> {
  readonly get: RecordStore<T>['get'];
  readonly list: RecordStore<T>['list'];
  readonly #dependencies: ServiceDependencies;
  readonly #kind: string;
  readonly #keysOf: (value: T) => readonly string[];
  readonly #records: RecordStore<T>;
  readonly #entries: RecordStore<readonly string[]>;
  readonly #progress: RecordStore<Progress>;

  constructor(dependencies: ServiceDependencies, type: RecordType<T>, keysOf: (value: T) => readonly string[]) {
    this.#dependencies = dependencies;
    this.#kind = type.kind;
    this.#keysOf = keysOf;
    this.#records = newRecordStore(dependencies, type);
    this.#entries = newRecordStore(dependencies, jsonRecords('indexEntry', isListOf(isText)));
    this.#progress = newRecordStore(dependencies, jsonRecords('indexProgress', isProgress));
    this.get = async (id, options) => this.#records.get(id, options);
    this.list = async (query, options) => this.#records.list(query, options);
  }

  async all(options: CallOptions, range?: IdRange): Promise<readonly StoredRecord<T>[]> {
    return allRecords(this.#records, options, range);
  }

  /** Returns the records that have any of these keys, in ID order. */
  async find(keys: readonly string[], options: CallOptions): Promise<readonly StoredRecord<T>[]> {
    const wanted = new Set(keys);
    if (wanted.size === 0) return [];
    const usesIndex = wanted.size <= keysPerLookupMax && (await this.#advanceIndex(options));
    const candidates = usesIndex ? await this.#readIndexed([...wanted], options) : await this.all(options);
    return candidates.filter(({ value }) => this.#keysOf(value).some((key) => wanted.has(key)));
  }

  /** Like `RecordStore.update`. */
  async update(
    id: string,
    change: (current: StoredRecord<T> | undefined) => T | Promise<T>,
    options: UpdateOptions<T>,
  ): Promise<Updated<T, T>> {
    let obsolete: readonly Entry[] = [];
    const changeRecord = async (current: StoredRecord<T> | undefined): Promise<T> => {
      const value = await change(current);
      const before = this.#indexedKeys(current?.value);
      const after = this.#indexedKeys(value);
      obsolete = await this.#readEntries(
        before.filter((key) => !after.includes(key)),
        options,
      );
      await Promise.all(after.filter((key) => !before.includes(key)).map(async (key) => this.#add(key, id, options)));
      return value;
    };
    const updated = await this.#records.update(id, changeRecord, options);
    await this.#remove(obsolete, id, options);
    return updated;
  }

  async delete(id: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    const current = await this.get(id, linearizable({ deadlineMs }));
    const obsolete = await this.#readEntries(this.#indexedKeys(current?.value), { deadlineMs });
    await this.#records.delete(id, { deadlineMs, actor });
    await this.#remove(obsolete, id, { deadlineMs });
  }

  #indexedKeys(value: T | undefined): readonly string[] {
    return value === undefined ? [] : this.#keysOf(value);
  }

  #entryId(key: string): string {
    return toHex(this.#dependencies.sha256(utf8(JSON.stringify([this.#kind, key]))).subarray(0, entryIdBytes));
  }

  async #readEntries(keys: readonly string[], options: CallOptions): Promise<readonly Entry[]> {
    const reads = keys.map(async (key) => this.#entries.get(this.#entryId(key), linearizable(options)));
    return (await Promise.all(reads)).filter((entry) => entry !== undefined);
  }

  async #readIndexed(keys: readonly string[], options: CallOptions): Promise<readonly StoredRecord<T>[]> {
    const ids = new Set((await this.#readEntries(keys, options)).flatMap(({ value }) => value));
    const records = await Promise.all([...ids].toSorted().map(async (id) => this.get(id, linearizable(options))));
    return records.filter((record) => record !== undefined);
  }

  /** Writes the entry even if it has the ID, so that a concurrent `#remove` fails. */
  async #add(key: string, id: string, { deadlineMs }: CallOptions): Promise<void> {
    await this.#entries.update(this.#entryId(key), (entry) => [...new Set(entry?.value).add(id)], { deadlineMs });
  }

  /** Changes only entries that are as they were before the record's write. An ID that remains in an entry is harmless. */
  async #remove(entries: readonly Entry[], id: string, { deadlineMs }: CallOptions): Promise<void> {
    const removals = entries.map(async ({ id: entryId, value, revision }) => {
      const rest = value.filter((other) => other !== id);
      const options = { deadlineMs, ifRevision: revision };
      await (rest.length === 0 ? this.#entries.delete(entryId, options) : this.#entries.put(entryId, rest, options));
    });
    await Promise.all(removals).catch(ignoreFailure);
  }

  /** Indexes the next page of records if a pass is due. Returns whether the first pass is complete. */
  async #advanceIndex(options: CallOptions): Promise<boolean> {
    const { shards, clock } = this.#dependencies;
    const nowMs = Math.floor(clock.nowMs());
    const rebuilds = currentMap(shards).policy.rebuilt?.count ?? 0;
    const stored = (await this.#progress.get(this.#kind, linearizable(options)))?.value;
    const progress = stored?.rebuilds === rebuilds ? stored : { rebuilds, startedAtMs: nowMs, completedPasses: 0 };
    const duePasses = Math.abs(nowMs - progress.startedAtMs) < secondPassDelayMs ? 1 : 2;
    if (progress.completedPasses >= duePasses) return true;
    // The lookup must succeed even if this step does not.
    const advanced = await this.#indexPage(progress, shortened(clock, options, { share: 0.5 })).catch(ignoreFailure);
    return (advanced ?? progress).completedPasses > 0;
  }

  async #indexPage(progress: Progress, { deadlineMs }: CallOptions): Promise<Progress> {
    const page = await this.list({ after: progress.after, limit: recordsPerStep }, linearizable({ deadlineMs }));
    const additions = page.records.flatMap(({ id, value }) =>
      this.#keysOf(value).map(async (key) => {
        const [entry] = await this.#readEntries([key], { deadlineMs });
        if (entry?.value.includes(id) !== true) await this.#add(key, id, { deadlineMs });
      }),
    );
    await Promise.all(additions);
    const completedPasses = progress.completedPasses + (page.next === undefined ? 1 : 0);
    const advanced = { ...progress, completedPasses, after: page.next };
    // A concurrent lookup may overwrite this with earlier progress, which only repeats a page.
    await this.#progress.put(this.#kind, advanced, { deadlineMs });
    return advanced;
  }
}

function ignoreFailure(error: unknown): undefined {
  if (error instanceof ServiceError) return undefined;
  throw error;
}
