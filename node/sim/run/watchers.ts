// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { compareBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { pointId } from '../../src/core/statemachine/rows/point-id.ts';
import { pointOfCode, pointOfKey } from '../../src/services/data/watch/changes.ts';
import { isInterested, interestByShard } from '../../src/services/data/watch/interest.ts';
import type { Interest } from '../../src/services/data/watch/interest.ts';
import { decodeWatchToken, watchedHash } from '../../src/services/data/watch/watch-token.ts';
import type { WatchEvent } from '../../src/services/data/watch/watch.ts';
import type { Violations } from '../checkers/violations.ts';
import type { Gateway } from '../process/gateway.ts';
import type { World } from '../world/world.ts';
import type { Cluster } from './cluster.ts';

export interface WatchersOptions {
  readonly world: World;
  readonly cluster: Cluster;
  readonly violations: Violations;
  readonly count: number;
}

/** What each client watches: all keys, and the popular links that the editors update. */
const interest: Interest = {
  codes: ['a', 'h', 'r', 'z'].flatMap((first) =>
    Array.from({ length: 9 }, (_, i) => `${first}popular${i % 3}-${Math.floor(i / 3)}`),
  ),
  keys: [],
  ranges: [{ gte: new Uint8Array(0), lt: undefined }],
};
const sha256 = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();

/** Simulates clients that open watches on random nodes, and checks each client's state at every bookmark (W-I1). */
export class Watchers {
  readonly #options: WatchersOptions;
  readonly #markedUs: number[] = [];
  #isStopped = false;
  marks = 0;

  constructor(options: WatchersOptions) {
    this.#options = options;
  }

  start(): void {
    for (let i = 0; i < this.#options.count; i++) void this.#watch(i);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Returns whether every watcher has received a bookmark since `timeUs`. */
  haveMarksSince(timeUs: number): boolean {
    return Array.from({ length: this.#options.count }, (_, i) => this.#markedUs[i] ?? -1).every((us) => us >= timeUs);
  }

  async #watch(i: number): Promise<void> {
    const { world, cluster } = this.#options;
    const random = world.random(`watcher ${i}`);
    const known = new Map<string, string>();
    let token: string | undefined;
    while (!this.#isStopped) {
      await world.sleep(random.between(1_000, 500_000));
      const gateway = cluster.gatewayOf(random.pick(cluster.nodes));
      if (gateway === undefined) continue;
      // Clients occasionally switch nodes even without a failure.
      const untilUs = world.nowUs + random.between(1_000_000, 20_000_000);
      await this.#follow(gateway, token, (event) => {
        if (event.type === 'reset') known.clear();
        token = event.type === 'reset' ? undefined : event.token;
        if (event.type === 'changes') applyChanges(known, event);
        if (event.type === 'mark') this.#check(i, known, event.token);
        return !this.#isStopped && world.nowUs < untilUs;
      });
    }
  }

  async #follow(gateway: Gateway, token: string | undefined, use: (event: WatchEvent) => boolean): Promise<void> {
    try {
      const watch = gateway.watches.open(interest, token);
      for (;;) {
        const event = await Promise.race([watch.next(), gateway.death]);
        if (event === undefined || !use(event)) break;
      }
      watch.close();
    } catch (error) {
      if (!(error instanceof ServiceError)) throw error;
    }
  }

  #check(i: number, known: ReadonlyMap<string, string>, token: string): void {
    const { world, cluster, violations } = this.#options;
    const map = cluster.newestMap();
    if (map === undefined) return;
    this.#markedUs[i] = world.nowUs;
    this.marks++;
    const positions = decodeWatchToken(watchedHash(sha256, map.clusterId, interest), token);
    // The shards in the watcher's token may have been split or merged by now.
    const shards = [...(positions?.keys() ?? [])].flatMap((shard) => cluster.owners.infoOf(shard) ?? []);
    const parts = interestByShard({ ...map, shards: shards.sort((a, b) => compareBytes(a.start, b.start)) }, interest);
    const expected = new Map<string, string | undefined | { readonly isUnknown: true }>();
    for (const [shard, { index }] of positions ?? [])
      for (const [id, value] of stateOf(cluster, shard, index))
        if (isWatched(parts.get(shard), id)) expected.set(id, value);
    for (const id of new Set([...expected.keys(), ...known.keys()])) {
      const value = expected.get(id);
      if (typeof value === 'object' || value === known.get(id)) continue;
      const places = [...(positions ?? [])].map(([shard, { index }]) => `${shard}:${index}`).join(' ');
      const message = `watcher ${i} has ${known.get(id) ?? 'nothing'} for ${id.slice(1)} at ${places}, but the correct value is ${value ?? 'nothing'}`;
      violations.add('watches', message);
      return;
    }
  }
}

/** The rows of divided chunks never pass through a target's log, so a target starts from its source's final state. */
function stateOf(cluster: Cluster, shard: ShardId, index: number): ReturnType<Cluster['timeline']['stateAt']> {
  const [source, other] = cluster.owners.infoOf(shard)?.predecessors ?? [];
  const inherited = source === undefined || other !== undefined ? [] : stateOf(cluster, source, Infinity);
  return new Map([...inherited, ...cluster.timeline.stateAt(shard, index)]);
}

function isWatched(part: ReturnType<ReturnType<typeof interestByShard>['get']>, id: string): boolean {
  const point = {
    namespace: id.charCodeAt(0),
    suffix: Uint8Array.from(id.slice(1), (character) => character.charCodeAt(0)),
  };
  return part !== undefined && isInterested(part, point as Parameters<typeof isInterested>[1]);
}

function applyChanges(
  known: Map<string, string>,
  { changes }: Extract<WatchEvent, { readonly type: 'changes' }>,
): void {
  for (const change of changes) {
    if (change.kind === 'stream') continue;
    const id = pointId(change.kind === 'link' ? pointOfCode(change.code) : pointOfKey(change.key));
    const value = change.kind === 'link' ? change.link?.url : change.row && new TextDecoder().decode(change.row.value);
    if (value === undefined) known.delete(id);
    else known.set(id, value);
  }
}
