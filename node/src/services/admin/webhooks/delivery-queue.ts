// SPDX-License-Identifier: Apache-2.0
// Decides which messages a webhook sends next, without any I/O (docs/spec/webhooks.md). Messages are grouped into lanes,
// one for each link, and each lane has one request at a time. The cursor advances once every message of its page has been
// delivered or left to a held lane. A lane is held when it fails or outlasts its page: it then keeps its own position in
// the log and its own backoff, so that the other links continue.
import { webhookLimits } from '@shortlink/common/admin/webhooks.ts';
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import type { Attempt, Webhook } from '../../../core/access/stored-webhook.ts';
import type { LanePage, Page } from './webhook-backlog.ts';
import type { Message, Outcome } from './webhook-messages.ts';
import { backoffOf, isRejection } from './webhook-records.ts';
import type { Backoff, HeldLane, Progress, Skipped } from './webhook-records.ts';

const firstRetryMs = 1000;
export const maxRetryMs = 5 * 60_000;
const maxRetryAfterMs = 3_600_000;
/** The part of the progress record that the cursor and the held lanes share. The rest is for the IDs of a page. */
const positionsMaxBytes = 40_000;
/** The size of a held lane in that record, without its name. */
const heldLaneBytes = 300;

export class DeliveryQueue {
  #cursor: string;
  #delivered: Set<string>;
  readonly #held: Map<string, HeldLane>;
  /** Delays the page, after a lane has failed that could not be held. */
  #backoff: Backoff | undefined;
  #lastAttempt: Attempt | undefined;
  #skipped: Skipped | undefined;
  /** Undefined if the page after the cursor must be read. */
  #page: Page | undefined;
  /** The undelivered messages that have been read, by lane. No list is empty. */
  readonly #lanes = new Map<string, readonly Message[]>();
  readonly #sending = new Set<string>();
  readonly #canHold: () => boolean;

  constructor({ cursor, delivered, held = [], backoff, lastAttempt, skipped }: Progress, canHold: () => boolean) {
    this.#cursor = cursor;
    this.#delivered = new Set(delivered);
    this.#held = new Map(held.map((one) => [one.lane, one]));
    this.#backoff = backoff;
    this.#lastAttempt = lastAttempt;
    this.#skipped = skipped;
    this.#canHold = canHold;
  }

  get progress(): Progress {
    return {
      cursor: this.#cursor,
      delivered: [...this.#delivered],
      lastAttempt: this.#lastAttempt,
      backoff: this.#backoff,
      held: this.#held.size === 0 ? undefined : [...this.#held.values()],
      skipped: this.#skipped,
    };
  }

  get page(): Page | undefined {
    return this.#page;
  }

  /** Whether the page may be sent now. */
  isPageDue(webhook: Webhook, nowMs: number): boolean {
    return isDue(backoffOf(webhook, { backoff: this.#backoff }), nowMs);
  }

  /** Returns the held lanes that may be sent now, and whose messages must be read first. */
  lanesToRead(webhook: Webhook, nowMs: number): readonly HeldLane[] {
    return [...this.#held.values()].filter((one) => this.#isUnread(one.lane) && isDue(backoffOf(webhook, one), nowMs));
  }

  backoffOfLane(webhook: Webhook, lane: string): Backoff | undefined {
    return backoffOf(webhook, this.#held.get(lane) ?? {});
  }

  /** Whether delivery can only continue with another read, after a request of this lane has ended. */
  needsRead(lane: string): boolean {
    if (this.#sending.size === 0) return true;
    if (this.#held.has(lane)) return this.#isUnread(lane) && this.#held.get(lane)?.backoff === undefined;
    return this.#page?.more === true && this.#lanes.size <= this.#held.size && this.#pageLanes().length === 0;
  }

  /** Replaces the page after the cursor with a newer read of it. */
  setPage(page: Page): void {
    this.#dropPage();
    this.#page = page;
    // The IDs of events that have expired are dropped, so that the list cannot outgrow a page.
    this.#delivered = new Set(page.messages.flatMap(({ id }) => (this.#delivered.has(id) ? id : [])));
    const waiting = page.messages.filter(({ id }) => !this.#delivered.has(id));
    for (const [lane, messages] of Map.groupBy(waiting, (message) => message.lane)) {
      if (this.#held.has(lane)) this.#hold(messages);
      else this.#lanes.set(lane, messages);
    }
  }

  setLane(held: HeldLane, { messages, reached }: LanePage): void {
    const [first] = messages;
    if (first === undefined) return this.#update({ ...held, after: reached });
    this.#lanes.set(held.lane, messages);
    // If a purge has deleted the event that failed, its rejections must not count against the next one.
    const backoff = first.timeMs === held.timeMs ? held.backoff : undefined;
    this.#held.set(held.lane, { ...held, timeMs: first.timeMs, backoff });
  }

  /** Forgets the messages of the held lanes, so that a slow receiver gets no URL that was purged meanwhile. */
  dropHeldMessages(): void {
    for (const lane of this.#held.keys()) this.#lanes.delete(lane);
  }

  /** Forgets the messages that have been read, so that they are read again before they are sent. */
  dropMessages(): void {
    this.#page = undefined;
    this.#lanes.clear();
  }

  /** Holds the page's last lanes if later events wait for them, so that a slow or busy link delays no other. */
  holdSlowLanes(): void {
    const lanes = this.#pageLanes();
    if (this.#page?.more !== true || !lanes.every((lane) => this.#sending.has(lane)) || !this.#hasRoom(lanes)) return;
    for (const lane of lanes) {
      this.#hold(defined(this.#lanes.get(lane), 'the messages of a lane'));
      this.#lanes.delete(lane);
    }
  }

  /** Moves the cursor past the page if that is finished. Returns whether it has, and more events can be read. */
  advance(): boolean {
    const page = this.#page;
    if (page === undefined || this.#pageLanes().length > 0) return false;
    this.#cursor = page.cursor;
    this.#delivered = new Set();
    this.#backoff = undefined;
    this.#page = undefined;
    return page.more;
  }

  /** Returns the messages to send now. Each must be answered with `accept`, `skip` or `fail`. */
  take(): readonly Message[] {
    const taken: Message[] = [];
    for (const [lane, [first]] of this.#lanes) {
      if (this.#sending.size >= webhookLimits.concurrentRequests) break;
      if (first === undefined || this.#sending.has(lane)) continue;
      this.#sending.add(lane);
      taken.push(first);
    }
    return taken;
  }

  accept({ id, lane, position }: Message, attempt: Attempt): void {
    this.#sending.delete(lane);
    this.#lastAttempt = attempt;
    const rest = this.#lanes.get(lane)?.filter((one) => one.id !== id) ?? [];
    if (rest.length > 0) this.#lanes.set(lane, rest);
    else this.#lanes.delete(lane);
    const held = this.#held.get(lane);
    if (held === undefined) return void this.#delivered.add(id);
    // After a notice of expired events, the former time would cause the same notice again.
    const timeMs = rest[0]?.timeMs ?? (position === '' ? attempt.timeMs : held.timeMs);
    this.#update({ ...held, after: position || held.after, timeMs, backoff: undefined });
  }

  skip(message: Message, attempt: Attempt): void {
    this.#skipped = { count: (this.#skipped?.count ?? 0) + 1, eventId: message.id, timeMs: attempt.timeMs };
    this.accept(message, attempt);
  }

  /** A retry reads its event again, so that it does not send a URL that was purged meanwhile. */
  fail(webhook: Webhook, message: Message, outcome: Outcome): void {
    const { lane } = message;
    this.#sending.delete(lane);
    this.#lastAttempt = outcome.attempt;
    if (!this.#held.has(lane) && this.#hasRoom([lane])) this.#hold(this.#lanes.get(lane) ?? [message]);
    const held = this.#held.get(lane);
    if (held !== undefined) {
      this.#lanes.delete(lane);
      this.#held.set(lane, { ...held, backoff: nextBackoff(webhook, backoffOf(webhook, held), outcome) });
      return;
    }
    this.#dropPage();
    // The requests that fail together count as one failure.
    if (this.isPageDue(webhook, outcome.attempt.timeMs))
      this.#backoff = nextBackoff(webhook, backoffOf(webhook, { backoff: this.#backoff }), outcome);
  }

  #isUnread(lane: string): boolean {
    return !this.#lanes.has(lane) && !this.#sending.has(lane);
  }

  #pageLanes(): readonly string[] {
    return [...this.#lanes.keys()].filter((lane) => !this.#held.has(lane));
  }

  #dropPage(): void {
    this.#page = undefined;
    for (const lane of this.#pageLanes()) this.#lanes.delete(lane);
  }

  #hasRoom(lanes: readonly string[]): boolean {
    const all = [...this.#held.keys(), ...lanes];
    const bytes = this.#cursor.length + all.length * heldLaneBytes + utf8(all.join('')).length;
    return this.#canHold() && all.length <= webhookLimits.heldLinks && bytes <= positionsMaxBytes;
  }

  /** Leaves consecutive messages of the page to their held lane. */
  #hold(messages: readonly Message[]): void {
    const { lane, position, timeMs } = defined(messages[0], 'a message');
    const until = defined(messages.at(-1), 'a message').position;
    const held = this.#held.get(lane) ?? { lane, after: justBefore(position), until, timeMs };
    this.#held.set(lane, { ...held, until: until > held.until ? until : held.until });
    for (const { id } of messages) this.#delivered.add(id);
  }

  /** Releases a lane that has caught up. That makes room for the lane that delays the page. */
  #update(held: HeldLane): void {
    if (held.after < held.until) return void this.#held.set(held.lane, held);
    this.#held.delete(held.lane);
    this.#backoff = undefined;
  }
}

/** A position ends with a character of its event's ID, so the subtraction needs no carry. */
function justBefore(position: string): string {
  return position && position.slice(0, -2) + (Number.parseInt(position.slice(-2), 16) - 1).toString(16);
}

/** A retry that is further away than any delay was scheduled under a wrong clock. */
function isDue(backoff: Backoff | undefined, nowMs: number): boolean {
  return backoff === undefined || backoff.retryAtMs <= nowMs || backoff.retryAtMs > nowMs + maxRetryAfterMs;
}

function nextBackoff({ version }: Webhook, previous: Backoff | undefined, outcome: Outcome): Backoff {
  const { attempt, retryAfterMs = 0 } = outcome;
  const { sinceMs = attempt.timeMs, failures = 0, rejectedMs = 0 } = previous ?? {};
  const backoffMs = Math.min(maxRetryMs, firstRetryMs * 2 ** failures);
  const delayMs = Math.ceil(Math.max(backoffMs, Math.min(maxRetryAfterMs, retryAfterMs)));
  return {
    version,
    sinceMs,
    failures: failures + 1,
    retryAtMs: attempt.timeMs + delayMs,
    rejectedMs: rejectedMs + (isRejection(attempt) ? delayMs : 0),
  };
}
