// SPDX-License-Identifier: Apache-2.0
// Operations on the audit log.
import { eventTypes, listMaxEvents } from '@shortlink/common/admin/audit-events.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { cursor, filterWarnings, natural, nextCursor, pageLimit, timestamp, timestampMs } from '../schemas.ts';

export const eventType = z.enum(eventTypes).meta({ id: 'EventType' });

export const auditEvent = z
  .object({
    id: z.string().describe('Unique, and the same in every response.'),
    type: eventType,
    time: timestamp,
    actor: z
      .string()
      .optional()
      .describe('The token or user that made the change. Omitted for an expiry and for clicks.'),
    credential: z
      .string()
      .optional()
      .describe('What the actor authenticated with, such as `key:ID`, `key:ID/signed:ID` or `user:ID/session:ID`.'),
    signInMethod: z
      .enum(['oidc', 'invitation'])
      .optional()
      .describe('How the person signed in, if `credential` is their session.'),
    subject: z.string().describe('The code of the link, or the request that was made.'),
    revision: natural.optional().describe('The revision of the link after the change.'),
    fields: z.array(z.string()).optional().describe('The fields of the link that changed.'),
    url: z.string().optional().describe('The URL after the change. Omitted for removals, and erased by a purge.'),
    destinations: z
      .array(z.object({ field: z.string(), url: z.string() }).meta({ id: 'EventDestination' }))
      .optional()
      .describe('Every destination after the change: `url`, `expiredUrl`, `urlTemplate` and rules. Erased by a purge.'),
    creatorId: z
      .string()
      .optional()
      .describe(
        'The owner of the link after the change. Erased by a purge. Below feature level 13, only transfers and clicks have it.',
      ),
    externalId: z.string().optional().describe('The external ID of the link. Erased by a purge.'),
    clicks: natural.optional().describe('The number of clicks that a `link.clicked` event stands for.'),
    clickedAt: timestamp
      .optional()
      .describe('The time of the first of these clicks. All are in the same quarter hour.'),
    outcome: z.string().optional().describe('The result of a request: `ok`, or the kind of its error.'),
    target: z
      .string()
      .optional()
      .describe('What an access change applies to, such as `user:ID`, `key:ID` or `team:NAME`.'),
    details: z
      .record(z.string(), z.unknown())
      .optional()
      .describe('What an access change granted or removed, or the counts of failed sign-ins.'),
  })
  .meta({ id: 'AuditEvent' });

export const eventOperations = {
  listEvents: operation({
    method: 'GET',
    path: '/api/v1/events',
    tag: 'admin',
    summary: 'List or follow the audit log',
    description: 'To follow the log, repeat the request with the latest cursor and the same filters.',
    parameters: {
      code: z.string().min(1).optional().describe('Only the events of this link.'),
      actor: z.string().min(1).optional().describe('Only the events of this token name or `user:ID`.'),
      user: z
        .string()
        .regex(/^[0-9a-f]{24}$/, 'must be a user ID')
        .optional()
        .describe('Only the events of the user with this ID, including those of their API keys.'),
      type: z
        .array(eventType)
        .optional()
        .describe('Only events of these types. Defaults to all except `link.clicked`.'),
      since: timestampMs.optional().describe('Only events at or after this time.'),
      order: z.enum(['oldest', 'newest']).default('oldest').describe('Which events come first.'),
      limit: pageLimit(1, listMaxEvents),
      cursor,
    },
    response: {
      status: 200,
      description: 'A page of events. The events of each link are in order.',
      schema: z
        .object({
          events: z.array(auditEvent),
          cursor: z
            .string()
            .describe('Continues after this page. In oldest-first order, it also returns later events.'),
          nextCursor: nextCursor.describe('The same as cursor, but absent unless more is true.'),
          more: z.boolean().describe('Whether more events can be read now, even if this page is empty.'),
          missed: z.boolean().describe('Whether unread events may have expired since the given cursor was returned.'),
          warnings: filterWarnings,
        })
        .meta({ id: 'EventPage' }),
    },
    errors: ['preconditionFailed'],
    access: 'admin',
    allowsAuditors: true,
  }),
};
