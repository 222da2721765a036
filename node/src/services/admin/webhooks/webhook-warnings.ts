// SPDX-License-Identifier: Apache-2.0
// Decides whether a webhook needs an administrator's attention, for its own status and for the cluster's health. Every
// caller can read the health, so no text has the receiver's URL or its errors.
import type { HealthProblem, HealthReason } from '@shortlink/common/admin/health-states.ts';
import { pauseReasons } from '@shortlink/common/admin/webhooks.ts';
import type { PauseReason } from '@shortlink/common/admin/webhooks.ts';
import type { Webhook } from '../../../core/access/stored-webhook.ts';
import { retryAtMsOf } from './webhook-records.ts';
import type { Progress } from './webhook-records.ts';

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

export function warningOf(webhook: Webhook, state: DeliveryState, nowMs: number): Warning | undefined {
  const { pauseReason, lagMs = 0, progress } = state;
  if (pauseReason === 'manual') return undefined;
  if (pauseReason !== undefined) {
    const text = `it is paused, because ${pauseReasons[pauseReason]}; resume it, or delete it if it is no longer needed`;
    return { reason: 'WebhookPaused', text };
  }
  if (progress === undefined) return undefined;
  if (lagMs > lagMaxMs) {
    const cause =
      retryAtMsOf(webhook, progress) === undefined
        ? 'events occur faster than the receiver responds; make it respond sooner, or select fewer event types'
        : 'deliveries fail; correct the cause at the receiver, and delivery continues by itself';
    return { reason: 'WebhookLagging', text: `it is more than 15 minutes behind, because ${cause}` };
  }
  const { skipped } = progress;
  if (skipped === undefined || Math.abs(nowMs - skipped.timeMs) >= skipShownMs) return undefined;
  const text = `it skipped event ${skipped.eventId}, which the receiver rejected for a day; if the receiver needs it, read it from the audit log`;
  return { reason: 'WebhookEventSkipped', text };
}

export function healthProblemOf(id: string, { reason, text }: Warning): HealthProblem {
  const command = reason === 'WebhookPaused' ? `resume ${id}` : 'list';
  return { reason, message: `webhook ${id}: ${text} ("shortlink webhook ${command}")` };
}
