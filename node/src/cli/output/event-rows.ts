// SPDX-License-Identifier: Apache-2.0
// Formats the events of the audit log as the rows of a table.
import type { AuditEvent, Methods } from '@shortlink/client/api.gen.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';
import { actorNames } from './owner-names.ts';

export interface EventRow {
  readonly event: AuditEvent;
  /** Adds a person's name to their `user:ID`. */
  readonly nameOf?: (text: string) => string;
}

export const eventHead = ['time', 'type', 'actor', 'credential', 'subject', 'details'];

export async function namedRows(client: Methods, events: readonly AuditEvent[]): Promise<readonly EventRow[]> {
  const texts = events.flatMap(({ actor, creatorId, target, details = {} }) => [
    actor,
    creatorId,
    target,
    ...Object.values(details).flatMap(textsOf),
  ]);
  const nameOf = await actorNames(client, texts);
  return events.map((event) => ({ event, nameOf }));
}

export function eventCells({ event, nameOf = String }: EventRow): readonly string[] {
  const { time, type, actor = '-', credential = '-', subject, outcome, fields, creatorId, url, target } = event;
  const others = event.destinations?.filter(({ field }) => field !== 'url') ?? [];
  const details = [
    outcome,
    event.clicks === undefined ? undefined : `clicks=${event.clicks}`,
    fields?.join(','),
    creatorId === undefined ? undefined : `owner=${nameOf(creatorId)}`,
    url,
    event.externalId === undefined ? undefined : `externalId=${event.externalId}`,
    ...others.map((one) => `${one.field}=${one.url}`),
    target === undefined || target === subject ? undefined : nameOf(target),
    ...Object.entries(event.details ?? {}).map(([name, value]) => {
      // A person's own name may look like another person's ID, or like further details.
      const text = /name$/i.test(name) ? JSON.stringify(value) : textsOf(value).map(nameOf).join(',');
      return `${name}=${text}`;
    }),
  ].filter((one) => one !== undefined);
  const cells = [time, type, nameOf(actor), credential.replace(`${actor}/`, ''), nameOf(subject), details.join(' ')];
  return cells.map(visibleText);
}

function textsOf(value: unknown): string[] {
  return [value].flat().map(String);
}
