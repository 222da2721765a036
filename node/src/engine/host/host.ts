// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { HardState, Message } from '../../core/raft/model/types.ts';
import type { CancelTimer, Clock, Timers } from '../../ports/clock.ts';
import type { KvEngine, WriteBatch } from '../../ports/kv-engine.ts';
import type { Peers } from '../../ports/peers.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { ClockGuard } from './clock-guard.ts';
import { compactLog, limitsDuringResharding } from './compaction.ts';
import type { LogLimits } from './compaction.ts';
import { DiskProbe } from './disk-probe.ts';
import type { Outbox } from './outbox.ts';
import type { Replica } from './replica.ts';
import type { Replicas } from './replicas.ts';
import type { SnapshotTransfers } from './snapshot-transfers.ts';
import { stepReplica } from './step.ts';
import type { StepContext } from './step.ts';
import { TurnLoop } from './turn-loop.ts';
import type { TurnLoopOptions } from './turn-loop.ts';
import { collect, newTurnWork } from './turn-work.ts';
import type { AppendWork, TurnWork } from './turn-work.ts';
import { turn } from './turn.ts';
import type { Turn, TurnPhases } from './turn.ts';

export interface HostOptions extends TurnLoopOptions {
  readonly replicas: Replicas;
  readonly transfers: SnapshotTransfers;
  readonly outbox: Outbox;
  readonly kv: KvEngine;
  readonly peers: Pick<Peers, 'flush'>;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly clockGuard: ClockGuard;
  readonly keptLog: LogLimits;
  /**
   * Replaces the implementation of a turn. The simulator uses this option to run the phases in the wrong order, and
   * checks that it detects the resulting bug.
   */
  readonly turn?: Turn | undefined;
}

/**
 * Runs all Raft groups on this node, by implementing the phases that `turn` calls in order.
 *
 * Messages, ticks and requests activate a replica and schedule a turn. The turn steps each active replica and collects
 * its effects in a `TurnWork`. The host then sends the messages, persists the new entries of all groups with one fsync,
 * applies committed entries in one batch, and completes the waiting requests.
 */
export class Host implements TurnPhases {
  readonly disk: DiskProbe;
  readonly #options: HostOptions;
  readonly #loop: TurnLoop;
  readonly #unsavedStates = new Map<Replica, HardState>();
  readonly #betweenTurns: (() => void)[] = [];
  #syncDue = false;
  /** The timer that flushes the messages held in the outbox, or undefined if it is not running. */
  #release: { readonly atMs: number; readonly cancel: CancelTimer } | undefined;

  constructor(options: HostOptions) {
    this.#options = options;
    this.disk = new DiskProbe(options.clock);
    const run = options.turn ?? turn;
    this.#loop = new TurnLoop(options, async () => run(this));
    options.replicas.onWake(() => this.#loop.wake());
  }

  get replicasByShard(): Map<ShardId, Replica> {
    return this.#options.replicas.byShard;
  }

  tick(ticks: number): void {
    const { replicas } = this.#options;
    this.#syncDue = true;
    for (const replica of replicas.byShard.values()) {
      replica.ticksPending = ticks;
      replicas.activate(replica);
    }
    replicas.wake();
  }

  /** Runs a function when no turn is in progress. */
  async betweenTurns(run: () => void): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#betweenTurns.push(run, resolve);
    this.#loop.wake();
    return promise;
  }

  /** Stops the loop, and resolves once the current turn has finished. */
  async stop(): Promise<void> {
    this.#release?.cancel();
    await this.#loop.stop();
  }

  step(): { active: readonly Replica[]; work: TurnWork } {
    const { replicas, transfers, clock, clockGuard, observer } = this.#options;
    if (this.#betweenTurns.length > 0) for (const run of this.#betweenTurns.splice(0)) run();
    const active = replicas.takeActive();
    const context: StepContext = {
      observer,
      stampMs: clockGuard.trustedNowMs(replicas.clusterSize),
      nowMs: clock.monotonicMs(),
      announceQuiet: this.#announceQuiet,
      stepLater: (replica, delayMs) => this.#activateLater(replica, delayMs),
    };
    const work = newTurnWork();
    for (const replica of active) {
      if (!replicas.has(replica)) continue;
      const hadSnapshot = replica.inbox.some((message) => message.type === 'MsgSnap');
      const appendsBefore = work.appends.length;
      stepReplica(replica, context);
      collect(replica, work);
      if (hadSnapshot && work.appends.slice(appendsBefore).every((append) => append.message.snapshot === undefined)) {
        transfers.discardUnwanted(replica.shard);
      }
    }
    return { active, work };
  }

  sendEarly(work: TurnWork): Promise<void> | undefined {
    for (const { replica, message } of work.early) this.#send(replica, message);
    const { outbox, peers } = this.#options;
    if (!outbox.hasMessages) return undefined;
    outbox.send(this.#stamp());
    return peers.flush();
  }

  persist(work: TurnWork): void {
    const { replicas } = this.#options;
    // A newer map may have destroyed a replica while the early messages were being flushed.
    const appends = work.appends.filter(({ replica }) => replicas.has(replica));
    if (appends.length === 0 && !this.disk.isProbeDue) return;
    for (const { replica, message } of appends) {
      const { term, vote, commit } = message;
      if (term > 0) this.#unsavedStates.set(replica, { term, vote, commit });
    }
    // If only commit indexes changed, defer writing them until the next batch (ADR 0026). An fsync still happens once
    // per tick, so that few entries have to be reapplied after a power failure.
    if (work.needsSync || this.#syncDue || this.disk.isProbeDue) this.#write(appends);
    // L-I2: Serving threads must learn of link changes before this replica acknowledges the entries.
    for (const { replica, message } of appends) replica.leases.appended(message.entries);
    for (const { replica, message } of appends) {
      replica.applyPace.appended(message.entries);
      // Reads may be waiting for an index that the snapshot covers.
      if (message.snapshot !== undefined)
        work.completions.push(() => replica.reads.serve(replica.machine.appliedIndex));
      for (const response of message.responses ?? []) {
        if (response.to === replica.key.replicaId) this.#stepAgain(replica, response);
        else work.durable.push({ replica, message: response });
      }
    }
  }

  sendDurable(work: TurnWork): void {
    for (const { replica, message } of work.durable) this.#send(replica, message);
    this.#options.outbox.send(this.#stamp());
  }

  flush(): Promise<void> | undefined {
    return this.#options.peers.flush();
  }

  apply(work: TurnWork): void {
    const { replicas, kv, observer, keptLog } = this.#options;
    const applies = work.applies.filter(({ replica }) => replicas.has(replica));
    if (applies.length === 0) return;
    const batch = kv.batch();
    for (const { replica, entries } of applies) work.completions.push(replica.apply(entries, batch));
    observer.time('apply', () => kv.write(batch, { sync: false }));
    // H-I12: Increment link versions after writing the rows, and before any client receives a response or a view.
    for (const { replica } of applies) replica.machine.written();
    for (const { replica, entries, responses } of applies) {
      replica.turnover.applied(entries, keptLog);
      for (const response of responses) this.#stepAgain(replica, response);
      for (const range of replica.machine.takeDroppedRanges()) kv.deleteRange('state', range);
      compactLog(
        replica,
        kv,
        replicas.sourceShards.includes(replica.shard) ? limitsDuringResharding(keptLog) : keptLog,
      );
    }
  }

  respond(work: TurnWork): void {
    const { outbox } = this.#options;
    for (const respond of work.completions) respond();
    outbox.send(this.#stamp());
    this.#releaseLater();
  }

  #write(appends: readonly AppendWork[]): void {
    const { replicas, transfers, kv, observer } = this.#options;
    const batch = kv.batch();
    const installed: (() => void)[] = [];
    for (const { replica, message } of appends) {
      if (message.snapshot !== undefined) installed.push(transfers.install(replica, message.snapshot, batch));
      replica.log.append(message.entries, batch);
    }
    for (const [replica, state] of this.#unsavedStates)
      if (replicas.has(replica)) replica.log.putHardState(state, batch);
    this.#unsavedStates.clear();
    if (this.#syncDue) this.#saveReleased(batch);
    this.disk.addProbe(batch);
    this.disk.measure(() => observer.time('fsync', () => kv.write(batch, { sync: true })));
    reportEntries(appends, observer);
    for (const after of installed) after();
  }

  #saveReleased(batch: WriteBatch): void {
    this.#syncDue = false;
    for (const replica of this.#options.replicas.byShard.values()) {
      const released = replica.leases.takeReleased();
      if (released !== undefined) replica.log.putReleased(released, batch);
    }
  }

  #stepAgain(replica: Replica, message: Message): void {
    replica.raw.step(message);
    if (replica.raw.hasReady()) this.#options.replicas.activate(replica);
  }

  #send(replica: Replica, message: Message): void {
    const { replicas, transfers, outbox } = this.#options;
    if (message.type === 'MsgSnap') return transfers.start(replica, message);
    const node = replicas.locations.nodeOf(replica.shard, message.to);
    if (node === undefined || !replica.acknowledgements.admit(message)) return;
    const grouped = { shard: replica.shard, message };
    if (message.type === 'MsgApp' && message.entries.length === 0) outbox.notice(node, grouped);
    else if (replica.spares.mayWait(message)) outbox.appendLater(node, grouped);
    else outbox.raft(node, grouped);
  }

  readonly #announceQuiet = ({ shard, replicaId, raw }: Replica): void => {
    const { replicas, outbox } = this.#options;
    for (const member of raw.members()) {
      const node = member === replicaId ? undefined : replicas.locations.nodeOf(shard, member);
      if (node !== undefined) outbox.quiet(node, shard);
    }
  };

  #activateLater(replica: Replica, delayMs: number): void {
    if (replica.isPaced) return;
    replica.isPaced = true;
    const { replicas, timers } = this.#options;
    timers.after(delayMs, () => {
      replica.isPaced = false;
      if (replicas.has(replica)) replicas.activate(replica);
    });
  }

  #releaseLater(): void {
    const { replicas, outbox, timers, clock } = this.#options;
    const atMs = outbox.dueAtMs;
    if (atMs === undefined || (this.#release !== undefined && this.#release.atMs <= atMs)) return;
    this.#release?.cancel();
    const cancel = timers.after(Math.max(0, atMs - clock.monotonicMs()), () => {
      this.#release = undefined;
      // A timer may fire slightly early.
      outbox.release(Math.max(atMs, clock.monotonicMs()));
      if (outbox.hasMessages) replicas.wake();
      else this.#releaseLater();
    });
    this.#release = { atMs, cancel };
  }

  #stamp(): { clockMs: number; mapEpoch: number } {
    const { clock, replicas } = this.#options;
    return { clockMs: clock.nowMs(), mapEpoch: replicas.mapEpoch };
  }
}

function reportEntries(appends: readonly AppendWork[], observer: EngineObserver): void {
  let entries = 0;
  let bytes = 0;
  for (const { message } of appends) {
    entries += message.entries.length;
    for (const entry of message.entries) bytes += entry.data.length;
  }
  if (entries > 0) observer.persisted(entries, bytes);
}
