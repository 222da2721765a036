// SPDX-License-Identifier: Apache-2.0
// The audit log (docs/audit-log.md). Shards record the events of links themselves. This service lists and follows
// them, and appends the events of sign-ins and administrative requests.
import { changeTypes, listMaxEvents } from '@shortlink/common/admin/audit-events.ts';
import type { EventDetails, EventType } from '@shortlink/common/admin/audit-events.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { shorten } from '@shortlink/common/text/truncate.ts';
import { isFuture, retentionNowMs } from '../../../core/cluster/retention-hold.ts';
import type { AppendEvent } from '../../../core/statemachine/commands/events/append-event.ts';
import { subjectMaxBytes } from '../../../core/statemachine/commands/events/append-event.ts';
import type { EventFilter } from '../../../core/statemachine/reads/base/event-page.ts';
import type { AuditEvent } from '../../../core/statemachine/rows/event-row.ts';
import { getUint64 } from '../../../core/statemachine/rows/keys.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { boundedName } from '../../shared/bounded-name.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved } from '../../shared/find-shard.ts';
import { ownDedup } from '../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { decodeCursor, encodeCursor, unreadRanges } from './event-cursor.ts';
import { detailsText } from './event-details.ts';
import { newestPosition } from './link-events.ts';
import type { NewestEvents } from './newest-events.ts';
import { readRound } from './read-round.ts';

/** Without `types`, a query selects all events except those of clicks. */
export interface EventQuery extends EventFilter {
  /** In its stored form. */
  readonly code?: string | undefined;
  /** A further filter, which this node applies instead of the shards. */
  readonly matches?: ((event: AuditEvent) => boolean) | undefined;
  readonly sinceMs?: number | undefined;
  readonly isNewestFirst?: boolean | undefined;
  /** If undefined, the list starts with the oldest or the newest event. */
  readonly cursor?: string | undefined;
  readonly limit: number;
  /** Skips the shards that had no unread event at its last refresh. A later page returns what they have added since. */
  readonly newest?: Pick<NewestEvents, 'positionIn'> | undefined;
}

export interface EventPage {
  /** The events of one link are in order. Events of different shards are only roughly in time order. */
  readonly events: readonly AuditEvent[];
  /** Continues after this page. In oldest-first order, it also returns the events that are recorded later. */
  readonly cursor: string;
  /** True if more events can be read now. A page can be short, or empty, and still have more. */
  readonly more: boolean;
  /** True if the given cursor is older than the retention period, so that unread events may have expired. */
  readonly missed: boolean;
}

/** Each round examines four times as many rows for each missing event as the last, so that a selective filter needs few requests. */
const roundsMax = 4;
const scanMaxRows = 4000;
const pendingMax = 256;
const recordTimeoutMs = 30_000;

type RequestEvent = Omit<AppendEvent['event'], 'id' | 'details'> & { readonly details?: EventDetails | undefined };
type Listener = (event: RequestEvent & { readonly id: string }) => void;

export class EventService {
  /** The value of `events.keepDays` on this node. 0 if events are not recorded. */
  readonly keepMs: number;
  readonly #dependencies: ServiceDependencies;
  #listener: Listener | undefined;
  #pending = 0;

  constructor(dependencies: ServiceDependencies, keepMs: number) {
    this.#dependencies = dependencies;
    this.keepMs = keepMs;
  }

  /** @throws ServiceError */
  async list(query: EventQuery, options: CallOptions): Promise<EventPage> {
    const { shards, clock } = this.#dependencies;
    const { limit, code, isNewestFirst = false } = query;
    const actor = query.actor && boundedName(query.actor, limits.tokenNameMaxBytes);
    const types = this.#typesOf(query);
    if (!Number.isInteger(limit) || limit < 1 || limit > listMaxEvents)
      throw new ServiceError('invalid', `limit must be between 1 and ${listMaxEvents}`, { field: 'limit' });
    const given = query.cursor === undefined ? undefined : decodeCursor(query.cursor, isNewestFirst);
    const retentionMs = retentionNowMs(shards.map(), clock.nowMs());
    const keptSinceMs = this.keepMs === 0 ? 0 : Math.max(0, Math.floor(retentionMs - this.keepMs));
    // While the events after a correction outlast their dates, only their positions show which ones have expired.
    const isExtended = keptSinceMs <= (shards.map()?.clock?.eventsAgeFromMs ?? 0);
    const sinceMs = Math.max(isExtended ? 0 : keptSinceMs, query.sinceMs ?? 0);
    const filter = { actor, types, isNewestFirst, sinceMs, code, newest: query.newest, matches: query.matches };
    const events: AuditEvent[] = [];
    let [ranges, readUntilMs, more] = [given?.ranges ?? unreadRanges, this.#currentHourMs(), true];
    const startedMs = readUntilMs;
    for (let round = 0; more && events.length < limit && round < roundsMax; round++) {
      const lacking = limit - events.length;
      const size = { limit: lacking, scanRows: Math.min(scanMaxRows, 2 * lacking * 4 ** round) };
      const next = { ...filter, ...size, keptSinceMs, ranges };
      const { end, ...page } = await retryMoved(async () => readRound(shards, next, options));
      events.push(...page.events);
      [ranges, more] = [page.ranges, end !== undefined];
      readUntilMs = end === undefined ? startedMs : this.#timeOf(end);
    }
    const missed =
      given !== undefined && !isNewestFirst && Math.max(given.readUntilMs, query.sinceMs ?? 0) < keptSinceMs;
    if (given !== undefined && !isFuture(given.readUntilMs, clock.nowMs()))
      readUntilMs = Math.max(readUntilMs, given.readUntilMs);
    return { events, cursor: encodeCursor({ isNewestFirst, readUntilMs, ranges }), more, missed };
  }

  /** Returns an oldest-first cursor from which `list` returns only the events that are recorded from now on. */
  async latestCursor(options: CallOptions): Promise<string> {
    const { shards } = this.#dependencies;
    const ranges = await retryMoved(async () =>
      Promise.all(
        currentMap(shards).shards.map(async ({ id, start }) => ({
          start,
          position: await newestPosition(shards, id, options),
        })),
      ),
    );
    return encodeCursor({ isNewestFirst: false, readUntilMs: this.#currentHourMs(), ranges });
  }

  /**
   * Records a request in the background, on a best-effort basis, because recovery commands must work without a quorum.
   * Does nothing if the audit log is off.
   */
  record(request: RequestEvent): void {
    const { keepMs } = this;
    const { shards, random } = this.#dependencies;
    if (keepMs === 0) return;
    const logged = { ...request, id: toHex(random.bytes(10)), subject: shorten(request.subject, subjectMaxBytes) };
    this.#listener?.(logged);
    if (this.#pending >= pendingMax) return;
    const { target, details } = logged;
    const event = { ...logged, target: target && shorten(target, subjectMaxBytes), details: detailsText(details) };
    const command = { type: 'appendEvent', dedup: ownDedup(this.#dependencies), keepMs, event } as const;
    const settled = (): void => void this.#pending--;
    this.#pending++;
    proposeCommand(shards, command, callWithin(this.#dependencies.clock, recordTimeoutMs)).then(settled, settled);
  }

  /** Sets the function that receives each recorded request, whether or not its event can be stored. */
  onRecord(listener: Listener): void {
    this.#listener = listener;
  }

  #typesOf({ types = [] }: EventFilter): readonly EventType[] {
    return types.length === 0 ? changeTypes : [...new Set(types)];
  }

  /** Returns the time from which an event ages. The positions after a correction of the time include its offset. */
  #timeOf(position: Uint8Array): number {
    const { correction, eventsAgeFromMs = 0 } = this.#dependencies.shards.map()?.clock ?? {};
    const { atMs = 0, offsetMs = 0 } = correction ?? {};
    const positionMs = getUint64(position, 0);
    if (positionMs >= atMs + offsetMs) return Math.max(positionMs - offsetMs, eventsAgeFromMs);
    return Math.min(positionMs, Math.max(atMs, eventsAgeFromMs));
  }

  /** Rounded down, so that the cursor of an idle consumer changes only once an hour. */
  #currentHourMs(): number {
    return Math.floor(this.#dependencies.clock.nowMs() / hourMs) * hourMs;
  }
}
