// SPDX-License-Identifier: Apache-2.0
// A read lease lets any replica serve linearizable redirects without a network round trip. Replicas keep renewing short
// leases from the leader. In return, a change to an existing link stays hidden from all clients until it is *released*:
// committed, and acknowledged by every replica with an unexpired lease. Before acknowledging, a replica stops serving
// that link from memory. It resumes once the change is *settled*: applied locally and known to be released. A failed
// replica therefore delays changes by at most one lease. See docs/spec/read-leases.md.
import type { ReplicaId } from '@shortlink/common/ids.ts';
import { ChangeLog } from '../../core/lease/change-log.ts';
import { EarlierLeases } from '../../core/lease/earlier-leases.ts';
import { GatewayGrantor } from '../../core/lease/gateway-grantor.ts';
import type { Authority, RespondToGateway } from '../../core/lease/gateway-grantor.ts';
import type { GatewayRequest } from '../../core/lease/gateway-message.ts';
import { LeaseEligibility } from '../../core/lease/lease-eligibility.ts';
import { LeaseGrantor } from '../../core/lease/lease-grantor.ts';
import { LeaseHolder } from '../../core/lease/lease-holder.ts';
import type { LeaseRequest, LeaseMessage } from '../../core/lease/lease-message.ts';
import { driftMarginMs, leaseLengthMs, maxRoundTripMs, remoteRenewIntervalMs } from '../../core/lease/lease-times.ts';
import type { Entry, LogIndex } from '../../core/raft/model/types.ts';
import { bootstrapEntry } from '../storage/bootstrap-log.ts';
import type { KnownChanges } from '../storage/group-log.ts';
import type { LeaseDeps, LeasedReplica } from './lease-deps.ts';
import { LeasePublisher } from './lease-publisher.ts';
import { ReleaseQueue } from './release-queue.ts';
import type { ReleaseWaiter } from './release-queue.ts';

/** Runs the lease protocol for one replica, as a holder and, while it leads, as the grantor. */
export class ReplicaLeases {
  readonly #replica: LeasedReplica;
  readonly #deps: LeaseDeps;
  readonly #changes = new ChangeLog();
  readonly #waiting = new ReleaseQueue();
  readonly #holder: LeaseHolder;
  /** Undefined unless this replica leads. */
  #grantor: LeaseGrantor | undefined;
  #ledTerm = 0;
  /** Leases granted by earlier leaders may be active until this time. */
  #quietUntilMs = 0;
  readonly #earlier: EarlierLeases;
  #waitingSinceMs = 0;
  readonly #eligibility = new LeaseEligibility();
  /** True while the leader is in another region. */
  #isRemote = false;
  /** All entries up to this index are released. */
  #released: LogIndex;
  /** For the entries up to this index, the replica does not know which links they change. */
  #unknownUpTo: LogIndex = 0;
  /** All entries up to this index are applied locally and known to be released. */
  #settled: LogIndex = 0;
  /** The persisted value of `#released`. */
  #saved: LogIndex;
  #isLeaving = false;
  /** Entries up to this index may close the shard, so the replica takes no lease until it has applied them. */
  #closingUpTo: LogIndex = 0;
  readonly #publisher: LeasePublisher;
  readonly #gateways: GatewayGrantor;
  /** The last term whose leader was notified that this replica has no gateways. */
  #gatewayFreeTerm = 0;
  /** The reason why the replica was closed, or undefined while it is open. */
  #closedBecause: string | undefined;

  /** @param salt keeps request numbers distinct across restarts. */
  constructor(replica: LeasedReplica, deps: LeaseDeps, known: KnownChanges, salt: number) {
    this.#replica = replica;
    this.#deps = deps;
    this.#holder = new LeaseHolder(salt);
    this.#earlier = new EarlierLeases(replica.raw, deps.clock.monotonicMs());
    this.#released = known.released;
    this.#saved = known.released;
    this.#unknownUpTo = known.unknownUpTo;
    this.#changes.forgetUpTo(Math.max(known.released, known.unknownUpTo));
    this.#publisher = new LeasePublisher(replica, deps);
    this.#gateways = new GatewayGrantor(this.#changes, (nowMs) => this.#authority(nowMs), deps.clock.monotonicMs());
    this.appended(known.entries);
  }

  /** True while local rows may contain unsettled changes. */
  get isWaiting(): boolean {
    return this.#settled < this.#replica.machine.appliedIndex;
  }

  /** True while serving threads may use their caches. */
  get isHeld(): boolean {
    return this.leaseNumber !== undefined;
  }

  get hasPendingGrant(): boolean {
    return this.#holder.hasPendingGrant;
  }

  /** Identifies the active lease. The number changes after every period without a lease. */
  get leaseNumber(): number | undefined {
    return this.#holder.lease(this.#deps.clock.monotonicMs())?.number;
  }

  /** An upper bound on the staleness of local rows: only writes younger than this may be missing (L-I7). */
  get ageMs(): number {
    return this.#publisher.ageMs;
  }

  /** Returns the released index if it has advanced since the last call. */
  takeReleased(): LogIndex | undefined {
    if (this.#released === this.#saved || !this.#replica.machine.hasLeases) return undefined;
    this.#saved = this.#released;
    return this.#saved;
  }

  /** Records the links that new entries change. Must run before the entries are acknowledged (L-I2). */
  appended(entries: readonly Entry[]): void {
    const { linkVersions } = this.#deps;
    const first = entries[0];
    if (first === undefined) return;
    this.#forget(this.#changes.truncateFrom(first.index));
    this.#closingUpTo = Math.min(this.#closingUpTo, first.index - 1);
    for (const { index, data } of entries.filter(({ type }) => type === 'normal')) {
      const codes = this.#replica.machine.changedLinks(data);
      // SP-I3: Give up the lease when the shard closes, because writes to the target shards ignore this lease.
      if (this.#replica.machine.closes(data)) {
        this.#closingUpTo = index;
        this.end();
      } else if (codes.length === 0) continue;
      const buckets = new Set(codes.map((code) => linkVersions.bucketOf(this.#replica.shard, code)));
      for (const bucket of buckets) linkVersions.changing(bucket);
      this.#changes.add({ index, buckets });
    }
    if (!this.#changes.isEmpty) this.#gateways.notify(this.#deps.clock.monotonicMs());
  }

  /** Returns whether the entry at an index changes the link with this code. */
  changes(index: LogIndex, code: string): boolean {
    return (
      !this.#changes.isEmpty &&
      this.#changes.affectsLink(index, this.#deps.linkVersions.bucketOf(this.#replica.shard, code))
    );
  }

  /** True while any link may have a change that is not settled. */
  get hasChanges(): boolean {
    return !this.#changes.isEmpty || this.#settled < this.#unknownUpTo;
  }

  /** Returns whether this link may have an unsettled change. */
  isChanging(code: string): boolean {
    const { linkVersions } = this.#deps;
    return (
      this.#closedBecause !== undefined ||
      this.#settled < this.#unknownUpTo ||
      linkVersions.isChanging(linkVersions.bucketOf(this.#replica.shard, code))
    );
  }

  /** Calls back once everything up to `index` is released, or immediately if it already is. */
  whenReleased(index: LogIndex, waiting: ReleaseWaiter): void {
    if (this.#closedBecause !== undefined) waiting.failed(this.#closedBecause);
    else if (index <= this.#settled) waiting.released();
    else this.#waiting.add(index, waiting);
  }

  /** Calls back once every applied entry up to `#unknownUpTo` has been released. */
  whenKnown(waiting: ReleaseWaiter): void {
    this.whenReleased(Math.min(this.#unknownUpTo, this.#replica.machine.appliedIndex), waiting);
  }

  tick(nowMs: number): void {
    const { machine, raw, healthy } = this.#replica;
    this.#waiting.expire(nowMs);
    this.#gateways.tick(nowMs);
    if (!healthy) return void this.end();
    this.advance();
    this.#eligibility.tick(this.#released, nowMs);
    const { role, lead, lastIndex, hardState } = raw.basicStatus();
    if (!machine.hasLeases) return;
    this.#isRemote = lead !== 0 && this.#deps.areCrossRegion(this.#replica.shard, this.#replica.replicaId, lead);
    if (this.#grantor !== undefined && role === 'leader') {
      if (!this.#takesLeases()) return;
      const endMs = this.#grantor.authorityEndMs(nowMs) - driftMarginMs;
      if (!raw.isReconfiguring) this.#holder.grantToSelf(endMs, lastIndex);
    } else if (lead !== 0 && lead !== this.#replica.replicaId && machine.appliedIndex > 0) {
      const intervalMs = this.#isRemote ? remoteRenewIntervalMs : undefined;
      if (this.#holder.isDue(hardState.term, nowMs, intervalMs)) this.#requestLease(lead, hardState.term, nowMs);
    }
    this.#publisher.publish(this.#holder.lease(nowMs), nowMs);
  }

  receive(message: LeaseMessage): void {
    const nowMs = this.#deps.clock.monotonicMs();
    const { hardState, lead } = this.#replica.raw.basicStatus();
    switch (message.kind) {
      case 'ask':
        return this.#handleRequest(message, nowMs);
      case 'return':
        if (message.term === hardState.term) this.#earlier.markLeaseFree(message.from);
        if (message.term === hardState.term && message.hasGateways !== true)
          this.#earlier.markGatewayFree(message.from);
        return this.#grantor?.returned(message.from, message.ask);
      case 'released':
        this.#released = Math.max(this.#released, message.released);
        return this.advance();
      case 'grant':
        this.#released = Math.max(this.#released, message.released);
        if (this.#holder.granted(message) && lead === message.from && this.#takesLeases())
          this.#requestLease(lead, hardState.term, nowMs);
        return this.advance();
    }
  }

  receiveFromGateway(request: GatewayRequest, respond: RespondToGateway): void {
    this.#gateways.receive(request, respond, this.#deps.clock.monotonicMs());
    this.advance();
  }

  /** Advances the released and settled indexes, and notifies waiters. */
  advance(): void {
    const nowMs = this.#deps.clock.monotonicMs();
    const { machine, raw } = this.#replica;
    const { role, hardState, lead } = raw.basicStatus();
    const applied = machine.appliedIndex;
    if (role !== 'leader') this.#grantor = undefined;
    else if (this.#grantor === undefined || this.#ledTerm !== hardState.term) this.#lead(hardState.term, nowMs);
    if (!machine.hasLeases) this.#released = Math.max(this.#released, applied);
    else if (this.#grantor !== undefined) this.#release(this.#grantor, applied, nowMs);
    this.#settled = this.#freeUpTo(applied, this.#released);
    this.#released = Math.max(this.#released, this.#settled);
    const settled = this.#changes.takeUpTo(this.#settled);
    this.#forget(settled);
    if (this.#grantor !== undefined && machine.hasLeases && settled.length > 0) this.#announceReleased();
    const isExtended = this.#holder.settled(this.#settled, nowMs);
    if (settled.length > 0 || (isExtended && this.#isRemote)) this.#publisher.publish(this.#holder.lease(nowMs), nowMs);
    this.#gateways.notify(nowMs);
    // L-I13: A new leader is waiting for this report, so do not delay it until the next renewal.
    const isReportDue = this.#gatewayFreeTerm !== hardState.term && role === 'follower' && lead !== 0;
    if (isReportDue && machine.hasLeases && this.#replica.healthy && !this.#gateways.mayHaveHolders(nowMs))
      this.#requestLease(lead, hardState.term, nowMs);
    this.#waiting.release(this.#settled);
  }

  /** Call when the group's configuration changes. */
  reconfigured(): void {
    this.#earlier.reconfigured(this.#deps.clock.monotonicMs());
  }

  /** Call after installing a snapshot, which does not show which links have changed. */
  replaced(): void {
    this.end();
    this.#earlier.replaced(this.#deps.clock.monotonicMs());
    this.#abandonChanges();
    this.#unknownUpTo = this.#replica.machine.appliedIndex;
    this.#changes.forgetUpTo(this.#unknownUpTo);
    this.advance();
  }

  /** Gives up this replica's lease immediately. */
  end(): number {
    this.#deps.leaseBoard.withdraw(this.#replica.shard);
    return this.#holder.end();
  }

  /**
   * Gives the lease back to the leader and stops acquiring new leases. If the leader is unknown now, the next `ask`
   * message tells the leader that this replica holds no lease.
   */
  leave(): void {
    this.#isLeaving = true;
    const ask = this.end();
    const { lead, hardState } = this.#replica.raw.basicStatus();
    if (lead === 0 || lead === this.#replica.replicaId || !this.#isSaved(hardState.term)) return;
    const hasGateways = this.#gateways.mayHaveHolders(this.#deps.clock.monotonicMs());
    this.#send(lead, { kind: 'return', ask, term: hardState.term, hasGateways });
  }

  /** Call when the replica is destroyed or the node shuts down. */
  close(message: string): void {
    this.leave();
    this.#closedBecause = message;
    this.#abandonChanges();
    this.#waiting.failAll(message);
  }

  #takesLeases(): boolean {
    const { hasLeases, isOpen, appliedIndex } = this.#replica.machine;
    return this.#deps.hasLeases && !this.#isLeaving && hasLeases && isOpen && appliedIndex >= this.#closingUpTo;
  }

  #authority(nowMs: number): Authority | undefined {
    const { raw, machine, healthy } = this.#replica;
    const term = this.#ledTerm;
    if (this.#grantor === undefined || raw.basicStatus().hardState.term !== term || !healthy) return undefined;
    if (!this.#takesLeases() || raw.isReconfiguring || this.#settled < this.#unknownUpTo) return undefined;
    const endMs = this.#grantor.authorityEndMs(nowMs);
    return { term, endMs, settled: this.#settled, timeMs: machine.status().timeMs };
  }

  /** Becomes the grantor. Replicas may still hold leases from earlier leaders, unknown to this leader. */
  #lead(term: number, nowMs: number): void {
    const { raw, replicaId } = this.#replica;
    this.#ledTerm = term;
    this.#eligibility.reset();
    this.#earlier.becomeLeader();
    this.#earlier.markGatewayFree(replicaId);
    this.#grantor = new LeaseGrantor(replicaId, raw);
    // If no earlier leader wrote an entry, nothing was released, so no earlier lease can be active.
    const isFirst = raw.termAt(bootstrapEntry.index + 1) === term;
    this.#quietUntilMs = isFirst ? nowMs : nowMs + leaseLengthMs;
    this.#waitingSinceMs = nowMs;
  }

  #release(grantor: LeaseGrantor, applied: LogIndex, nowMs: number): void {
    const before = this.#released;
    const acked = Math.max(before, grantor.ackedByHolders(nowMs));
    const ackedByGateways = this.#gateways.ackedByHolders(this.#ledTerm);
    const free = Math.max(before, Math.min(acked, ackedByGateways, this.#ackedDespiteEarlier(applied, nowMs)));
    this.#released = Math.max(before, this.#freeUpTo(applied, free));
    if (this.#released > before || this.#released === applied) this.#waitingSinceMs = nowMs;
  }

  /** Returns the highest index that can be released despite any leases granted by earlier leaders. */
  #ackedDespiteEarlier(applied: LogIndex, nowMs: number): LogIndex {
    if (nowMs >= this.#quietUntilMs) return Number.POSITIVE_INFINITY;
    // A leader that has applied an entry of its own term knows all members that earlier leaders have added.
    return this.#replica.raw.termAt(applied) === this.#ledTerm ? this.#earlier.ackedByAll(nowMs) : 0;
  }

  /** Advances `released` past the subsequent entries that need not wait for any lease. */
  #freeUpTo(applied: LogIndex, released: LogIndex): LogIndex {
    if (released < this.#unknownUpTo) return Math.min(applied, released);
    return Math.min(applied, (this.#changes.firstAfter(released) ?? Number.POSITIVE_INFINITY) - 1);
  }

  #handleRequest(ask: LeaseRequest, nowMs: number): void {
    const { raw } = this.#replica;
    this.advance();
    const { lastIndex, hardState } = raw.basicStatus();
    const grantor = this.#grantor;
    if (grantor === undefined || ask.term !== hardState.term) return;
    grantor.recordRequest(ask);
    if (ask.ask === 0) this.#earlier.markLeaseFree(ask.from);
    if (ask.hasGateways !== true) this.#earlier.markGatewayFree(ask.from);
    if (nowMs < this.#quietUntilMs) this.advance();
    const mayGrant = ask.ask !== 0 && this.#takesLeases() && this.#isUpToDate(ask.from, nowMs);
    const durationMs = mayGrant ? grantor.grant(ask, nowMs) : 0;
    const round = grantor.newRound(nowMs);
    const released = this.#released;
    this.#send(ask.from, { kind: 'grant', ask: ask.ask, round, durationMs, lastIndex, released, term: ask.term });
  }

  #isUpToDate(id: ReplicaId, nowMs: number): boolean {
    const { raw, shard, replicaId } = this.#replica;
    const acked = raw.ackedIndex(id);
    // Grant no lease to a non-member or during a configuration change. This ensures that a removed replica's last lease
    // expires before a new leader stops waiting for earlier leaders' leases.
    if (acked === undefined || raw.isReconfiguring) return false;
    const change = this.#changes.firstAfter(this.#released);
    const delayMs = change !== undefined && acked < change ? nowMs - this.#waitingSinceMs : undefined;
    const roundTripMs = this.#deps.areCrossRegion(shard, replicaId, id) ? maxRoundTripMs : 0;
    const leader = { released: this.#released, lastIndex: raw.basicStatus().lastIndex };
    return this.#eligibility.admits({ id, acked, delayMs, roundTripMs }, leader);
  }

  /**
   * Sends a lease request. Replicas that take no lease also send requests, to confirm the leadership and to learn the
   * released index.
   */
  #requestLease(lead: ReplicaId, term: number, nowMs: number): void {
    // Persist the term before reporting that this replica holds no lease. Otherwise, this replica could accept a lease
    // from an earlier leader after a restart.
    if (!this.#takesLeases() && !this.#isSaved(term)) return;
    const { ask, round } = this.#holder.ask(term, nowMs);
    const hasGateways = this.#gateways.mayHaveHolders(nowMs);
    if (!hasGateways) this.#gatewayFreeTerm = term;
    this.#send(lead, { kind: 'ask', term, round, ask: this.#takesLeases() ? ask : 0, hasGateways });
  }

  /** Returns whether the term has been persisted. */
  #isSaved(term: number): boolean {
    return this.#replica.log.hardState?.term === term;
  }

  /** Sends the released index to the other replicas, so that they can expose those changes. */
  #announceReleased(): void {
    const term = this.#ledTerm;
    for (const to of this.#replica.raw.members())
      if (to !== this.#replica.replicaId) this.#send(to, { kind: 'released', term, released: this.#released });
  }

  #send(to: ReplicaId, message: WithoutReplicas<LeaseMessage>): void {
    const { shard, replicaId } = this.#replica;
    this.#deps.sendLease(shard, { ...message, from: replicaId, to });
  }

  /** L-I3: Reads in progress may have seen these changes, and can no longer wait for their release. */
  #abandonChanges(): void {
    if (this.hasChanges) this.#deps.linkVersions.advanceEpoch();
    this.#forget(this.#changes.truncateFrom(0));
  }

  #forget(changes: readonly { readonly buckets: Iterable<number> }[]): void {
    for (const { buckets } of changes) for (const bucket of buckets) this.#deps.linkVersions.changed(bucket);
  }
}

type WithoutReplicas<Message> = Message extends unknown ? Omit<Message, 'from' | 'to'> : never;
