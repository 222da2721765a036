// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { LoadMeter } from '../../core/balance/load-meter.ts';
import type { ShardLoad } from '../../core/cluster/shard-load.ts';
import type { SnapshotTemporarilyUnavailable } from '../../core/raft/log/storage.ts';
import { decodeConfChangeEntry } from '../../core/raft/model/conf-change-codec.ts';
import type { ConfState, Entry, Message, Snapshot } from '../../core/raft/model/types.ts';
import { RawNode } from '../../core/raft/raw-node.ts';
import type { BasicStatus, Status } from '../../core/raft/status.ts';
import type { KvEngine, WriteBatch } from '../../ports/kv-engine.ts';
import type { RaftSettings } from '../contract/raft-settings.ts';
import type { ShardSignal } from '../contract/shard-signal.ts';
import type { AppliedEntry, Machine } from '../machines/machine.ts';
import { SnapshotReader } from '../snapshots/snapshot-reader.ts';
import type { ReplicaKey } from '../storage/engine-keys.ts';
import { GroupLog } from '../storage/group-log.ts';
import type { WriteRequest } from '../wire/respond.ts';
import { Acknowledgements } from './acknowledgements.ts';
import { ApplyPace } from './apply-pace.ts';
import { FollowerSilence } from './follower-silence.ts';
import { LearnerLags } from './learner-lags.ts';
import type { LeaseDeps } from './lease-deps.ts';
import { LogTurnover } from './log-turnover.ts';
import { isLowPriorityWrite } from './low-priority.ts';
import { ProposalPace } from './proposal-pace.ts';
import { ProposalQueue } from './proposal-queue.ts';
import { Quiescence } from './quiescence.ts';
import { ReadTracker } from './read-tracker.ts';
import { ReplicaLeases } from './replica-leases.ts';
import { SnapshotPauses } from './snapshot-pauses.ts';
import { SpareFollowers } from './spare-followers.ts';

export interface ReplicaOptions {
  readonly kv: KvEngine;
  readonly key: ReplicaKey;
  readonly openMachine: () => Machine;
  readonly settings: RaftSettings;
  readonly loadWindowMs: number;
  readonly random: (bound: number) => number;
  readonly onRaftLog: (level: 'debug' | 'info', text: string) => void;
  readonly leases: LeaseDeps;
  readonly pulse: ShardSignal;
}

export interface SentSnapshot {
  /** The term in which the snapshot was sent. */
  readonly term: number;
  readonly index: number;
}

/** A snapshot that has been delivered to a follower. */
export interface CatchUp extends SentSnapshot {
  /** The size of the log after the snapshot's index, measured when the snapshot was delivered. */
  readonly lag: { readonly entries: number; readonly bytes: number };
}

/**
 * In a new group, the first of the initial replicas starts an election after this many ticks, instead of waiting for an
 * election timeout.
 */
const bootstrapCampaignTicks = 3;
/** If a snapshot was offered to Raft but not sent, its cursors are closed after this many ticks. */
const offeredSnapshotTicks = 50;

/** One replica of a shard: its Raft node, log, state machine, and waiting requests. */
export class Replica {
  readonly key: ReplicaKey;
  readonly raw: RawNode;
  readonly log: GroupLog;
  readonly reads: ReadTracker;
  readonly acknowledgements = new Acknowledgements();
  readonly proposals: ProposalQueue;
  readonly leases: ReplicaLeases;
  readonly spares: SpareFollowers;
  readonly silence: FollowerSilence;
  readonly quiescence: Quiescence;
  readonly lags: LearnerLags;
  readonly snapshotPauses: SnapshotPauses;
  readonly meter: LoadMeter;
  readonly pace = new ProposalPace();
  readonly applyPace: ApplyPace;
  readonly turnover = new LogTurnover();
  /** True while writes wait for group commit. A timer activates the replica when they are due to be proposed. */
  isPaced = false;
  machine: Machine;
  /**
   * The last log index at the time when the previous housekeeping request completed, or undefined while a housekeeping
   * request is in flight.
   */
  housekeepingIndex: number | undefined = 0;
  /** True while a scan for expired links is due but has not run yet. */
  isCollectionDue = false;
  isClosed = false;
  /** Messages for the next turn. */
  inbox: Message[] = [];
  /** The number of ticks to process in the next turn. */
  ticksPending = 0;
  lead: ReplicaId = 0;
  /**
   * False once the replica's state hash has differed from the leader's. Such a replica no longer serves requests
   * (H-I8).
   */
  healthy = true;
  /** The followers to which this replica has tried to transfer leadership, most recent last. */
  triedTransferees: readonly ReplicaId[] = [];
  /** The latest snapshot being sent to each replica. The entries after it must be retained. */
  readonly snapshotsInFlight = new Map<ReplicaId, SentSnapshot>();
  /** The followers that have received a snapshot and are fetching the entries after it. */
  readonly catchUps = new Map<ReplicaId, CatchUp>();
  readonly #options: ReplicaOptions;
  #campaignInTicks = 0;
  #offered: { readonly index: number; readonly reader: SnapshotReader; ticks: number } | undefined;

  constructor(options: ReplicaOptions) {
    this.#options = options;
    this.key = options.key;
    this.machine = options.openMachine();
    const maker = {
      appliedIndex: this.machine.appliedIndex,
      confState: (): ConfState => this.machine.confState,
      snapshot: (): Snapshot | SnapshotTemporarilyUnavailable => this.#offerSnapshot(),
    };
    this.log = new GroupLog(options.kv, options.key, maker, options.settings.logCacheBytes);
    this.#checkRecovered();
    const salt = options.random(0x7fff_ffff);
    this.reads = new ReadTracker(options.key.replicaId, salt);
    this.proposals = new ProposalQueue(options.settings.maxWaitingBytes);
    this.meter = new LoadMeter(options.loadWindowMs);
    this.applyPace = new ApplyPace(this, options.pulse, this.log.lastIndex());
    this.raw = new RawNode({
      id: options.key.replicaId,
      storage: this.log,
      applied: this.machine.appliedIndex,
      random: options.random,
      asyncStorageWrites: true,
      checkQuorum: true,
      preVote: true,
      stepDownOnRemoval: true,
      vouchedReads: true,
      disableProposalForwarding: true,
      isHeavyEntry: ({ type, data }) => type === 'normal' && this.machine.isHeavyEntry(data),
      defersApply: () => this.applyPace.mayDefer,
      logger: { level: 1, log: (_level, text, topic) => options.onRaftLog(topic === 'vote' ? 'debug' : 'info', text) },
      ...options.settings,
    });
    this.spares = new SpareFollowers(options.key.replicaId, this.raw);
    this.silence = new FollowerSilence(options.settings.electionTicks);
    this.quiescence = new Quiescence(this.raw);
    this.lags = new LearnerLags(this.raw, this.silence);
    this.snapshotPauses = new SnapshotPauses(options.settings.electionTicks);
    this.leases = new ReplicaLeases(this, options.leases, this.log.knownChanges(), salt);
  }

  get shard(): ShardId {
    return this.key.shard;
  }

  get replicaId(): ReplicaId {
    return this.key.replicaId;
  }

  get isMeta(): boolean {
    return this.key.shard === metaShardId;
  }

  get isLeader(): boolean {
    return this.lead === this.key.replicaId;
  }

  /** True if this replica can serve reads. A newly added replica has no rows yet, and a diverged one has wrong rows. */
  get canRead(): boolean {
    return this.healthy && this.machine.appliedIndex > 0;
  }

  /**
   * True while this follower still lacks the entries that earlier reads timed out waiting for. Linearizable reads then
   * go to the leader.
   */
  get isBehind(): boolean {
    return !this.isLeader && this.machine.appliedIndex < this.reads.missedIndex;
  }

  /** The index of the last committed entry that this follower has deferred, if there is one. */
  get deferredIndex(): number | undefined {
    const { commit } = this.status().hardState;
    return !this.isLeader && this.applyPace.hasNothingDue && commit > this.machine.appliedIndex ? commit : undefined;
  }

  /** On a leader, returns true for itself and for each follower that has responded within the last election timeout. */
  isResponsive(id: ReplicaId): boolean {
    return id === this.replicaId || this.silence.isResponsive(id);
  }

  status(): BasicStatus {
    return this.raw.basicStatus();
  }

  fullStatus(): Status {
    return this.raw.status();
  }

  /** Returns the shard's size and its write rates under this leader, or undefined for the meta group. */
  load(nowMs: number): ShardLoad | undefined {
    const size = this.machine.size?.();
    return size && { ...size, ...this.meter.rates(nowMs) };
  }

  /**
   * Applies committed entries to `batch`. Returns a function that completes their requests; call it after writing the
   * batch.
   */
  apply(entries: readonly Entry[], batch: WriteBatch): () => void {
    const applied = entries.map((entry): AppliedEntry => ({ entry, confState: this.#confStateAfter(entry) }));
    const results = this.machine.apply(applied, batch);
    return () => {
      entries.forEach((entry, i) => this.proposals.settle(entry, results[i] ?? [], this.machine, this.leases));
      this.leases.advance();
      this.reads.serve(this.machine.appliedIndex);
    };
  }

  /** Replaces the state machine after a snapshot is installed. */
  replaceMachine(machine: Machine): void {
    this.machine = machine;
    this.leases.replaced();
    // The new state comes from the leader, so any earlier divergence no longer matters.
    this.healthy = true;
  }

  /** Makes this replica start the first election of a newly bootstrapped group. */
  campaignSoon(): void {
    this.#campaignInTicks = bootstrapCampaignTicks;
  }

  /** Returns true if this replica leads a quiet group, and has omitted the heartbeats that were due. */
  tick(nowMs: number, ticks: number): boolean {
    const mayOmit = this.isLeader && !this.isMeta && this.quiescence.check();
    this.acknowledgements.tick();
    this.applyPace.tick(this.status().hardState.commit);
    for (const follower of this.snapshotPauses.tick(ticks)) this.raw.reportSnapshot(follower, 'failed');
    // A sole voter has no other leader to wait for. Earlier leases stay safe, because their wait starts with the term
    // (L-I4). A candidate keeps its timeout, because persisting its vote can take longer than a tick.
    if (this.lead === 0 && this.#campaignInTicks === 0 && this.raw.isOnlyVoter && this.status().role === 'follower')
      this.raw.electAtNextTick();
    // A diverged replica must not lead. Without ticks, it starts no elections and, if it is the leader, stops sending
    // heartbeats.
    const isQuiet = this.healthy && this.raw.tick(ticks, mayOmit);
    if (!isQuiet) this.silence.tick(ticks);
    if (this.#campaignInTicks > 0 && --this.#campaignInTicks === 0 && this.lead === 0) this.raw.campaign();
    for (const context of this.reads.tick(nowMs)) this.raw.readIndex(context);
    if (!this.isLeader) this.reads.failBehind();
    this.proposals.expire(nowMs);
    this.leases.tick(nowMs);
    this.lags.tick(this.isLeader ? this.machine.confState.learners : [], nowMs);
    if (this.#offered !== undefined && ++this.#offered.ticks > offeredSnapshotTicks) this.#dropOffered();
    return isQuiet;
  }

  /** Takes ownership of the snapshot reader for a MsgSnap. Returns undefined if the reader has since been closed. */
  takeOfferedSnapshot(index: number): SnapshotReader | undefined {
    if (this.#offered?.index !== index) return undefined;
    const { reader } = this.#offered;
    this.#offered = undefined;
    return reader;
  }

  /** Fails all waiting requests. The replica must not be used after this. */
  close(message: string): void {
    this.isClosed = true;
    this.#dropOffered();
    this.leases.close(message);
    this.reads.failAll(message);
    this.proposals.failAll(message);
  }

  addWrite(request: WriteRequest): void {
    this.proposals.add(request, this.isMeta ? undefined : isLowPriorityWrite);
  }

  #confStateAfter(entry: Entry): ConfState | undefined {
    const change = decodeConfChangeEntry(entry);
    if (change === undefined) return undefined;
    assert(change !== 'malformed', `shard ${this.shard}: configuration change at ${entry.index} cannot be read`);
    const confState = this.raw.applyConfChange(change);
    this.leases.reconfigured();
    return confState;
  }

  /**
   * Creates a snapshot for Raft. The row cursors are opened immediately, so that the snapshot excludes later writes.
   */
  #offerSnapshot(): Snapshot | SnapshotTemporarilyUnavailable {
    const { appliedIndex: index, appliedTerm: term, confState, slot } = this.machine;
    if (index === 0) return 'snapshotTemporarilyUnavailable';
    if (this.#offered?.index !== index) {
      this.#dropOffered();
      const reader = new SnapshotReader(this.#options.kv, { shard: this.shard, slot });
      this.#offered = { index, reader, ticks: 0 };
    }
    return { metadata: { index, term, confState }, data: new Uint8Array(0) };
  }

  #dropOffered(): void {
    this.#offered?.reader.close();
    this.#offered = undefined;
  }

  /** Verifies after a restart that the stored state and log are consistent, as they are after every turn. */
  #checkRecovered(): void {
    const { appliedIndex } = this.machine;
    const name = `shard ${this.shard}, replica ${this.key.replicaId}`;
    assert(
      appliedIndex >= this.log.firstIndex() - 1,
      `${name}: applied ${appliedIndex}, but the log starts at ${this.log.firstIndex()}`,
    );
    assert(
      appliedIndex <= this.log.lastIndex(),
      `${name}: applied ${appliedIndex}, but the log ends at ${this.log.lastIndex()}`,
    );
  }
}
