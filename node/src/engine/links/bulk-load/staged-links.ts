// SPDX-License-Identifier: Apache-2.0
// Holds the links of a bulk load in a temporary store, which sorts them. To the import service it is a cluster
// with one shard, so duplicates, generated codes and links to other links are resolved as in an ordinary import
// (docs/adr/0071-a-bulk-load-runs-the-importer-against-a-temporary-store.md).
import { assert, defined } from '@shortlink/common/assert.ts';
import { concatBytes, copyBytes, emptyBytes, toHex } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { CreateLinks } from '../../../core/links/commands/create-links.ts';
import { importedRow } from '../../../core/links/commands/import-link.ts';
import { linkResultOf } from '../../../core/links/reads/link-reads.ts';
import { resolutionOf } from '../../../core/links/reads/resolution.ts';
import type { LinkResolution } from '../../../core/links/reads/resolution.ts';
import { versionsOf } from '../../../core/links/rows/link-history.ts';
import { decodeLinkRow, encodeLinkRow, encodeNewLink } from '../../../core/links/rows/link-row.ts';
import { NewLinkReader } from '../../../core/links/rows/new-link-rows.ts';
import { commandProblem } from '../../../core/statemachine/commands/table.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { ReadOp, ReadResult } from '../../../core/statemachine/reads/base/reads.ts';
import type { CommandResult } from '../../../core/statemachine/results/command-result.ts';
import { linkSuffix, namespaces } from '../../../core/statemachine/rows/keys.ts';
import { decodeRecordRow, encodeRecordRow, recordIdOf } from '../../../core/statemachine/rows/record-row.ts';
import type { AdminRequest, AdminResponse } from '../../../ports/admin.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Row } from '../../../ports/kv-engine.ts';
import type { Random } from '../../../ports/random.ts';
import type { Shards } from '../../../ports/shards.ts';

export interface StagedTotals {
  /** The number of links and tombstones. Each has its own revision. */
  readonly revision: Revision;
  readonly timeMs: number;
  /** The size of their rows. */
  readonly bytes: number;
  /** Codes in no particular order, each of which stands for about the same number of bytes. */
  readonly sample: readonly Uint8Array[];
  /** The number of links whose history was dropped. */
  readonly histories: number;
}

interface StagingStore {
  add(key: Uint8Array, value: Uint8Array): void;
  get(key: Uint8Array): Uint8Array | undefined;
}

/** Even 1,024 shards get at least 32 codes each. */
const sampleMax = 65_536;
const linkPrefix = Uint8Array.of(namespaces.link);

/** Returns the key of a link's row, both in the temporary store and in a chunk. */
export function stagedKey(code: Uint8Array): Uint8Array {
  return concatBytes(linkPrefix, code);
}

/** Supports only one import request at a time: `write` relies on the caller's lookup of each code. */
export class StagedLinks implements Shards {
  /** By key, because several batches can write the same record. */
  readonly #records = new Map<string, Row>();
  readonly #store: StagingStore;
  readonly #map: ClusterMap;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #totals = { revision: 0, timeMs: 0, bytes: 0, sample: [] as Uint8Array[], histories: 0 };
  #sampleEveryBytes = 64;
  #nextSampleBytes = 0;

  constructor(
    store: StagingStore,
    map: ClusterMap,
    { clock, random }: { readonly clock: Clock; readonly random: Random },
  ) {
    this.#store = store;
    this.#map = map;
    this.#clock = clock;
    this.#random = random;
  }

  /**
   * The records of aliases and external IDs, and the key of derived codes if a row needed it. A later import into the cluster finds its
   * links with that key.
   */
  get records(): readonly Row[] {
    return [...this.#records.values()];
  }

  get totals(): StagedTotals {
    return this.#totals;
  }

  map(): ClusterMap {
    return this.#map;
  }

  async write(_shard: ShardId, commands: readonly Command[]): Promise<readonly CommandResult[]> {
    const totals = this.#totals;
    if (commands.every((command) => command.type === 'writeRecord')) {
      return commands.map(({ key, value }) => {
        const record = { value: defined(value, 'value'), revision: 1, expiresAtMs: undefined };
        this.#records.set(toHex(key), { key: copyBytes(key), value: encodeRecordRow(record) });
        return { kind: 'kv', revision: record.revision, existed: false };
      });
    }
    const state = { level: levelOf(this.#map), timeMs: this.#advanceTime() };
    return commands.map((command): CommandResult => {
      const problem = commandProblem(command);
      if (problem !== undefined) throw new ServiceError('invalid', problem);
      if (command.type === 'createLinks') return this.#createLinks(command, state.timeMs);
      assert(command.type === 'importLink', 'a bulk load only imports links');
      const revision = ++totals.revision;
      this.#stage(linkSuffix(command.code), encodeLinkRow(importedRow(state, command, revision, revision)));
      if (command.versions.length > 1 || (command.versions.length > 0 && command.link === undefined))
        totals.histories++;
      return { kind: 'nothing' };
    });
  }

  #createLinks({ rows, chosen }: CreateLinks, createdAtMs: number): CommandResult {
    const firstRevision = this.#totals.revision + 1;
    const links = new NewLinkReader(rows);
    for (const code of defined(chosen, 'the codes of an import').codes)
      this.#stage(code, encodeNewLink(links.next(), ++this.#totals.revision, createdAtMs));
    const created = { codes: emptyBytes, codeLength: 0, firstRevision, createdAtMs, notCreated: [] };
    return { kind: 'linksCreated', created };
  }

  #stage(code: Uint8Array, value: Uint8Array): void {
    const key = stagedKey(code);
    this.#store.add(key, value);
    this.#totals.bytes += key.length + value.length;
    if (this.#totals.bytes >= this.#nextSampleBytes) this.#sample(code);
  }

  async read(_shard: ShardId, operations: readonly ReadOp[]): Promise<readonly ReadResult[]> {
    const timeMs = this.#advanceTime();
    return operations.map((operation) => {
      const { type } = operation;
      if (type === 'record') {
        const record = decodeRecordRow(this.#records.get(toHex(operation.key))?.value);
        return {
          kind: 'records',
          records: record ? [{ ...record, id: recordIdOf(operation.key) }] : [],
          next: undefined,
        };
      }
      assert(type === 'link' || type === 'linkHistory' || type === 'linkBlock', 'a bulk load only reads links');
      const { code } = operation;
      const value = this.#store.get(stagedKey(linkSuffix(code)));
      const versions = value && type === 'linkHistory' ? versionsOf(decodeLinkRow(code, value), undefined, timeMs) : [];
      return versions.length > 0 ? { kind: 'linkHistory', versions } : linkResultOf(code, value, timeMs);
    });
  }

  async resolve(shard: ShardId, codes: readonly string[]): Promise<readonly LinkResolution[]> {
    const operations = codes.map((code) => ({ type: 'link', code }) as const);
    return (await this.read(shard, operations)).map(resolutionOf);
  }

  localChanges(): undefined {
    return undefined;
  }

  async admin({ type }: AdminRequest): Promise<AdminResponse> {
    assert(type === 'readMap', 'a bulk load only reads the map');
    return { type: 'map', map: this.#map };
  }

  /** Listings require that creation times increase with revisions, even if the clock is set back. */
  #advanceTime(): number {
    return (this.#totals.timeMs = Math.max(this.#totals.timeMs, Math.floor(this.#clock.nowMs())));
  }

  /** The gaps are random, so that a periodic pattern in the file cannot bias the sample. */
  #sample(code: Uint8Array): void {
    const totals = this.#totals;
    if (totals.sample.push(copyBytes(code)) === sampleMax) {
      totals.sample = totals.sample.filter((_, i) => i % 2 === 0);
      this.#sampleEveryBytes *= 2;
    }
    this.#nextSampleBytes += this.#random.int(2 * this.#sampleEveryBytes);
  }
}
