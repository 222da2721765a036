// SPDX-License-Identifier: Apache-2.0
import { metaShardId } from '@shortlink/common/ids.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { LoadHistory } from '../../core/balance/load-history.ts';
import type { ShardTrend } from '../../core/balance/load-history.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { readerLags } from '../../core/cluster/group-view.ts';
import type { GroupObservation, ReaderLag } from '../../core/cluster/group-view.ts';
import type { ClusterLiveness } from '../../core/cluster/liveness.ts';
import { encodeJson, readShape } from '../../core/cluster/map-codec.ts';
import type { PlannedAction } from '../../core/cluster/membership-action.ts';
import { planMembership } from '../../core/cluster/membership-plan.ts';
import type { MetaCommand, MetaResult } from '../../core/cluster/meta-commands.ts';
import type { BalancingSettings } from '../../core/cluster/shard-load.ts';
import { defaultChunkFormat } from '../../core/lifecycle/default-format.ts';
import { encodeCommand } from '../../core/statemachine/command-codec.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { Clock } from '../../ports/clock.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { Router } from '../host/router.ts';
import type { NoResult } from '../wire/admin-response.ts';
import { encodeList } from '../wire/shard-payload.ts';
import type { DiskSpaceGuard } from './disk-space-guard.ts';
import { DrainUploads } from './drain-uploads.ts';
import type { DrainInput } from './drain-uploads.ts';
import { encodeGroupCommand } from './group-control.ts';
import type { GroupCommand } from './group-control.ts';
import { isMetaResults, isObservation } from './response-shapes.ts';
import type { LeaderView } from './ring-watch.ts';
import { TransferPauses } from './transfer-pauses.ts';

export interface DriverOptions {
  readonly map: () => ClusterMap | undefined;
  /**
   * Returns the term and node liveness on the meta group leader. On other nodes it returns undefined, and the driver
   * does nothing.
   */
  readonly leadership: () => Pick<LeaderView, 'term' | 'liveness'> | undefined;
  /** Returns true while the local meta group log has unapplied entries. */
  readonly hasUnapplied: () => boolean;
  /** Returns true while a node is on hold, as during a rolling update. */
  readonly isAnyHeld: () => boolean;
  readonly onReaderLags?: (readers: readonly ReaderLag[]) => void;
  readonly router: Pick<Router, 'call' | 'submit'>;
  readonly diskSpace: Pick<DiskSpaceGuard, 'wasFull'>;
  readonly clock: Clock;
  readonly balancing: BalancingSettings;
  /** See `DrainUploads`. */
  readonly drainUploadMs: number;
  /** See `RemovalNotices`. */
  readonly removalNoticeMs: number;
  readonly observer: EngineObserver;
}

/**
 * Adds, moves and removes replicas and nodes. It runs on the meta group leader.
 *
 * Each round asks every group's leader for its configuration and replication progress, passes these observations and
 * the cluster map to `planMembership`, and executes at most one step per group. Plans are not stored, so a new leader
 * continues from whatever it observes.
 */
export class MembershipDriver {
  readonly #options: DriverOptions;
  readonly #drains: DrainUploads;
  readonly #notices: RemovalNotices;
  readonly #pauses = new TransferPauses();
  /** The highest commit index that each group's leaders have reported. */
  readonly #commits = new Map<ShardId, number>();
  /** The loads that this node has observed in its current term as the leader. */
  #loads: { readonly term: number; readonly history: LoadHistory } | undefined;
  #isSettled = false;
  #busy = false;

  constructor(options: DriverOptions) {
    this.#options = options;
    this.#drains = new DrainUploads(options.drainUploadMs);
    this.#notices = new RemovalNotices(options.removalNoticeMs);
  }

  async attempt(): Promise<void> {
    const { map, leadership, hasUnapplied, diskSpace } = this.#options;
    const current = map();
    const term = leadership()?.term;
    if (this.#busy || current === undefined || term === undefined) return;
    // Wait until the log is applied. An entry from an earlier round or leader may still remove a replica that this
    // round would promote (P-I12).
    if (hasUnapplied()) return;
    this.#busy = true;
    try {
      const shards = [metaShardId, ...current.shards.map((shard) => shard.id)];
      const observations = await Promise.all(shards.map((shard) => this.#observe(shard)));
      // Discard the observations if the membership or the leadership changed while they were collected.
      const view = leadership();
      if (!hasSameMembers(map(), current) || view === undefined || view.term !== term) return;
      const currentLiveness = view.liveness;
      const known = observations.filter((observation) => observation !== undefined);
      const lagsOf = (id: ShardId) => known.find(({ shard }) => shard === id)?.lags ?? [];
      this.#options.onReaderLags?.(current.shards.flatMap((shard) => readerLags(shard, lagsOf(shard.id))));
      const waiting = await this.#uploadBeforeDrains({ map: current, observations: known, liveness: currentLiveness });
      const free = known.filter(({ shard }) => !waiting.has(shard));
      const nowMs = this.#options.clock.monotonicMs();
      const staying = this.#notices.stayingNodes(current, currentLiveness, nowMs);
      const paused = this.#pauses.pausedReplicas(current, known, nowMs);
      const full = new Set(current.nodes.map(({ id }) => id).filter((id) => diskSpace.wasFull(id)));
      const weights = this.#recordLoads(current, known, term).weights();
      const plan = planMembership(current, free, currentLiveness, {
        paused,
        full,
        weights,
        isAnyHeld: this.#options.isAnyHeld(),
      });
      this.#isSettled = plan.length === 0 && known.length === shards.length;
      for (const planned of plan) {
        if (await this.#mayRemoveMember(planned)) continue;
        // Stop if this node has lost leadership, because the router would forward the command to the new leader. A
        // command appended to this node's own log is safe: Raft either drops it or orders it before all of the new
        // leader's entries (P-I12).
        if (leadership()?.term !== term) return;
        if (!removesOneOf(staying, planned)) await this.#act(planned);
      }
    } finally {
      this.#busy = false;
    }
  }

  /**
   * Returns the shards' size and load trends, or undefined if the last round found a replica or leader that must move.
   */
  settledTrends(): ReadonlyMap<ShardId, ShardTrend> | undefined {
    const { leadership, clock } = this.#options;
    const isCurrent = this.#isSettled && this.#loads?.term === leadership()?.term;
    return isCurrent ? this.#loads?.history.trends(clock.monotonicMs()) : undefined;
  }

  /** Proposes one entry to the meta group. Resolves with the first result, or undefined if there is none. */
  async propose(...commands: readonly MetaCommand[]): Promise<MetaResult | undefined> {
    const result = await this.submit(...commands);
    return typeof result === 'string' ? undefined : result;
  }

  /** Like `propose`, but reports whether an entry without a result may still be applied. */
  async submit(...commands: readonly MetaCommand[]): Promise<MetaResult | NoResult> {
    const { router } = this.#options;
    const response = await router.submit({ kind: 'write', shard: metaShardId, payload: encodeJson(commands) });
    return typeof response === 'string' ? response : (readShape(response, isMetaResults)?.[0] ?? 'timeout');
  }

  #recordLoads(map: ClusterMap, observations: readonly GroupObservation[], term: number): LoadHistory {
    const { balancing, clock } = this.#options;
    if (this.#loads?.term !== term) this.#loads = { term, history: new LoadHistory(balancing) };
    const reported = new Map(observations.map(({ shard, load }) => [shard, load]));
    this.#loads.history.record(new Map(map.shards.map(({ id }) => [id, reported.get(id)])), clock.monotonicMs());
    return this.#loads.history;
  }

  /**
   * Seals the active generation of each shard that has a replica on a draining node.
   * @returns the shards whose replicas must not move until their rows are in the object store.
   */
  async #uploadBeforeDrains(situation: Omit<DrainInput, 'nowMs'>): Promise<ReadonlySet<ShardId>> {
    const { clock, router, observer } = this.#options;
    const { waiting, seals, messages } = this.#drains.plan({ ...situation, nowMs: clock.monotonicMs() });
    for (const text of messages) observer.log('info', text, {});
    for (const { shard, generation } of seals) {
      const seal: Command = { type: 'seal', generation, format: defaultChunkFormat };
      await router.call({ kind: 'write', shard, payload: encodeList([seal], encodeCommand) });
    }
    return waiting;
  }

  /**
   * Returns true if the action would remove a replica that may still be a group member. Only a report confirmed by a
   * quorum can prove that the replica has left (P-I13).
   */
  async #mayRemoveMember({ action }: PlannedAction): Promise<boolean> {
    if (action.type !== 'meta' || action.command.type !== 'removeReplica') return false;
    const { shard, replicaId } = action.command;
    const confirmed = await this.#observe(shard, { type: 'observe', needsQuorum: true });
    if (confirmed === undefined) return true;
    const { voters, votersOutgoing, learners } = confirmed.confState;
    return [...voters, ...votersOutgoing, ...learners].includes(replicaId);
  }

  async #observe(
    shard: ShardId,
    groupCommand: GroupCommand = { type: 'observe' },
  ): Promise<GroupObservation | undefined> {
    const response = await this.#sendCommand(shard, groupCommand);
    const observation = response === undefined ? undefined : readShape(response, isObservation);
    // Ignore outdated reports. A deposed leader does not know the newer voters, so they would appear to have left the
    // group (P-I13).
    if (observation === undefined || observation.commit < (this.#commits.get(shard) ?? 0)) return undefined;
    this.#commits.set(shard, observation.commit);
    return observation;
  }

  async #sendCommand(shard: ShardId, groupCommand: GroupCommand): Promise<Uint8Array | undefined> {
    return this.#options.router.call({ kind: 'control', shard, payload: encodeGroupCommand(groupCommand) });
  }

  async #act({ action, reason }: PlannedAction): Promise<void> {
    this.#options.observer.log('info', 'membership step', { action, reason });
    switch (action.type) {
      case 'meta':
        await this.propose({ ...action.command, reason });
        return;
      case 'confChange':
        await this.#sendCommand(action.shard, {
          type: 'confChange',
          changes: action.changes,
          observed: action.observed,
        });
        return;
      case 'transfer':
        this.#pauses.offered(action.to, this.#options.clock.monotonicMs());
        await this.#sendCommand(action.shard, { type: 'transfer', to: action.to });
        return;
    }
  }
}

function removesOneOf(nodes: ReadonlySet<NodeId>, { action }: PlannedAction): boolean {
  return action.type === 'meta' && action.command.type === 'removeNode' && nodes.has(action.command.nodeId);
}

/**
 * Compares the members instead of just the map epoch. Token revocations may increment the epoch in every round, and
 * must not block repairs. The lists can be compared by identity, because commands reuse the lists that they do not
 * change.
 */
function hasSameMembers(now: ClusterMap | undefined, before: ClusterMap): boolean {
  if (now?.epoch === before.epoch) return true;
  return now?.nodes === before.nodes && now.meta === before.meta && now.shards === before.shards;
}

/**
 * Keeps a draining node in the cluster for at least `cluster.removalNoticeMs`. The node reports immediately that it is
 * not ready, but load balancers need time to notice, and a removed node cannot serve the requests that they still send.
 * The meta group leader keeps this state in memory, so a new leader restarts the wait.
 */
class RemovalNotices {
  readonly #noticeMs: number;
  readonly #sinceMs = new Map<NodeId, number>();

  /** @param noticeMs the delay. With 0, nodes are removed immediately. */
  constructor(noticeMs: number) {
    this.#noticeMs = noticeMs;
  }

  /** Returns the nodes that must not be removed yet. An unresponsive node serves no requests, so it need not wait. */
  stayingNodes(map: ClusterMap, { nodes }: ClusterLiveness, nowMs: number): ReadonlySet<NodeId> {
    const draining = map.nodes.filter(({ state }) => state === 'draining').map(({ id }) => id);
    for (const id of this.#sinceMs.keys()) if (!draining.includes(id)) this.#sinceMs.delete(id);
    for (const id of draining) if (!this.#sinceMs.has(id)) this.#sinceMs.set(id, nowMs);
    const isServing = (id: NodeId): boolean => nodes.some((node) => node.id === id && node.state === 'ALIVE');
    return new Set(draining.filter((id) => isServing(id) && nowMs - (this.#sinceMs.get(id) ?? nowMs) < this.#noticeMs));
  }
}
