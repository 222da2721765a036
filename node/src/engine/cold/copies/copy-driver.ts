// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { liveShards } from '../../../core/cluster/cluster-map.ts';
import { planHoldings } from '../../../core/lifecycle/plan-holdings.ts';
import type { HeldObject, HoldingsInput, HoldingsPlan } from '../../../core/lifecycle/plan-holdings.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { BackgroundWork } from '../base/background-work.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import type { NodeRole } from '../base/node-role.ts';
import { propose } from '../base/propose.ts';
import type { WatchedShard } from '../base/shard-watch.ts';
import { isDamage } from '../object-store/object-source.ts';
import { fetchChunk } from './fetch-copy.ts';
import type { UnreadableChunks } from './unreadable-chunks.ts';

/** Downloads the chunk copies that the ring assigns to this node, and deletes the copies that are no longer needed. */
export class CopyDriver {
  readonly #context: ChunkContext;
  readonly #downloads: BackgroundWork;
  readonly #unreadable: UnreadableChunks;
  #last: { readonly input: HoldingsInput; readonly plan: HoldingsPlan } | undefined;

  constructor(context: ChunkContext, unreadable: UnreadableChunks) {
    this.#context = context;
    this.#unreadable = unreadable;
    this.#downloads = new BackgroundWork(context.observer);
  }

  stop(): void {
    this.#downloads.stop();
  }

  /** Returns the shards to which it reported a change. */
  async round(shards: readonly WatchedShard[], role: NodeRole): Promise<readonly ShardId[]> {
    const files = new Set(await this.#context.files.list());
    const { self, ring, placement, map } = role;
    const plan = this.#plan({ self, ring, placement, shards, files });
    const slices = shards.flatMap(({ view, records }) => (view.division && records.merge?.result?.outputs) ?? []);
    for (const held of plan.downloads) {
      // If a generation or a split is waiting for this copy, download the copy first, because a new node may spend
      // hours fetching old chunks.
      const isAwaited = held.freesRows === true || slices.some(({ object }) => object.name === held.object.name);
      const sinceMs = isAwaited ? 0 : Infinity;
      this.#downloads.start(held.object.name, async () => this.#download(held), sinceMs);
    }
    for (const { shard, holds, drops } of plan.reports) {
      const kept = await this.#report(shard, { type: 'holdings', node: self, holds, drops, placement });
      await this.#drop(drops.filter((name) => kept?.includes(name) === false));
    }
    if (plan.unknown.length > 0 && liveShards(map).every(({ id }) => shards.some(({ shard }) => shard === id)))
      await this.#dropUnknown(plan.unknown, role);
    return plan.reports.map(({ shard }) => shard);
  }

  async #download(held: HeldObject): Promise<void> {
    const { name } = held.object;
    try {
      const outcome = await fetchChunk(this.#context, held);
      if (outcome === 'damaged') this.#unreadable.suspect(name);
      if (outcome === 'copied') this.#unreadable.recheck(name);
    } catch (error) {
      if (isDamage(error)) this.#unreadable.suspect(name);
      throw error;
    }
  }

  #plan(input: HoldingsInput): HoldingsPlan {
    if (this.#last === undefined || !isUnchanged(this.#last.input, input))
      this.#last = { input, plan: planHoldings(input) };
    return this.#last.plan;
  }

  /**
   * Deletes the copies that no shard references. A copy is deleted only after every shard has confirmed that it does
   * not need the copy.
   */
  async #dropUnknown(names: readonly string[], { self, map, placement }: NodeRole): Promise<void> {
    let unknown = names;
    for (const { id } of liveShards(map)) {
      const kept = await this.#report(id, { type: 'holdings', node: self, holds: [], drops: unknown, placement });
      if (kept === undefined) return;
      unknown = unknown.filter((name) => !kept.includes(name));
    }
    await this.#drop(unknown);
  }

  /**
   * Reports this node's copies to a shard. Returns the copies that must be kept because other nodes still rely on them.
   * Returns undefined if the outcome is unknown, in which case all copies must be kept.
   */
  async #report(
    shard: ShardId,
    report: Extract<Command, { readonly type: 'holdings' }>,
  ): Promise<readonly string[] | undefined> {
    const result = await propose(this.#context, shard, report);
    return result?.kind === 'holdings' ? result.kept : undefined;
  }

  async #drop(names: readonly string[]): Promise<void> {
    for (const name of names) await this.#context.dropCopy(name);
  }
}

function isUnchanged(before: HoldingsInput, { ring, shards, files }: HoldingsInput): boolean {
  return (
    ring === before.ring &&
    shards.length === before.shards.length &&
    shards.every(({ records }, i) => records === before.shards[i]?.records) &&
    files.size === before.files.size &&
    [...files].every((name) => before.files.has(name))
  );
}
