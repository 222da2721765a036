// SPDX-License-Identifier: Apache-2.0
// Collects streams that have ended, and frees the parts of large messages that nobody can read any more.
import { assert } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { streamLevel } from '@shortlink/common/levels.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { ReadOp, ReadResult } from '../../../core/statemachine/reads/reads.ts';
import { partsName, partsPrefix } from '../../../core/statemachine/rows/message-parts.ts';
import type { PartsOwner, StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import type { CancelTimer, Timers } from '../../../ports/clock.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { collectEndedStreams } from '../ended-streams.ts';
import { pageOf } from '../stream-page.ts';
import { freeHidden, moveTimeOn } from './hidden-streams.ts';

interface JanitorTools extends ServiceDependencies {
  readonly timers: Timers;
  /** Called with unexpected errors. */
  readonly onError: (error: unknown) => void;
}

/** The leader of a shard looks through it this often. It does no harm when several nodes do so at once. */
const everyMs = 10 * 60_000;
const options = { timeoutMs: 30_000, consistency: 'linearizable' } as const;
const pageNames = 100;

interface Owned {
  /** Of the hidden stream. */
  readonly name: string;
  readonly owner: PartsOwner;
}

export class PartsJanitor {
  readonly #tools: JanitorTools;
  #isStopped = false;
  #cancel: CancelTimer;

  constructor(tools: JanitorTools) {
    this.#tools = tools;
    this.#cancel = this.#startAfter(tools.random.int(everyMs));
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  /** Looks through all shards that this node leads. */
  async round(): Promise<void> {
    const map = this.#tools.shards.map();
    if (map === undefined || levelOf(map) < streamLevel) return;
    await this.#try(async () => {
      const led = await this.#led();
      for (const { id } of map.shards.filter((shard) => led.has(shard.id))) {
        await this.#try(async () => collectEndedStreams(this.#tools, id));
        await this.#try(async () => this.#lookThrough(id));
      }
    });
  }

  async #led(): Promise<ReadonlySet<ShardId>> {
    const answer = await this.#tools.shards.admin({ type: 'status' }, options);
    const replicas = answer.type === 'status' ? answer.status.replicas : [];
    return new Set(replicas.flatMap(({ shard, role }) => (role === 'leader' ? [shard] : [])));
  }

  /** What fails is tried again in the next round, and keeps nothing else from being done. */
  async #try(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof ServiceError)) this.#tools.onError(error);
    }
  }

  async #lookThrough(shard: ShardId): Promise<void> {
    let isTimeMoved = false;
    for (let after: string | undefined = ''; after !== undefined;) {
      const [page] = await this.#read(shard, [{ type: 'streams', prefix: partsPrefix, after, limit: pageNames }]);
      assert(page?.kind === 'streams', 'a read of names is answered with them');
      const [first] = page.names;
      if (!isTimeMoved && first !== undefined) {
        await moveTimeOn(this.#tools, first);
        isTimeMoved = true;
      }
      await this.#try(async () => {
        for (const name of await this.#unneeded(shard, page.names)) await freeHidden(this.#tools, name);
      });
      after = page.next;
    }
  }

  /** Returns the hidden streams that have ended without a message, and those whose message is gone. Neither can change any more. */
  async #unneeded(shard: ShardId, names: readonly string[]): Promise<readonly string[]> {
    const heads = await this.#heads(shard, names);
    const ended = names.filter((_, i) => heads[i] === undefined);
    const owned = names.flatMap((name, i) => {
      const owner = heads[i]?.partsOf;
      return owner === undefined ? [] : [{ name, owner }];
    });
    const isNeeded = await this.#areThere(shard, owned);
    return [...ended, ...owned.flatMap(({ name }, i) => (isNeeded[i] === true ? [] : [name]))];
  }

  async #heads(shard: ShardId, names: readonly string[]): Promise<readonly (StreamHead | undefined)[]> {
    const found = await this.#read(
      shard,
      names.map((name) => ({ type: 'stream', name, from: undefined, maxBytes: 1, byShardTime: true })),
    );
    return found.map((result) => (result.kind === 'streamRead' ? result.head : undefined));
  }

  /** Returns for each hidden stream whether its message is still there. */
  async #areThere(shard: ShardId, owned: readonly Owned[]): Promise<readonly boolean[]> {
    const streams = [...new Set(owned.map(({ owner }) => owner.stream))];
    const heads = await this.#heads(shard, streams);
    const firsts = new Map(streams.map((stream, i) => [stream, heads[i]?.first ?? Infinity]));
    // Only what was not cut off: then the row is that of the message, and small.
    const kept = owned.filter(({ owner }) => owner.number >= (firsts.get(owner.stream) ?? Infinity));
    const rows = await this.#read(
      shard,
      kept.map(({ owner: { stream: name, number: from } }) => ({
        type: 'stream',
        name,
        from,
        maxBytes: 1,
        byShardTime: true,
      })),
    );
    const there = new Set(kept.flatMap(({ name, owner }, i) => (hasParts(rows[i], name, owner) ? [name] : [])));
    return owned.map(({ name }) => there.has(name));
  }

  async #read(shard: ShardId, operations: readonly ReadOp[]): Promise<readonly ReadResult[]> {
    return operations.length === 0 ? [] : this.#tools.shards.read(shard, operations, options);
  }

  #startAfter(delayMs: number): CancelTimer {
    return this.#tools.timers.after(delayMs, () => {
      void this.round().then(() => {
        if (!this.#isStopped) this.#cancel = this.#startAfter(everyMs);
      });
    });
  }
}

function hasParts(result: ReadResult | undefined, name: string, { stream, number }: PartsOwner): boolean {
  if (result?.kind !== 'streamRead') return false;
  const [message] = pageOf(result, number).messages;
  return message?.number === number && message.parts !== undefined && partsName(stream, message.parts.id) === name;
}
