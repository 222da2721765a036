// SPDX-License-Identifier: Apache-2.0
// Decides whether a webhook needs an administrator's attention, for its own status and for the cluster's health. Every
// caller can read the health, so no text has the receiver's URL or its errors.
import type { HealthProblem, HealthReason } from '@shortlink/common/admin/health-states.ts';
import { pauseReasons } from '@shortlink/common/admin/webhooks.ts';
import type { PauseReason } from '@shortlink/common/admin/webhooks.ts';
import type { Webhook } from '../../../core/access/stored-webhook.ts';
import { retryAtMsOf } from './webhook-records.ts';
import type { Progress, Skipped } from './webhook-records.ts';

export interface Warning {
  readonly reason: HealthReason;
  /** The cause and its remedy. */
  readonly text: string;
}

interface DeliveryState {
  readonly pauseReason: PauseReason | undefined;
  readonly lagMs: number | undefined;
  readonly progress: Progress | undefined;
}

/** The threshold of the alert ShortLinkWebhookLags. */
const lagMaxMs = 15 * 60_000;
const skipShownMs = 24 * 3_600_000;

/** A skipped event is reported beside the lag, because the next event of its link is usually rejected too. */
export function warningsOf(webhook: Webhook, state: DeliveryState, nowMs: number): readonly Warning[] {
  if (state.pauseReason === 'manual') return [];
  return [delayWarning(webhook, state), skipWarning(state.progress?.skipped, nowMs)].filter((one) => one !== undefined);
}

function delayWarning(webhook: Webhook, { pauseReason, lagMs = 0, progress }: DeliveryState): Warning | undefined {
  if (pauseReason !== undefined) {
    const text = `it is paused, because ${pauseReasons[pauseReason]}; resume it, or delete it if it is no longer needed`;
    return { reason: 'WebhookPaused', text };
  }
  if (progress === undefined || lagMs <= lagMaxMs) return undefined;
  const cause =
    retryAtMsOf(webhook, progress) === undefined
      ? 'events occur faster than the receiver responds; make it respond sooner, or select fewer event types'
      : 'deliveries fail; correct the cause at the receiver, and delivery continues by itself';
  return { reason: 'WebhookLagging', text: `it is more than 15 minutes behind, because ${cause}` };
}

function skipWarning(skipped: Skipped | undefined, nowMs: number): Warning | undefined {
  if (skipped === undefined || Math.abs(nowMs - skipped.timeMs) >= skipShownMs) return undefined;
  const text = `it skipped event ${skipped.eventId}, which the receiver rejected for a day; if the receiver needs it, read it from the audit log`;
  return { reason: 'WebhookEventSkipped', text };
}

export function healthProblemOf(id: string, { reason, text }: Warning): HealthProblem {
  const command = reason === 'WebhookPaused' ? `resume ${id}` : 'list';
  return { reason, message: `webhook ${id}: ${text} ("shortlink webhook ${command}")` };
}
