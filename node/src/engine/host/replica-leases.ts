// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import { ChangeLog } from '../../core/lease/change-log.ts';
import { EarlierLeases } from '../../core/lease/earlier-leases.ts';
import { LeaseGrantor } from '../../core/lease/lease-grantor.ts';
import { LeaseHolder } from '../../core/lease/lease-holder.ts';
import type { LeaseRequest, LeaseMessage } from '../../core/lease/lease-message.ts';
import { earlyMs, leaseLengthMs, patienceMs } from '../../core/lease/lease-times.ts';
import type { Entry, LogIndex } from '../../core/raft/model/types.ts';
import type { RawNode } from '../../core/raft/raw-node.ts';
import type { Clock } from '../../ports/clock.ts';
import type { LeaseBoard } from '../contract/lease-board.ts';
import type { LinkVersions } from '../contract/link-versions.ts';
import type { Machine } from '../machines/machine.ts';
import { foundingEntry } from '../storage/founding.ts';
import type { GroupLog, KnownChanges } from '../storage/group-log.ts';
import { ReleaseQueue } from './release-queue.ts';
import type { WaitsForRelease } from './release-queue.ts';

/** Half of what 32 bits of milliseconds can tell apart, and more than links are followed without a majority. */
const longAgoMs = 2 ** 30;

/** What the leases of all replicas of a node share. */
export interface LeaseTools {
  readonly clock: Clock;
  readonly linkVersions: LinkVersions;
  readonly leaseBoard: LeaseBoard;
  /** False on a node that neither takes nor grants leases. It respects those of others all the same. */
  readonly hasLeases: boolean;
  /** The clock by which reads judge expiry, 0 while it is not trusted. */
  readonly readNowMs: () => number;
  readonly sendLease: (shard: ShardId, message: LeaseMessage) => void;
}

/** The replica that the leases belong to. */
export interface LeasedReplica {
  readonly shard: ShardId;
  readonly replicaId: ReplicaId;
  readonly raw: Pick<RawNode, 'basicStatus' | 'members' | 'ackedIndex' | 'quorumValue' | 'termAt' | 'isReconfiguring'>;
  readonly log: Pick<GroupLog, 'hardState'>;
  readonly machine: Machine;
  readonly healthy: boolean;
}

/**
 * Keeps the read leases of one replica: decides when a change is released, and when serving threads may answer from
 * memory (docs/spec/read-leases.md).
 */
export class ReplicaLeases {
  readonly #replica: LeasedReplica;
  readonly #tools: LeaseTools;
  readonly #changes = new ChangeLog();
  readonly #waiting = new ReleaseQueue();
  readonly #holder: LeaseHolder;
  /** Undefined unless this replica leads. */
  #grantor: LeaseGrantor | undefined;
  #ledTerm = 0;
  /** Until then leases of earlier leaders may last. */
  #quietUntilMs = 0;
  readonly #earlier: EarlierLeases;
  #waitingSinceMs = 0;
  /** What replicas that were behind have to acknowledge before they get a lease. */
  readonly #targets = new Map<ReplicaId, LogIndex>();
  /** No change up to this index waits for any lease. */
  #released: LogIndex;
  /** What was released at the last two ticks. Under load, a replica outside the quorum always lacks the newest entries. */
  #releasedAtTick = { last: 0, before: 0 };
  /** Up to this index it is not known which entries are changes. */
  #unknownUpTo: LogIndex = 0;
  /** Everything up to this index is applied here and known as released. */
  #settled: LogIndex = 0;
  /** What the disk has of `#released`. */
  #saved: LogIndex;
  #isLeaving = false;
  #shownEndMs = 0;
  /** Why the replica is closed; undefined while it is not. */
  #closedBecause: string | undefined;

  /** @param salt makes the numbers of asks differ from those before a restart. */
  constructor(replica: LeasedReplica, tools: LeaseTools, known: KnownChanges, salt: number) {
    this.#replica = replica;
    this.#tools = tools;
    this.#holder = new LeaseHolder(salt);
    this.#earlier = new EarlierLeases(replica.raw, tools.clock.monotonicMs());
    this.#released = known.released;
    this.#saved = known.released;
    this.#unknownUpTo = known.unknownUpTo;
    this.appended(known.entries);
  }

  /** True while rows here may show changes that are not released. */
  get isWaiting(): boolean {
    return this.#settled < this.#replica.machine.appliedIndex;
  }

  /** True while serving threads may answer from memory. */
  get isHeld(): boolean {
    return this.#holder.lease(this.#tools.clock.monotonicMs()) !== undefined;
  }

  /** The age of the rows here: writes that are younger may be missing (L-I7). */
  get ageMs(): number {
    const { clock } = this.#tools;
    const hadLease = this.#shownEndMs > 0;
    // The leader led at this time for certain, and everything of before is applied here.
    if (hadLease) return Math.max(0, clock.monotonicMs() - this.#shownEndMs + leaseLengthMs - earlyMs);
    // All that is left are the wall clocks of two nodes.
    return Math.max(0, clock.nowMs() - this.#replica.machine.status().timeMs);
  }

  /** Returns the last index that is known as released, if it has grown since the last call. */
  takeReleased(): LogIndex | undefined {
    if (this.#released === this.#saved || !this.#replica.machine.hasLeases) return undefined;
    this.#saved = this.#released;
    return this.#saved;
  }

  /** Notes which links new entries change. Called before their acknowledgement leaves (L-I2). */
  appended(entries: readonly Entry[]): void {
    const { linkVersions } = this.#tools;
    const first = entries[0];
    if (first === undefined) return;
    this.#forget(this.#changes.cutFrom(first.index));
    for (const { index, type, data } of entries) {
      const codes = type === 'normal' ? this.#replica.machine.changedLinks(data) : [];
      if (codes.length === 0) continue;
      const places = new Set(codes.map((code) => linkVersions.placeOf(this.#replica.shard, code)));
      for (const place of places) linkVersions.changing(place);
      this.#changes.add({ index, places });
    }
  }

  /** Returns whether the entry at an index changes the link with this code. */
  changes(index: LogIndex, code: string): boolean {
    return (
      !this.#changes.isEmpty && this.#changes.names(index, this.#tools.linkVersions.placeOf(this.#replica.shard, code))
    );
  }

  /** True while any link may have a change that is not settled. */
  get hasChanges(): boolean {
    return !this.#changes.isEmpty || this.#settled < this.#unknownUpTo;
  }

  /** Returns whether the link with this code may have one. */
  isChanging(code: string): boolean {
    const { linkVersions } = this.#tools;
    return (
      this.#settled < this.#unknownUpTo || linkVersions.isChanging(linkVersions.placeOf(this.#replica.shard, code))
    );
  }

  /** Calls back once everything up to `index` is released, at once if it is already. */
  whenReleased(index: LogIndex, waiting: WaitsForRelease): void {
    if (this.#closedBecause !== undefined) waiting.failed(this.#closedBecause);
    else if (index <= this.#settled) waiting.released();
    else this.#waiting.add(index, waiting);
  }

  /** Calls back once no row here can come from a change of which it is unknown whether it is released. */
  whenKnown(waiting: WaitsForRelease): void {
    this.whenReleased(Math.min(this.#unknownUpTo, this.#replica.machine.appliedIndex), waiting);
  }

  tick(nowMs: number): void {
    const { machine, raw, healthy } = this.#replica;
    this.#waiting.expire(nowMs);
    if (!healthy) return void this.end();
    this.advance();
    this.#releasedAtTick = { last: this.#released, before: this.#releasedAtTick.last };
    const { role, lead, lastIndex, hardState } = raw.basicStatus();
    if (!machine.hasLeases) return;
    if (this.#grantor !== undefined && role === 'leader') {
      if (!this.#takesLeases()) return;
      const endMs = this.#grantor.authorityEndMs(nowMs) - earlyMs;
      if (!raw.isReconfiguring) this.#holder.takeOwn(endMs, lastIndex);
    } else if (lead !== 0 && lead !== this.#replica.replicaId && machine.appliedIndex > 0) {
      if (this.#holder.isDue(hardState.term, nowMs)) this.#ask(lead, hardState.term, nowMs);
    }
    this.#show(nowMs);
  }

  receive(message: LeaseMessage): void {
    const nowMs = this.#tools.clock.monotonicMs();
    const { hardState, lead } = this.#replica.raw.basicStatus();
    switch (message.kind) {
      case 'ask':
        return this.#answer(message, nowMs);
      case 'return':
        if (message.term === hardState.term) this.#earlier.hasNone(message.from);
        return this.#grantor?.returned(message.from, message.ask);
      case 'released':
        this.#released = Math.max(this.#released, message.released);
        return this.advance();
      case 'grant':
        this.#released = Math.max(this.#released, message.released);
        if (this.#holder.granted(message) && lead === message.from && this.#takesLeases())
          this.#ask(lead, hardState.term, nowMs);
        return this.advance();
    }
  }

  /** Decides what is released and settled now, and calls back whoever waits for it. */
  advance(): void {
    const nowMs = this.#tools.clock.monotonicMs();
    const { machine, raw } = this.#replica;
    const { role, hardState } = raw.basicStatus();
    const applied = machine.appliedIndex;
    if (role !== 'leader') this.#grantor = undefined;
    else if (this.#grantor === undefined || this.#ledTerm !== hardState.term) this.#lead(hardState.term, nowMs);
    if (!machine.hasLeases) this.#released = Math.max(this.#released, applied);
    else if (this.#grantor !== undefined) this.#release(this.#grantor, applied, nowMs);
    this.#settled = this.#freeUpTo(applied, this.#released);
    this.#released = Math.max(this.#released, this.#settled);
    const settled = this.#changes.takeUpTo(this.#settled);
    this.#forget(settled);
    if (this.#grantor !== undefined && machine.hasLeases && settled.length > 0) this.#tell();
    this.#holder.settled(this.#settled, nowMs);
    if (settled.length > 0) this.#show(nowMs);
    this.#waiting.release(this.#settled);
  }

  /** The configuration of the group has changed. */
  reconfigured(): void {
    this.#earlier.reconfigured(this.#tools.clock.monotonicMs());
  }

  /** An installed snapshot has replaced all rows: nothing is known of the changes in it. */
  replaced(): void {
    this.end();
    this.#earlier.replaced(this.#tools.clock.monotonicMs());
    this.#forget(this.#changes.cutFrom(0));
    this.#unknownUpTo = this.#replica.machine.appliedIndex;
    this.advance();
  }

  /** Ends the lease of this replica at once. */
  end(): number {
    this.#tools.leaseBoard.withdraw(this.#replica.shard);
    return this.#holder.end();
  }

  /** Gives the lease back, and takes no other one. Where the leader is not known yet, the next ask tells it. */
  leave(): void {
    this.#isLeaving = true;
    const ask = this.end();
    const { lead, hardState } = this.#replica.raw.basicStatus();
    if (lead === 0 || lead === this.#replica.replicaId || !this.#isSaved(hardState.term)) return;
    this.#send(lead, { kind: 'return', ask, term: hardState.term });
  }

  /** The replica is destroyed or its node stops. */
  close(message: string): void {
    this.leave();
    this.#closedBecause = message;
    this.#forget(this.#changes.cutFrom(0));
    this.#waiting.failAll(message);
  }

  #takesLeases(): boolean {
    return this.#tools.hasLeases && !this.#isLeaving && this.#replica.machine.hasLeases;
  }

  /** This replica leads: replicas may still have leases of earlier leaders, of which it knows nothing. */
  #lead(term: number, nowMs: number): void {
    const { raw, replicaId } = this.#replica;
    this.#ledTerm = term;
    this.#targets.clear();
    this.#earlier.lead();
    this.#grantor = new LeaseGrantor(replicaId, raw);
    // Without an entry of another leader there was none that could release, and so none whose leases could count.
    const isFirst = raw.termAt(foundingEntry.index + 1) === term;
    this.#quietUntilMs = isFirst ? nowMs : nowMs + leaseLengthMs;
    this.#waitingSinceMs = nowMs;
  }

  #release(grantor: LeaseGrantor, applied: LogIndex, nowMs: number): void {
    const before = this.#released;
    const acked = Math.max(before, grantor.ackedByHolders(nowMs));
    const free = Math.max(before, Math.min(acked, this.#ackedDespiteEarlier(applied, nowMs)));
    this.#released = Math.max(before, this.#freeUpTo(applied, free));
    if (this.#released > before || this.#released === applied) this.#waitingSinceMs = nowMs;
  }

  /** Returns up to which index no change waits for a lease of an earlier leader. */
  #ackedDespiteEarlier(applied: LogIndex, nowMs: number): LogIndex {
    if (nowMs >= this.#quietUntilMs) return Number.POSITIVE_INFINITY;
    // A leader that has applied an entry of its own term knows all members that earlier leaders have added.
    return this.#replica.raw.termAt(applied) === this.#ledTerm ? this.#earlier.ackedByAll(nowMs) : 0;
  }

  /** Returns how far nothing waits, when the changes up to `released` need not. */
  #freeUpTo(applied: LogIndex, released: LogIndex): LogIndex {
    if (released < this.#unknownUpTo) return Math.min(applied, released);
    return Math.min(applied, (this.#changes.firstAfter(released) ?? Number.POSITIVE_INFINITY) - 1);
  }

  #answer(ask: LeaseRequest, nowMs: number): void {
    const { raw } = this.#replica;
    this.advance();
    const { lastIndex, hardState } = raw.basicStatus();
    const grantor = this.#grantor;
    if (grantor === undefined || ask.term !== hardState.term) return;
    grantor.asked(ask);
    if (ask.ask === 0) this.#earlier.hasNone(ask.from);
    const mayGrant = ask.ask !== 0 && this.#takesLeases() && this.#isUpToDate(ask.from, nowMs);
    const durationMs = mayGrant ? grantor.grant(ask, nowMs) : 0;
    const round = grantor.newRound(nowMs);
    const released = this.#released;
    this.#send(ask.from, { kind: 'grant', ask: ask.ask, round, durationMs, lastIndex, released, term: ask.term });
  }

  /**
   * Returns whether a replica may have a lease. One that is behind could not use it, and every change would wait for it. So it
   * gets none until it has caught up with where the leader was when that was noticed.
   */
  #isUpToDate(replica: ReplicaId, nowMs: number): boolean {
    const { raw } = this.#replica;
    const acked = raw.ackedIndex(replica);
    // After a replica has left the group, its last lease is over before a new leader stops to reckon with it.
    if (acked === undefined || raw.isReconfiguring) return false;
    const target = this.#targets.get(replica);
    if (target !== undefined && acked < target) return false;
    this.#targets.delete(replica);
    const change = this.#changes.firstAfter(this.#released);
    const keepsWaiting = change !== undefined && acked < change && nowMs - this.#waitingSinceMs >= patienceMs;
    if (acked >= this.#releasedAtTick.before && !keepsWaiting) return true;
    this.#targets.set(replica, keepsWaiting ? raw.basicStatus().lastIndex : this.#released);
    return false;
  }

  /** A replica that takes no lease asks as well: it confirms that the leader leads, and hears what is released. */
  #ask(lead: ReplicaId, term: number, nowMs: number): void {
    // Without a lease it says so only when an earlier leader can give it none any more, even after a restart.
    if (!this.#takesLeases() && !this.#isSaved(term)) return;
    const { ask, round } = this.#holder.ask(term, nowMs);
    this.#send(lead, { kind: 'ask', term, round, ask: this.#takesLeases() ? ask : 0 });
  }

  /** Returns whether this replica remembers the term after a restart. */
  #isSaved(term: number): boolean {
    return this.#replica.log.hardState?.term === term;
  }

  /** Tells the other replicas what is released, so that they may show it. */
  #tell(): void {
    const term = this.#ledTerm;
    for (const to of this.#replica.raw.members())
      if (to !== this.#replica.replicaId) this.#send(to, { kind: 'released', term, released: this.#released });
  }

  #send(to: ReplicaId, message: WithoutReplicas<LeaseMessage>): void {
    const { shard, replicaId } = this.#replica;
    this.#tools.sendLease(shard, { ...message, from: replicaId, to });
  }

  /** Shows the serving threads the lease that counts now. */
  #show(nowMs: number): void {
    const lease = this.#holder.lease(nowMs);
    if (lease === undefined) {
      // The serving threads compare 32 bits of the clock, in which a lease of long ago would look like a new one.
      if (nowMs - this.#shownEndMs > longAgoMs) this.#tools.leaseBoard.withdraw(this.#replica.shard);
      return;
    }
    this.#shownEndMs = lease.endMs;
    const { shard, machine } = this.#replica;
    const timeMs = Math.max(machine.status().timeMs, this.#tools.readNowMs());
    this.#tools.leaseBoard.show(shard, { ...lease, slot: machine.slot, timeMs, shownMs: nowMs });
  }

  #forget(changes: readonly { readonly places: Iterable<number> }[]): void {
    for (const { places } of changes) for (const place of places) this.#tools.linkVersions.changed(place);
  }
}

type WithoutReplicas<Message> = Message extends unknown ? Omit<Message, 'from' | 'to'> : never;
