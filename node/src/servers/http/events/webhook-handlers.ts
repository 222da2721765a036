// SPDX-License-Identifier: Apache-2.0
// Implements the operations on webhooks.
import type { Json } from '@shortlink/api/operation.ts';
import type { webhook, webhookOperations, webhookResult } from '@shortlink/api/resources/webhooks.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { EventDetails } from '@shortlink/common/admin/audit-events.ts';
import type { Attempt } from '../../../core/access/stored-webhook.ts';
import { isSuccess } from '../../../services/admin/webhooks/webhook-records.ts';
import type { Webhooks, WebhookStatus } from '../../../services/admin/webhooks/webhooks.ts';
import { requireMayTakeOver } from '../../auth/authorization.ts';
import type { Handlers } from '../request/handler.ts';

export function webhookHandlers(webhooks: Webhooks): Handlers<typeof webhookOperations> {
  return {
    createWebhook: async ({ body }, { options, describeChange }) => {
      const created = await webhooks.create(body, options);
      describeChange(webhookTarget(created.id), webhookDetails(created));
      return { ...webhookJson(created), secret: created.secret };
    },
    listWebhooks: async (_input, { options }) => ({
      webhooks: (await webhooks.list(options)).map(webhookJson),
      enabled: webhooks.isEnabled,
    }),
    getWebhook: async ({ id }, { options }) => webhookJson(await webhooks.get(id, options)),
    updateWebhook: async ({ id, body }, { options, principal, describeChange }) => {
      describeChange(webhookTarget(id), {
        action: actionOf(body.paused),
        takenOver: body.takeOver,
        headerChanged: body.authorization === undefined ? undefined : true,
      });
      if (body.takeOver) requireMayTakeOver(principal);
      const updated = await webhooks.update(id, body, options);
      describeChange(webhookTarget(id), webhookDetails(updated));
      return webhookJson(updated);
    },
    rotateWebhookSecret: async ({ id, body: { overlapSeconds } }, { options, describeChange }) => {
      describeChange(webhookTarget(id), { overlapSeconds });
      const rotated = await webhooks.rotate(id, overlapSeconds * 1000, options);
      describeChange(webhookTarget(id), receiverOf(rotated));
      return { ...webhookJson(rotated), secret: rotated.secret };
    },
    deleteWebhook: async ({ id }, { options, describeChange }) => {
      describeChange(webhookTarget(id));
      describeChange(webhookTarget(id), receiverOf(await webhooks.delete(id, options)));
    },
    testWebhook: async ({ id }, { options, describeChange }) => {
      describeChange(webhookTarget(id), receiverOf(await webhooks.get(id, options)));
      const result = resultJson(await webhooks.test(id, options));
      describeChange(webhookTarget(id), { delivered: result.ok, httpStatus: result.status });
      return result;
    },
  };
}

function webhookTarget(id: string): string {
  return `webhook:${id}`;
}

/** The path and query of a receiver's URL are often its secret. */
function receiverOf({ url }: Pick<WebhookStatus, 'url'>): EventDetails {
  return { receiver: new URL(url).origin };
}

function webhookDetails(found: WebhookStatus): EventDetails {
  const { types, creatorId, pauseReason } = found;
  return {
    ...receiverOf(found),
    types,
    creatorId,
    paused: pauseReason !== undefined,
    hasAuthorization: found.hasAuthorization || undefined,
  };
}

function actionOf(isPaused: boolean | undefined): string | undefined {
  if (isPaused === undefined) return undefined;
  return isPaused ? 'pause' : 'resume';
}

export function webhookJson(found: WebhookStatus): Json<typeof webhook> {
  const { id, url, types, pauseReason, retryAtMs, lastAttempt, createdBy, lagMs, overlapUntilMs, skipped } = found;
  const running = retryAtMs === undefined ? 'active' : 'failing';
  return {
    id,
    url,
    types,
    creatorId: found.creatorId,
    hasAuthorization: found.hasAuthorization || undefined,
    status: pauseReason === undefined ? running : 'paused',
    pauseReason,
    warning: found.warning,
    failingLinks: found.failingLinks || undefined,
    skipped: skipped && {
      count: skipped.count,
      lastEventId: skipped.eventId,
      lastSkippedAt: formatTimestamp(skipped.timeMs),
    },
    lagSeconds: Math.ceil((lagMs ?? 0) / 1000),
    partial: lagMs === undefined || undefined,
    previousSecretExpiresAt: overlapUntilMs === undefined ? undefined : formatTimestamp(overlapUntilMs),
    lastResult: lastAttempt && resultJson(lastAttempt),
    nextAttemptAt: retryAtMs === undefined ? undefined : formatTimestamp(retryAtMs),
    createdAt: formatTimestamp(found.createdAtMs),
    createdBy,
  };
}

function resultJson(attempt: Attempt): Json<typeof webhookResult> {
  const { timeMs, type, status, message } = attempt;
  return { time: formatTimestamp(timeMs), type, ok: isSuccess(attempt), status, message };
}
