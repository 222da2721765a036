// SPDX-License-Identifier: Apache-2.0
// The request that a webhook receives.
import { z } from 'zod';
import type { OutgoingRequest } from '../operation.ts';
import { timestamp } from '../schemas.ts';
import { auditEvent } from './events.ts';

const headers = {
  'webhook-id': 'The ID of the event. It is the same when an event is delivered again.',
  'webhook-timestamp': 'The time of this attempt, in seconds since the Unix epoch.',
  'webhook-signature': 'One signature for each valid secret, separated by spaces.',
};

const notice = z
  .object({
    webhookId: z.string(),
    eventId: z.string().optional().describe('The rejected event, if `events.missed` announces that it is skipped.'),
  })
  .meta({ id: 'WebhookNotice' });

const body = z
  .object({
    type: z.string().describe('The type of the event, `webhook.test` or `events.missed`.'),
    timestamp: timestamp.describe('The time of the event.'),
    data: z.union([auditEvent, notice]).describe('The event, or a notice for `webhook.test` and `events.missed`.'),
  })
  .meta({ id: 'WebhookRequest' });

export const webhookRequest: OutgoingRequest = {
  id: 'receiveEvent',
  summary: 'Receive an event',
  description: 'The cluster sends this request to each webhook, and signs it as Standard Webhooks specifies.',
  headers,
  body,
};
