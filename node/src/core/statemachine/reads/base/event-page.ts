// SPDX-License-Identifier: Apache-2.0
// Defines the read of a page of events, and its result.
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import type { AuditEvent } from '../../rows/event-row.ts';

export interface EventFilter {
  readonly actor?: string | undefined;
  /** Empty or undefined for all types. */
  readonly types?: readonly EventType[] | undefined;
}

/** The events with positions in [gte, lt). */
export interface EventsRead extends EventFilter {
  readonly type: 'events';
  readonly gte: Uint8Array;
  readonly lt: Uint8Array | undefined;
  readonly reverse: boolean;
  /** The maximum number of rows to examine, whether or not they match. */
  readonly limit: number;
}

export interface EventsResult {
  readonly kind: 'events';
  readonly events: readonly AuditEvent[];
  /** The first and the last position that were examined, or undefined if there was none. */
  readonly first: Uint8Array | undefined;
  readonly last: Uint8Array | undefined;
  readonly more: boolean;
}

export const noEvents: EventsResult = { kind: 'events', events: [], first: undefined, last: undefined, more: false };

/** Returns which of the two ranges of stored events a filter needs. */
export function rangesOf({ types = [] }: EventFilter): { readonly changes: boolean; readonly clicks: boolean } {
  return {
    changes: types.length === 0 || types.some((type) => type !== 'link.clicked'),
    clicks: types.length === 0 || types.includes('link.clicked'),
  };
}

export function matchesEvent({ actor, types = [] }: EventFilter, event: Pick<AuditEvent, 'actor' | 'type'>): boolean {
  return (actor === undefined || event.actor === actor) && (types.length === 0 || types.includes(event.type));
}
