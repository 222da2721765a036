// SPDX-License-Identifier: Apache-2.0
import type { Json } from '@shortlink/api/operation.ts';
import type { auditEvent } from '@shortlink/api/resources/events.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { isLinkEvent } from '@shortlink/common/admin/audit-events.ts';
import type { EventDetails } from '@shortlink/common/admin/audit-events.ts';
import { destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import type { AuditEvent } from '../../core/statemachine/rows/event-row.ts';
import { splitCredential } from '../../services/admin/audit-log/session-credential.ts';

export function eventJson(event: AuditEvent): Json<typeof auditEvent> {
  const { id, type, actor, subject, target, url, otherDestinations, creatorId, outcome, externalId, clicks } = event;
  const { credential, signInMethod } = splitCredential(event.credential);
  return {
    id,
    type,
    time: formatTimestamp(event.timeMs),
    actor,
    credential,
    signInMethod,
    subject,
    revision: isLinkEvent(type) && clicks === undefined ? event.revision : undefined,
    fields: event.fields.length > 0 ? event.fields : undefined,
    url,
    destinations: otherDestinations && [...destinationsOf({ url }), ...otherDestinations],
    creatorId,
    externalId,
    clicks: clicks?.count,
    clickedAt: clicks && formatTimestamp(clicks.atMs),
    outcome,
    target,
    details: event.details === undefined ? undefined : (JSON.parse(event.details) as EventDetails),
  };
}
