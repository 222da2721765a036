// SPDX-License-Identifier: Apache-2.0
// Turns events into signed requests, as specified by Standard Webhooks (https://www.standardwebhooks.com).
import { toBase64 } from '@exodus/bytes/base64.js';
import { webhookLimits } from '@shortlink/common/admin/webhooks.ts';
import { fromHex, utf8 } from '@shortlink/common/bytes.ts';
import type { Attempt, Webhook } from '../../../core/access/stored-webhook.ts';
import { ownerHash } from '../../../core/statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../../core/statemachine/rows/event-row.ts';
import type { HttpSender } from '../../../ports/http-sender.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { newId } from '../../shared/secrets.ts';
import type { EventPage, EventQuery, EventService } from '../audit-log/events.ts';
import { overlapOf } from './webhook-records.ts';
import type { Progress } from './webhook-records.ts';

export interface WebhookTools extends ServiceDependencies {
  readonly events: EventService;
  readonly sender: HttpSender;
  readonly hmacSha256: (key: Uint8Array, message: Uint8Array) => Uint8Array;
  /** Converts an event to its form in the HTTP API. */
  readonly eventJson: (event: AuditEvent) => object;
}

export interface Message {
  readonly id: string;
  readonly type: string;
  readonly timeMs: number;
  readonly data: object;
  /** The code of the link, if the event is about its clicks. */
  readonly clickedCode?: string | undefined;
}

export interface Backlog extends Pick<EventPage, 'cursor' | 'more' | 'missed'> {
  /** The undelivered messages of the next page, in order. */
  readonly messages: readonly Message[];
  /** The IDs of the page's other messages. It omits events that have expired, so it cannot outgrow a page. */
  readonly delivered: readonly string[];
  readonly lagMs: number;
}

export const attemptTimeoutMs = 30_000;
const pageEvents = 100;

/** @throws ServiceError */
export async function readBacklog(
  tools: WebhookTools & Pick<EventQuery, 'newest'>,
  { id: webhookId, types, creatorId }: Webhook,
  progress: Progress,
  options: CallOptions,
): Promise<Backlog> {
  const owner = creatorId === undefined ? undefined : ownerHash(creatorId);
  const matches = ({ owners = [] }: AuditEvent): boolean => owner === undefined || owners.includes(owner);
  const page = await tools.events.list(
    { cursor: progress.cursor, types, matches, limit: pageEvents, newest: tools.newest },
    options,
  );
  const nowMs = tools.clock.nowMs();
  const all: Message[] = page.events.map((event) => {
    const { id, type, timeMs, subject, clicks } = event;
    return { id, type, timeMs, data: tools.eventJson(event), clickedCode: clicks && subject };
  });
  if (page.missed) {
    const id = newId(tools, utf8(webhookId + progress.cursor));
    all.unshift({ id, type: 'events.missed', timeMs: nowMs, data: { webhookId } });
  }
  const messages = all.filter(({ id }) => !progress.delivered.includes(id));
  const delivered = progress.delivered.filter((id) => all.some((message) => message.id === id));
  const lagMs = nowMs - Math.min(nowMs, ...messages.map(({ timeMs }) => timeMs));
  return { messages, delivered, lagMs, cursor: page.cursor, more: page.more, missed: page.missed };
}

/**
 * Returns the first messages that can be sent at the same time: one change, or the clicks of different links. Clicks are
 * far more frequent than changes, and their order matters only for each link.
 */
export function concurrentMessages(messages: readonly Message[]): readonly Message[] {
  const codes = new Set<string>();
  for (const { clickedCode } of messages.slice(0, webhookLimits.concurrentClicks)) {
    if (clickedCode === undefined || codes.has(clickedCode)) break;
    codes.add(clickedCode);
  }
  return messages.slice(0, Math.max(1, codes.size));
}

/** Each attempt has a new timestamp and signature, because receivers reject old ones. */
export async function sendMessage(
  { sender, clock, hmacSha256 }: WebhookTools,
  webhook: Webhook,
  { id, type, timeMs, data }: Message,
  timeoutMs: number,
): Promise<{ readonly attempt: Attempt; readonly retryAfterMs?: number | undefined }> {
  const body = JSON.stringify({ type, timestamp: new Date(timeMs).toISOString(), data });
  const seconds = Math.floor(clock.nowMs() / 1000);
  const signatures = [webhook.key, overlapOf(webhook, clock.nowMs())?.previousKey].flatMap((key) =>
    key === undefined ? [] : `v1,${toBase64(hmacSha256(fromHex(key), utf8(`${id}.${seconds}.${body}`)))}`,
  );
  const headers = {
    'content-type': 'application/json',
    'user-agent': 'shortlink-webhooks',
    'webhook-id': id,
    'webhook-timestamp': String(seconds),
    'webhook-signature': signatures.join(' '),
  };
  const result = await sender.send({ method: 'POST', url: webhook.url, headers, body, timeoutMs });
  const attempt = { timeMs: Math.floor(clock.nowMs()), type };
  if (result.kind !== 'response') return { attempt: { ...attempt, message: result.message } };
  const { status, retryAfterMs } = result;
  const hint = status >= 300 && status < 400 ? '; redirects are not followed' : '';
  return { attempt: { ...attempt, status, message: `HTTP ${status}${hint}` }, retryAfterMs };
}

export function secretOf({ key }: Webhook): string {
  return `whsec_${toBase64(fromHex(key))}`;
}
