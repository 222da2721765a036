// SPDX-License-Identifier: Apache-2.0
// Turns events into signed requests, as specified by Standard Webhooks (https://www.standardwebhooks.com).
import { toBase64 } from '@exodus/bytes/base64.js';
import { isLinkEvent } from '@shortlink/common/admin/audit-events.ts';
import { fromHex, toHex, utf8 } from '@shortlink/common/bytes.ts';
import type { Attempt, Webhook } from '../../../core/access/stored-webhook.ts';
import { eventPosition } from '../../../core/statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../../core/statemachine/rows/event-row.ts';
import type { HttpSender } from '../../../ports/http-sender.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { newId } from '../../shared/secrets.ts';
import type { EventService } from '../audit-log/events.ts';
import { overlapOf } from './webhook-records.ts';

export interface WebhookTools extends ServiceDependencies {
  readonly events: EventService;
  readonly sender: HttpSender;
  /** Returns why the sender would not connect to the URL's host. A name that cannot be resolved in time is accepted. */
  readonly whyForbidden: (url: string, timeoutMs: number) => Promise<string | undefined>;
  readonly hmacSha256: (key: Uint8Array, message: Uint8Array) => Uint8Array;
  /** Converts an event to its form in the HTTP API. */
  readonly eventJson: (event: AuditEvent) => object;
}

export interface Message {
  readonly id: string;
  readonly type: string;
  readonly timeMs: number;
  readonly data: object;
  /** The messages of one lane are sent in order. It is the code of their link, or else a NUL and the message's ID. */
  readonly lane: string;
  /** The event's position in the log, in hexadecimal. It is empty for a notice, which is not stored. */
  readonly position: string;
}

export interface Outcome {
  readonly attempt: Attempt;
  readonly retryAfterMs?: number | undefined;
}

export const attemptTimeoutMs = 30_000;

export function laneOf({ type, subject, id }: AuditEvent): string {
  return isLinkEvent(type) ? subject : `\0${id}`;
}

export function eventMessage({ eventJson }: WebhookTools, event: AuditEvent): Message {
  const { id, type, timeMs } = event;
  return { id, type, timeMs, data: eventJson(event), lane: laneOf(event), position: toHex(eventPosition(event)) };
}

export function notice(
  { clock }: WebhookTools,
  id: string,
  type: 'webhook.test' | 'events.missed',
  data: { readonly webhookId: string; readonly eventId?: string },
): Message {
  return { id, type, timeMs: Math.floor(clock.nowMs()), data, lane: `\0${id}`, position: '' };
}

export function testNotice(tools: WebhookTools, { id: webhookId }: Webhook): Message {
  return notice(tools, newId(tools), 'webhook.test', { webhookId });
}

/** Each attempt has a new timestamp and signature, because receivers reject old ones. */
export async function sendMessage(
  { sender, clock, hmacSha256 }: WebhookTools,
  webhook: Webhook,
  { id, type, timeMs, data }: Message,
  timeoutMs = attemptTimeoutMs,
): Promise<Outcome> {
  const body = JSON.stringify({ type, timestamp: new Date(timeMs).toISOString(), data });
  const seconds = Math.floor(clock.nowMs() / 1000);
  const signatures = [webhook.key, overlapOf(webhook, clock.nowMs())?.previousKey].flatMap((key) =>
    key === undefined ? [] : `v1,${toBase64(hmacSha256(fromHex(key), utf8(`${id}.${seconds}.${body}`)))}`,
  );
  const { url, authorization } = webhook;
  const headers = {
    'content-type': 'application/json',
    'user-agent': 'shortlink-webhooks',
    'webhook-id': id,
    'webhook-timestamp': String(seconds),
    'webhook-signature': signatures.join(' '),
    ...(authorization !== undefined && { authorization }),
  };
  const result = await sender.send({ method: 'POST', url, headers, body, timeoutMs });
  const attempt = { timeMs: Math.floor(clock.nowMs()), type };
  if (result.kind !== 'response') return { attempt: { ...attempt, message: result.message } };
  const { status, retryAfterMs } = result;
  const hint = status >= 300 && status < 400 ? '; redirects are not followed' : '';
  return { attempt: { ...attempt, status, message: `HTTP ${status}${hint}` }, retryAfterMs };
}

export function secretOf({ key }: Webhook): string {
  return `whsec_${toBase64(fromHex(key))}`;
}
