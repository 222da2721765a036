// SPDX-License-Identifier: Apache-2.0
// Compares a shard's stored documents with its Raft log. This needs no history tokens, so it also protects object
// stores that have none yet, and shards that were rolled back further than the meta group.
import { toHex } from '@shortlink/common/bytes.ts';
import { checkpointPrefix, shardManifestPrefix } from '../../../core/backup/backup-names.ts';
import type { CheckpointManifest, HistoryStamp, ShardManifest } from '../../../core/backup/manifests.ts';
import type { Entry } from '../../../core/raft/model/types.ts';
import { shardStateKey } from '../../../core/statemachine/rows/keys.ts';
import { decodeShardState } from '../../../core/statemachine/state/shard-state.ts';
import type { ShardState } from '../../../core/statemachine/state/shard-state.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { appliedEntries } from '../../storage/log-commands.ts';
import { confirmsLeadership } from './confirm-leadership.ts';
import type { LedShard } from './led-shard.ts';
import { sequenceOf } from './restorable-range.ts';

type ShardDocument = CheckpointManifest | ShardManifest;

/** Limits the search for an entry with commands. Each election adds one without any. */
const emptyEntriesMax = 64;

/** Serves one term of a shard's leader, in one timeline. Its methods throw like `HistoryGuard.assertOwn`. */
export class ShardHistory {
  readonly #context: ChunkContext;
  readonly #led: LedShard;
  readonly #timeline: number;
  #isVerified = false;

  constructor(context: ChunkContext, led: LedShard) {
    this.#context = context;
    this.#led = led;
    this.#timeline = context.history.timeline;
  }

  /** True once the newest stored documents have been compared with the log. */
  get isVerified(): boolean {
    return this.#isVerified;
  }

  /** Checks, once per term, that the newest stored documents do not belong to another history. */
  async verify(): Promise<void> {
    if (!this.#isVerified) await this.#compareNewest();
  }

  async assertOwn(): Promise<void> {
    await this.#context.history.assertOwn(this.#led.clusterId, this.#timeline);
  }

  /** Returns the stamp for a document that describes the shard at `index`. */
  async stamp(index: number): Promise<HistoryStamp> {
    const { history } = this.#context;
    return { ...(await history.stamp(this.#led.clusterId, this.#timeline)), entry: this.#lastEntry(index) };
  }

  /**
   * Returns whether a checkpoint at an applied index provably belongs to this history, so that the next one may reuse
   * its parts. An index and a term prove nothing, but an entry's commands and timestamp do.
   */
  canExtend({ history }: CheckpointManifest): boolean {
    if (history?.entry === undefined || history.timeline !== this.#timeline) return false;
    const entry = this.#entryAt(history.entry.index);
    return entry !== undefined && this.#digestOf(entry) === history.entry.digest;
  }

  async reportDivergence(reason: string): Promise<never> {
    return this.#context.history.reportDivergence(this.#led.clusterId, this.#timeline, reason);
  }

  async #compareNewest(): Promise<void> {
    const context = this.#context;
    const {
      clusterId,
      scope: { shard },
    } = this.#led;
    await this.assertOwn();
    const sequences = await Promise.all([
      sequenceOf(context, { kind: 'checkpoint', clusterId }, checkpointPrefix(clusterId, shard)),
      sequenceOf(context, { kind: 'shard', clusterId }, shardManifestPrefix(clusterId, shard)),
    ]);
    for (const document of await Promise.all(sequences.map(async (sequence) => sequence.at(0)))) {
      if (document !== undefined && this.#contradicts(document, await this.#stateFor(document)))
        await this.reportDivergence(`the document at index ${document.index} contradicts the log of shard ${shard}`);
    }
    this.#isVerified = true;
  }

  /** Returns a state that has reached the document's index, unless this history has not. */
  async #stateFor({ shard, index }: ShardDocument): Promise<ShardState> {
    const state = this.#state();
    if (index <= state.appliedIndex) return state;
    // A new leader may still be applying committed entries, and a deposed one may have read its successor's document.
    if (await confirmsLeadership(this.#context, { shard, term: this.#led.term }, state.lifecycleVersion))
      return this.#state();
    throw new Error(`this node no longer leads shard ${shard}`);
  }

  #state(): ShardState {
    const { scope } = this.#led;
    const row = this.#context.reader.get('state', shardStateKey(scope));
    if (row === undefined) throw new Error(`this node no longer leads shard ${scope.shard}`);
    return decodeShardState(row);
  }

  #contradicts(document: ShardDocument, state: ShardState): boolean {
    const { index, term, revision, timeMs, chunkSetVersion, history } = document;
    if (index > state.appliedIndex || revision > state.revision || chunkSetVersion > state.chunkSetVersion) return true;
    if (index === state.appliedIndex && (revision !== state.revision || timeMs !== state.timeMs)) return true;
    if ((this.#entryAt(index)?.term ?? term) !== term) return true;
    const entry = history?.entry && this.#entryAt(history.entry.index);
    return entry !== undefined && this.#digestOf(entry) !== history?.entry?.digest;
  }

  #lastEntry(lastIndex: number): HistoryStamp['entry'] {
    for (let index = lastIndex; index > Math.max(0, lastIndex - emptyEntriesMax); index--) {
      const entry = this.#entryAt(index);
      if (entry === undefined) break;
      if (entry.type === 'normal' && entry.data.length > 0) return { index, digest: this.#digestOf(entry) };
    }
    return undefined;
  }

  /** Returns an applied entry, or undefined if it has been compacted. */
  #entryAt(index: number): Entry | undefined {
    const key = { shard: this.#led.scope.shard, replicaId: this.#led.replica };
    return appliedEntries(this.#context.reader, key, index, index)?.entries[0];
  }

  #digestOf({ data }: Entry): string {
    return toHex(this.#context.codec.sha256Of(data));
  }
}
