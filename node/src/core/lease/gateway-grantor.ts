// SPDX-License-Identifier: Apache-2.0
// A node without a replica receives no log entries, so the leader reports changed links to it instead. The gateway keeps
// one poll waiting. The leader responds when a link starts to change or a renewal is due, and the next poll acknowledges
// that response. A change is released only after that, or after the lease has expired (L-I11).
import type { LogIndex } from '../raft/model/types.ts';
import type { ChangeLog } from './change-log.ts';
import type { GatewayGrant, GatewayPoll, GatewayRequest } from './gateway-message.ts';
import { gatewayRenewIntervalMs, leaseLengthMs, slowReplicaMs } from './lease-times.ts';

/** The state of a leader that may grant leases. */
export interface Authority extends Pick<GatewayGrant, 'term' | 'timeMs' | 'settled'> {
  /** See `LeaseGrantor.authorityEndMs`. */
  readonly endMs: number;
}

/** Called with undefined to deny or revoke a lease. */
export type RespondToGateway = (grant: GatewayGrant | undefined) => void;

interface WaitingPoll extends GatewayPoll {
  readonly receivedMs: number;
  readonly respond: RespondToGateway;
}

interface Holder {
  readonly term: number;
  readonly untilMs: number;
  readonly grantedMs: number;
  /** Whether the last grant reported unsettled changes. */
  readonly hasChanging: boolean;
  acked: LogIndex;
  waiting: WaitingPoll | undefined;
}

/** The leader's side of gateway leases. It outlives a term, because a former leader must revoke its leases. */
export class GatewayGrantor {
  readonly #changes: ChangeLog;
  readonly #authority: (nowMs: number) => Authority | undefined;
  readonly #holders = new Map<number, Holder>();
  /** Leases that this replica granted before a restart may be active until this time. */
  readonly #unknownUntilMs: number;

  constructor(changes: ChangeLog, authority: (nowMs: number) => Authority | undefined, nowMs: number) {
    this.#changes = changes;
    this.#authority = authority;
    this.#unknownUntilMs = nowMs + leaseLengthMs;
  }

  receive(request: GatewayRequest, respond: RespondToGateway, nowMs: number): void {
    const holder = this.#holders.get(request.id);
    if (request.kind === 'return') {
      this.#drop(request.id);
      return respond(undefined);
    }
    const poll = { ...request, respond, receivedMs: nowMs };
    if (holder === undefined && poll.term === 0) return this.#respond(poll, this.#authority(nowMs), nowMs);
    if (holder?.term !== poll.term || holder.waiting !== undefined) return respond(undefined);
    holder.acked = Math.max(holder.acked, poll.acked);
    // A slow gateway would delay every change.
    if (holder.hasChanging && nowMs - holder.grantedMs >= slowReplicaMs) return respond(undefined);
    holder.waiting = poll;
  }

  /** Reports new changes, or revokes all leases if this replica may no longer grant them. */
  notify(nowMs: number): void {
    this.#respondIf(nowMs, ({ acked }) => acked < this.#changes.lastIndex);
  }

  /** Expires and renews leases. Settled changes are reported only here, because no write waits for that. */
  tick(nowMs: number): void {
    for (const [id, { untilMs }] of this.#holders) if (nowMs >= untilMs) this.#drop(id);
    this.#respondIf(nowMs, ({ hasChanging, grantedMs }) => hasChanging || nowMs - grantedMs >= gatewayRenewIntervalMs);
  }

  /** The highest index that every holder has acknowledged in this term; Infinity if there are no holders. */
  ackedByHolders(term: number): LogIndex {
    let index = Number.POSITIVE_INFINITY;
    for (const holder of this.#holders.values()) index = Math.min(index, holder.term === term ? holder.acked : 0);
    return index;
  }

  mayHaveHolders(nowMs: number): boolean {
    return this.#holders.size > 0 || nowMs < this.#unknownUntilMs;
  }

  #respondIf(nowMs: number, isDue: (holder: Holder) => boolean): void {
    if (this.#holders.size === 0) return;
    const authority = this.#authority(nowMs);
    for (const holder of this.#holders.values()) {
      const { waiting } = holder;
      const isRevoked = authority?.term !== holder.term;
      if (waiting === undefined || !(isRevoked || isDue(holder))) continue;
      holder.waiting = undefined;
      this.#respond(waiting, isRevoked ? undefined : authority, nowMs);
    }
  }

  #respond(poll: WaitingPoll, authority: Authority | undefined, nowMs: number): void {
    if (authority === undefined || authority.endMs <= nowMs) return poll.respond(undefined);
    const { term, timeMs, settled } = authority;
    const durationMs = Math.floor(Math.min(authority.endMs - poll.receivedMs, leaseLengthMs));
    const through = Math.max(settled, this.#changes.lastIndex);
    const changing = this.#changes.unsettledBuckets();
    const previous = this.#holders.get(poll.id);
    this.#holders.set(poll.id, {
      term,
      untilMs: Math.max(poll.receivedMs + durationMs, previous?.untilMs ?? 0),
      grantedMs: nowMs,
      hasChanging: changing.length > 0,
      // A new holder cannot use its lease without having received this grant.
      acked: previous?.acked ?? through,
      waiting: undefined,
    });
    const changed = this.#changes.settledBucketsAfter(poll.settled);
    poll.respond({ kind: 'grant', term, durationMs, timeMs, settled, changed, through, changing });
  }

  #drop(id: number): void {
    this.#holders.get(id)?.waiting?.respond(undefined);
    this.#holders.delete(id);
  }
}
