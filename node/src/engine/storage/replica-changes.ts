// SPDX-License-Identifier: Apache-2.0
// Derives changed links and keys from a local replica's log. Works on any thread that shares the database.
import { crc32c } from '@shortlink/common/crc32c.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { ChangeLog, Changes } from '../../core/statemachine/reads/base/change-log.ts';
import { ChangedPoints } from '../../core/statemachine/reads/changed-points.ts';
import { shardStateKey } from '../../core/statemachine/rows/keys.ts';
import type { ShardScope } from '../../core/statemachine/rows/keys.ts';
import { decodeShardState } from '../../core/statemachine/state/shard-state.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import { readReplicaRecord } from './directory.ts';
import type { ReplicaKey } from './engine-keys.ts';
import { appliedCommands, appliedEntries, commandsOf } from './log-commands.ts';
import { stateReader } from './state-reader.ts';

/**
 * No more log entries are added to a response once it reaches one of these limits, so that no thread blocks for long.
 */
const responseMaxPoints = 1000;
const responseMaxKeyBytes = 64 * 1024;
const responseMaxLogBytes = 4 * 1024 * 1024;
/**
 * Limits how much of the earlier log is read to find the owners of changed links. The read covers the entries that the
 * leader had not yet applied when it recorded the owners in a `noteOwners` command.
 */
const lookBackMaxLogBytes = 16 * 1024 * 1024;
/** The start of an entry has the leader's time and an idempotency key, which suffice to identify it. */
const checksumBytes = 1024;
const lookBackMaxEntries = 1000;

export class ReplicaChanges implements ChangeLog {
  readonly #reader: KvReader;
  readonly #scope: ShardScope;

  constructor(reader: KvReader, scope: ShardScope) {
    this.#reader = reader;
    this.#scope = scope;
  }

  after(index: number | undefined, withOwners: boolean): Changes {
    const { shard } = this.#scope;
    const row = this.#reader.get('state', shardStateKey(this.#scope));
    const replicaId = readReplicaRecord(this.#reader, shard)?.replicaId;
    // The replica was removed during the read. The read will be retried.
    if (row === undefined || replicaId === undefined)
      return { index: 0, revision: 0, isWhole: false, points: undefined };
    const { appliedIndex, revision, generations } = decodeShardState(row);
    if (index === undefined || index >= appliedIndex)
      return { index: appliedIndex, revision, isWhole: true, points: [] };
    const points = new ChangedPoints(withOwners);
    let next = index + 1;
    let logBytes = 0;
    const isBelowLimits = (): boolean =>
      points.size < responseMaxPoints && points.keyBytes < responseMaxKeyBytes && logBytes < responseMaxLogBytes;
    while (next <= appliedIndex && isBelowLimits()) {
      const entries = appliedCommands(this.#reader, { shard, replicaId }, next, appliedIndex);
      // A correction of the time can revive any expired link, so the caller must read everything again.
      if (entries === undefined || entries.commands.some((list) => list.some(({ type }) => type === 'correctTime')))
        return { index: appliedIndex, revision, isWhole: true, points: undefined };
      for (const commands of entries.commands) points.add(commands);
      logBytes += entries.bytes;
      next += entries.commands.length;
    }
    const tier = { reader: stateReader(this.#reader), scope: this.#scope, generations };
    const found = points.list(tier, (after) => this.#commandsBetween({ shard, replicaId }, after, index));
    return { index: next - 1, revision, isWhole: next > appliedIndex, points: found };
  }

  checksumAt(index: number): number | undefined {
    const { shard } = this.#scope;
    const replicaId = readReplicaRecord(this.#reader, shard)?.replicaId;
    if (replicaId === undefined || index > this.after(undefined, false).index) return undefined;
    for (let at = index; at > Math.max(0, index - lookBackMaxEntries); at--) {
      const entry = appliedEntries(this.#reader, { shard, replicaId }, at, at)?.entries[0];
      if (entry === undefined) return undefined;
      if (entry.type === 'normal' && entry.data.length > 0) return crc32c(entry.data.subarray(0, checksumBytes));
    }
    return undefined;
  }

  /**
   * Returns the commands of one page of applied entries starting at `from`, or undefined if they were compacted. Entries
   * are decoded lazily, because a caller may need only the first few of a page of large batches.
   */
  entries(from: number, to: number): Iterable<readonly Command[]> | undefined {
    const { shard } = this.#scope;
    const replicaId = readReplicaRecord(this.#reader, shard)?.replicaId;
    const page = replicaId === undefined ? undefined : appliedEntries(this.#reader, { shard, replicaId }, from, to);
    return page && commandsOf(page.entries);
  }

  /** Returns the commands of the entries in (after, last], or undefined if they were compacted or exceed the limit. */
  #commandsBetween(replica: ReplicaKey, after: number, last: number): readonly Command[] | undefined {
    const found: (readonly Command[])[] = [];
    for (let bytes = 0; after + found.length < last;) {
      if (bytes >= lookBackMaxLogBytes) return undefined;
      const entries = appliedCommands(this.#reader, replica, after + found.length + 1, last);
      if (entries === undefined) return undefined;
      found.push(...entries.commands);
      bytes += entries.bytes;
    }
    return found.flat();
  }
}

/** Returns the storage slot of the shard's local replica. */
export function localSlot(reader: KvReader, shard: ShardId): ShardScope | undefined {
  const record = readReplicaRecord(reader, shard);
  return record?.replicaId === undefined || record.diverged === true ? undefined : { shard, slot: record.slot };
}
