// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Changes } from '../../core/statemachine/reads/base/change-log.ts';
import type { Clock } from '../../ports/clock.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import type { ShardSignal } from '../contract/shard-signal.ts';
import { ReplicaChanges, localSlot } from '../storage/replica-changes.ts';

interface Known {
  readonly pulse: number;
  readonly changes: Changes;
  readonly atMs: number;
}

/** Cached results expire, because `ShardSignal` does not fire when a replica is removed, replaced or found corrupt. */
const knownForMs = 1000;

/** Reports changes on local replicas. It uses no network, and almost no reads while a shard is idle. */
export class LocalChanges {
  readonly #reader: KvReader;
  readonly #pulse: ShardSignal;
  readonly #clock: Clock;
  readonly #newest = new Map<ShardId, Known>();

  constructor(reader: KvReader, pulse: ShardSignal, clock: Clock) {
    this.#reader = reader;
    this.#pulse = pulse;
    this.#clock = clock;
  }

  /** Returns undefined if this node has no replica of the shard. */
  after(shard: ShardId, index: number, withOwners: boolean): Changes | undefined {
    if (index !== Number.MAX_SAFE_INTEGER) this.#pulse.polled(shard);
    const pulse = this.#pulse.at(shard);
    const newest = this.#newest.get(shard);
    const atMs = this.#clock.monotonicMs();
    if (newest?.pulse === pulse && newest.changes.index <= index && atMs < newest.atMs + knownForMs)
      return newest.changes;
    const scope = localSlot(this.#reader, shard);
    const changes = scope && new ReplicaChanges(this.#reader, scope).after(index, withOwners);
    if (changes?.isWhole === true) this.#newest.set(shard, { pulse, atMs, changes: { ...changes, points: [] } });
    return changes;
  }
}
