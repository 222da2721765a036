// SPDX-License-Identifier: Apache-2.0
// Operations on webhooks.
import { pauseReasons, webhookLimits } from '@shortlink/common/admin/webhooks.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { boundedArray, describedEnum, natural, timestamp } from '../schemas.ts';
import { eventType } from './events.ts';
import { webhookRequest } from './webhook-request.ts';

const id = z.string().regex(/^[0-9a-f]{16}$/, 'must be 16 hexadecimal digits, as shown in the list of webhooks');
const url = z
  .string()
  .meta({ format: 'uri', maxLength: webhookLimits.urlMaxBytes, description: 'The receiver’s http or https URL.' });
const types = boundedArray(eventType, 64).refine((list) => list.length > 0, 'must name at least one event type');
const creatorId = z.string().describe('Only the events of this owner’s links are sent, such as those of team:NAME.');
const authorization = z.string().meta({
  maxLength: webhookLimits.authorizationMaxBytes,
  description:
    'The `Authorization` header of each request, such as `Bearer TOKEN`. No response contains it. Requires feature level 13.',
});

export const webhookResult = z
  .object({
    time: timestamp,
    type: z.string().describe('The type of the event that was sent.'),
    ok: z.boolean().describe('Whether the receiver returned a 2xx status.'),
    status: natural.optional().describe('The HTTP status, if the receiver responded.'),
    message: z.string().describe('The status, or why there was no response.'),
  })
  .meta({ id: 'WebhookResult' });

export const webhook = z
  .object({
    id,
    url,
    types: z.array(eventType),
    creatorId: creatorId.optional(),
    hasAuthorization: z.literal(true).optional().describe('Present if requests have an `Authorization` header.'),
    status: describedEnum({
      active: 'events are being delivered',
      failing: 'some or all deliveries fail, and will be retried',
      paused: 'events wait until the webhook is resumed',
    }),
    pauseReason: describedEnum(pauseReasons).optional(),
    warning: z
      .string()
      .optional()
      .describe('What needs attention, and its remedy. The health of the cluster has it too.'),
    failingLinks: natural.optional().describe('The number of links whose events wait for a retry, unless it is 0.'),
    skipped: z
      .object({ count: natural, lastEventId: z.string(), lastSkippedAt: timestamp })
      .meta({ id: 'SkippedEvents' })
      .optional()
      .describe('The events that were skipped, because the receiver rejected them for a day.'),
    lagSeconds: natural.describe('The age of the oldest undelivered event, or 0.'),
    partial: z
      .literal(true)
      .optional()
      .describe('Present if a shard is unavailable. The lag is then unknown, and the last result may be missing.'),
    previousSecretExpiresAt: timestamp
      .optional()
      .describe('Present while requests are also signed with the previous secret.'),
    lastResult: webhookResult.optional(),
    nextAttemptAt: timestamp.optional().describe('Present while the webhook is failing.'),
    createdAt: timestamp,
    createdBy: z.string(),
  })
  .meta({ id: 'Webhook' });

const withSecret = webhook.extend({ secret: z.string() }).meta({ id: 'CreatedWebhook' });

const collection = { path: '/api/v1/webhooks', tag: 'webhooks', access: 'admin' } as const;
const byId = {
  ...collection,
  path: '/api/v1/webhooks/{id}',
  parameters: { id: id.describe('The webhook ID.') },
  errors: ['notFound'],
} as const;

export const webhookOperations = {
  createWebhook: operation({
    ...collection,
    method: 'POST',
    summary: 'Create a webhook',
    description: `The webhook receives the events from now on. Only this response contains its secret. A URL whose address the node may not contact is rejected. It requires the audit log, and a cluster can have ${webhookLimits.maxWebhooks} webhooks.`,
    headers: ['idempotencyKey'],
    body: z
      .strictObject({
        url,
        types: types.optional().describe('Defaults to all link events except `link.imported`.'),
        creatorId: creatorId.optional(),
        authorization: authorization.optional(),
      })
      .meta({ id: 'NewWebhook' }),
    response: {
      status: 201,
      description: 'The webhook and its signing secret.',
      schema: withSecret,
    },
    webhook: webhookRequest,
    errors: ['conflict', 'preconditionFailed'],
  }),
  listWebhooks: operation({
    ...collection,
    method: 'GET',
    summary: 'List webhooks',
    response: {
      status: 200,
      description: 'All webhooks, oldest first.',
      schema: z
        .object({
          webhooks: z.array(webhook),
          enabled: z.boolean().describe('False if `events.keepDays` is 0 on this node, so that nothing is delivered.'),
        })
        .meta({ id: 'WebhookList' }),
    },
  }),
  getWebhook: operation({
    ...byId,
    method: 'GET',
    summary: 'Get a webhook',
    response: { status: 200, description: 'The webhook, without its secret.', schema: webhook },
  }),
  updateWebhook: operation({
    ...byId,
    method: 'PATCH',
    summary: 'Change, pause or resume a webhook',
    description: 'The webhook keeps its secret and its position. A failed delivery is retried immediately.',
    body: z
      .strictObject({
        url: url.optional(),
        types: types.optional(),
        creatorId: creatorId.nullable().optional().describe('The owner whose events are sent, or null for all owners.'),
        authorization: authorization
          .nullable()
          .optional()
          .describe(
            'The `Authorization` header, or null for none. If there is one, a change of `url` requires this field.',
          ),
        paused: z.boolean().optional(),
        takeOver: z.literal(true).optional().describe('Makes you its creator, in place of those who set it up.'),
      })
      .meta({ id: 'WebhookChanges' }),
    response: { status: 200, description: 'The updated webhook.', schema: webhook },
    errors: ['notFound', 'preconditionFailed'],
  }),
  rotateWebhookSecret: operation({
    ...byId,
    method: 'POST',
    path: '/api/v1/webhooks/{id}:rotate',
    summary: 'Replace the secret of a webhook',
    description:
      'The webhook keeps its position. During the overlap, each request has a signature from both secrets, and another rotation must have an overlap of 0.',
    headers: ['idempotencyKey'],
    body: z
      .strictObject({
        overlapSeconds: z
          .int()
          .min(0)
          .max(webhookLimits.maxOverlapSeconds)
          .default(86_400)
          .describe('How long the previous secret is still used.'),
      })
      .meta({ id: 'WebhookRotation' }),
    response: { status: 200, description: 'The webhook and its new secret.', schema: withSecret },
    errors: ['notFound', 'conflict', 'preconditionFailed'],
  }),
  deleteWebhook: operation({
    ...byId,
    method: 'DELETE',
    summary: 'Delete a webhook',
    response: { status: 204, description: 'The webhook was deleted.' },
  }),
  testWebhook: operation({
    ...byId,
    method: 'POST',
    path: '/api/v1/webhooks/{id}:test',
    summary: 'Send a test event',
    description: 'Sends one `webhook.test` event from the responding node, even if the webhook is paused.',
    isAtMostOnce: true,
    response: { status: 200, description: 'The result, whether or not the receiver succeeded.', schema: webhookResult },
  }),
};
