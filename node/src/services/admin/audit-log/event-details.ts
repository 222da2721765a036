// SPDX-License-Identifier: Apache-2.0
import type { EventDetails } from '@shortlink/common/admin/audit-events.ts';
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { shorten } from '@shortlink/common/text/truncate.ts';
import { detailsMaxBytes } from '../../../core/statemachine/commands/events/append-event.ts';

/**
 * Returns the stored form of an event's details, without unset values and empty lists. Details that are too large are
 * shortened and marked as `truncated`, because the change would otherwise leave no event at all.
 */
export function detailsText(details: EventDetails = {}): string | undefined {
  const entries = Object.entries(details).filter(
    ([, value]) => value !== undefined && (typeof value !== 'object' || value.length > 0),
  );
  if (entries.length === 0) return undefined;
  let text = JSON.stringify(Object.fromEntries(entries));
  for (let size = 1024; !fitsUtf8(text, detailsMaxBytes); size /= 2) {
    const shortened = entries.map(([name, value]) => {
      if (typeof value === 'string') return [name, shorten(value, 1024)];
      return [name, typeof value === 'object' ? value.slice(0, size) : value];
    });
    text = JSON.stringify({ ...(size >= 1 && Object.fromEntries(shortened)), truncated: true });
  }
  return text;
}

/** Returns the distinct items that `list` lacks. */
export function missingFrom(list: readonly string[] = [], items: readonly string[] = []): string[] {
  const known = new Set(list);
  return [...new Set(items)].filter((item) => !known.has(item));
}
