// SPDX-License-Identifier: Apache-2.0
// Reads the messages that a webhook has yet to receive: the page after its cursor, and the events of its held lanes.
// Both reads throw ServiceError.
import { emptyBytes, fromHex, toHex, utf8 } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Webhook } from '../../../core/access/stored-webhook.ts';
import { ownerHash } from '../../../core/statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../../core/statemachine/rows/event-row.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { newId } from '../../shared/secrets.ts';
import { decodeCursor, encodeCursor, positionAt } from '../audit-log/event-cursor.ts';
import type { EventPage, EventQuery } from '../audit-log/events.ts';
import { eventMessage, laneOf, notice } from './webhook-messages.ts';
import type { Message, WebhookTools } from './webhook-messages.ts';
import type { HeldLane, Progress } from './webhook-records.ts';

export interface Page extends Pick<EventPage, 'cursor' | 'more' | 'missed'> {
  /** In order, including those that have been delivered. */
  readonly messages: readonly Message[];
}

export interface LanePage {
  readonly messages: readonly Message[];
  /** The position up to which the log was examined. */
  readonly reached: string;
}

/** The IDs of a page must fit in the progress record, beside the held lanes. */
const pageEvents = 500;
/** A lane sends one event at a time, so a larger page would be outdated by the time it is sent. */
const laneEvents = 20;

export async function readPage(
  tools: WebhookTools & Pick<EventQuery, 'newest'>,
  webhook: Webhook,
  cursor: string,
  options: CallOptions,
): Promise<Page> {
  const { id: webhookId, types } = webhook;
  const query = { cursor, types, matches: ownerFilter(webhook), limit: pageEvents, newest: tools.newest };
  const { events, ...page } = await tools.events.list(query, options);
  const messages = events.map((event) => eventMessage(tools, event));
  if (page.missed)
    messages.unshift(notice(tools, newId(tools, utf8(webhookId + cursor)), 'events.missed', { webhookId }));
  return { ...page, messages };
}

/** Follows the log of the lane's shard. A read by code would examine all events of the link, which can be millions. */
export async function readLane(
  tools: WebhookTools,
  webhook: Webhook,
  { lane, after, until, timeMs, backoff }: HeldLane,
  options: CallOptions,
): Promise<LanePage> {
  const { id: webhookId, types } = webhook;
  const missed = (id: string): Message => ({ ...notice(tools, id, 'events.missed', { webhookId }), lane, timeMs });
  if (until === '') return { messages: [missed(lane.slice(1))], reached: until };
  const routingKey = lane.startsWith('\0') ? '' : lane;
  const isOfOwner = ownerFilter(webhook);
  const ranges = [{ start: emptyBytes, position: fromHex(after) }];
  const page = await tools.events.list(
    {
      cursor: encodeCursor({ isNewestFirst: false, readUntilMs: timeMs, ranges }),
      types,
      matches: (event) => laneOf(event) === lane && isOfOwner(event),
      limit: backoff === undefined ? laneEvents : 1,
      // A shard that is said to have no events is not read.
      newest: {
        positionIn: (shard: ShardId) =>
          shard === shardOfCode(currentMap(tools.shards), routingKey) ? undefined : emptyBytes,
      },
    },
    options,
  );
  const messages = page.events.map((event) => eventMessage(tools, event)).filter(({ position }) => position <= until);
  if (page.missed) messages.unshift(missed(newId(tools, utf8(webhookId + after))));
  const reached = page.more ? toHex(positionAt(decodeCursor(page.cursor, false).ranges, utf8(routingKey))) : until;
  return { messages, reached };
}

/** Returns the age of the oldest undelivered message. */
export function lagMsOf({ delivered, held = [] }: Progress, { messages }: Page, nowMs: number): number {
  const done = new Set(delivered);
  const waiting = [...held, ...messages.filter(({ id }) => !done.has(id))];
  return nowMs - Math.min(nowMs, ...waiting.map(({ timeMs }) => timeMs));
}

function ownerFilter({ creatorId }: Webhook): (event: AuditEvent) => boolean {
  const owner = creatorId === undefined ? undefined : ownerHash(creatorId);
  return ({ owners = [] }) => owner === undefined || owners.includes(owner);
}
