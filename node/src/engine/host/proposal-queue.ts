// SPDX-License-Identifier: Apache-2.0
import type { Entry } from '../../core/raft/model/types.ts';
import type { EntryResults, Machine } from '../machines/machine.ts';
import { errorPayload } from '../wire/respond.ts';
import type { WriteRequest } from '../wire/respond.ts';
import type { ReplicaLeases } from './replica-leases.ts';

interface Proposed {
  readonly request: WriteRequest;
  readonly from: number;
  readonly count: number;
  readonly affectsLinks: boolean;
}

interface PendingEntry {
  readonly term: number;
  readonly proposed: readonly Proposed[];
}

/** The subset of `ReplicaLeases` that decides when a change may be revealed to clients. */
export type Releases = Pick<ReplicaLeases, 'changes' | 'hasChanges' | 'isChanging' | 'whenReleased'>;

/** Limits on the number and size of queued requests. Further requests are immediately rejected as `overloaded`. */
const maxWaitingRequests = 20_000;
const defaultMaxWaitingBytes = 32 * 1024 * 1024;
/** Low-priority requests are rejected at this fraction of the limits. */
const lowPriorityShare = 1 / 8;
/** The requests of one turn are batched into log entries of about this size. */
const entryTargetBytes = 512 * 1024;

/**
 * Tracks a shard's writes from arrival to response. A write is *waiting* until a turn proposes it, and then *pending*
 * until its log entry is applied. New writes are rejected as overloaded when too many are waiting.
 */
export class ProposalQueue {
  #waiting: WriteRequest[] = [];
  #waitingBytes = 0;
  readonly #pendingByIndex = new Map<number, PendingEntry>();
  readonly #maxWaitingBytes: number;

  constructor(maxWaitingBytes: number = defaultMaxWaitingBytes) {
    this.#maxWaitingBytes = maxWaitingBytes;
  }

  add(request: WriteRequest, isLowPriority?: (payload: Uint8Array) => boolean): void {
    const load = Math.max(this.#waiting.length / maxWaitingRequests, this.#waitingBytes / this.#maxWaitingBytes);
    if (load >= 1 || (load >= lowPriorityShare && isLowPriority?.(request.payload) === true)) {
      request.respond('overloaded', errorPayload('too many writes are queued for this shard; retry with backoff'));
      return;
    }
    this.#waiting.push(request);
    this.#waitingBytes += request.payload.length;
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  get pendingCount(): number {
    return this.#pendingByIndex.size;
  }

  /**
   * Dequeues the requests for the next entry. It stops at the target size, or after the first heavy request (see
   * `CommandSpec.isHeavy`).
   */
  takeBundle(machine: Pick<Machine, 'isHeavyRequest'>): readonly WriteRequest[] {
    let bytes = 0;
    let count = 0;
    for (const request of this.#waiting) {
      if (count > 0 && bytes + request.payload.length > entryTargetBytes) break;
      bytes += request.payload.length;
      count++;
      if (machine.isHeavyRequest(request.payload)) break;
    }
    this.#waitingBytes -= bytes;
    return this.#waiting.splice(0, count);
  }

  /** Records the index and term of the entry that contains the requests. */
  appended(index: number, term: number, proposed: readonly Proposed[]): void {
    // An entry may already be pending at this index, if this replica was the leader before and its log was truncated in
    // between. The outcome of that old entry is unknown, because another replica may still have it and commit it later.
    const replaced = this.#pendingByIndex.get(index)?.proposed ?? [];
    for (const { request } of replaced)
      request.respond('timeout', errorPayload('the leader changed; the outcome is unknown'));
    this.#pendingByIndex.set(index, { term, proposed });
  }

  /**
   * Completes the requests that were proposed at the index of an applied entry. If the applied entry has a different
   * term, it has overwritten the entry that contained the requests, so the requests were not committed.
   */
  settle(entry: Entry, results: EntryResults, machine: Machine, leases: Releases): void {
    const pending = this.#pendingByIndex.get(entry.index);
    if (pending === undefined) return;
    this.#pendingByIndex.delete(entry.index);
    const isChanged = (code: string): boolean => leases.changes(entry.index, code);
    const isChanging = (code: string): boolean => leases.isChanging(code);
    for (const { request, from, count, affectsLinks } of pending.proposed) {
      if (pending.term !== entry.term) {
        request.respond('unavailable', errorPayload('the leader changed before the write was committed'));
        continue;
      }
      const respond = (): void => request.respond('ok', machine.encodeResults(results, from, count));
      const revealsChange =
        (affectsLinks && machine.resultsRevealChange(results, from, count, isChanged)) ||
        (leases.hasChanges && machine.writeRevealsChange(request.payload, isChanging));
      if (!revealsChange) respond();
      else
        leases.whenReleased(entry.index, {
          released: respond,
          failed: timeout(request),
          deadlineMs: request.deadlineMs,
        });
    }
  }

  /** Fails requests whose deadline has passed. If a request was already proposed, its outcome is unknown. */
  expire(nowMs: number): void {
    for (const [index, { proposed }] of this.#pendingByIndex) {
      if (proposed.some(({ request }) => request.deadlineMs > nowMs)) continue;
      this.#pendingByIndex.delete(index);
      for (const { request } of proposed)
        request.respond('timeout', errorPayload('timed out waiting for a quorum to confirm the write'));
    }
    if (this.#waiting.every((request) => request.deadlineMs > nowMs)) return;
    const late = this.#waiting.filter((request) => request.deadlineMs <= nowMs);
    this.#waiting = this.#waiting.filter((request) => request.deadlineMs > nowMs);
    for (const request of late) {
      this.#waitingBytes -= request.payload.length;
      request.respond('unavailable', errorPayload('timed out waiting for the shard to elect a leader'));
    }
  }

  /** Fails the requests that have not been proposed, for example because this replica is no longer the leader. */
  failWaiting(message: string): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#waitingBytes = 0;
    for (const request of waiting) request.respond('unavailable', errorPayload(message));
  }

  failAll(message: string): void {
    this.failWaiting(message);
    for (const { proposed } of this.#pendingByIndex.values()) {
      for (const { request } of proposed) request.respond('timeout', errorPayload(message));
    }
    this.#pendingByIndex.clear();
  }
}

function timeout(request: WriteRequest): (message: string) => void {
  return (message) => request.respond('timeout', errorPayload(`${message}; retry with the same idempotency key`));
}
