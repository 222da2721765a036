// SPDX-License-Identifier: Apache-2.0
// The types of events in the audit log.

/** Rows store the array index, so add new types only at the end. */
export const eventTypes = [
  'link.created',
  'link.updated',
  'link.deleted',
  'link.expired',
  'link.restored',
  'link.imported',
  'link.purged',
  'link.transferred',
  'link.blocked',
  'link.unblocked',
  'session.created',
  'admin.request',
  'session.failed',
  'user.changed',
  'link.clicked',
] as const;
export type EventType = (typeof eventTypes)[number];

/** The types that a list has by default. Clicks can outnumber the changes by far. */
export const changeTypes: readonly EventType[] = eventTypes.filter((type) => type !== 'link.clicked');

/** What an event says about an access change. It must never contain a secret. */
export type EventDetails = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

/** The maximum number of events in one page. */
export const listMaxEvents = 1000;

export const eventKeepMaxDays = 3650;

/** Returns whether the subject of such an event is a link code. */
export function isLinkEvent(type: EventType): boolean {
  return type.startsWith('link.');
}
