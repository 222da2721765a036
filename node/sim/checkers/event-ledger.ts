// SPDX-License-Identifier: Apache-2.0
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import type { AuditEvent } from '../../src/core/statemachine/rows/event-row.ts';
import type { Violations } from './violations.ts';

/**
 * Records the link changes that are known to have been applied, and checks that the audit log contains exactly those
 * changes.
 */
export class EventLedger {
  readonly #violations: Violations;
  /** The changes of each link in order, as "TYPE@REVISION". */
  readonly #changesByCode = new Map<string, Set<string>>();

  /** The URL with which each link was created. */
  readonly #firstUrls = new Map<string, string>();

  constructor(violations: Violations) {
    this.#violations = violations;
  }

  get isEmpty(): boolean {
    return this.#changesByCode.size === 0;
  }

  expect(code: string, type: EventType, revision: number): void {
    this.#changesByCode.set(code, (this.#changesByCode.get(code) ?? new Set<string>()).add(`${type}@${revision}`));
  }

  expectFirstUrl(code: string, url: string): void {
    this.#firstUrls.set(code, url);
  }

  /** Stops tracking a link because the outcome of its last change is unknown. */
  abandon(code: string): void {
    this.#changesByCode.delete(code);
  }

  check(reader: string, events: readonly AuditEvent[]): void {
    const report = (message: string): void => this.#violations.add('events once', `${reader}: ${message}`);
    const eventsByCode = Map.groupBy(events, ({ subject }) => subject);
    const textOf = (code: string): string =>
      (eventsByCode.get(code) ?? []).map(({ type, revision }) => `${type}@${revision}`).join(' ');
    // Check the order of events for every link, including links of other clients. The order can be checked even if the
    // ledger does not know all of a link's changes.
    for (const [code, some] of eventsByCode)
      if (some.some(({ revision }, i) => revision <= (some[i - 1]?.revision ?? 0)))
        return report(`the events of ${code} are repeated or out of order: ${textOf(code)}`);
    for (const [code, changes] of this.#changesByCode) {
      const expected = [...changes].join(' ');
      if (textOf(code) !== expected)
        return report(`${code} should have the events [${expected}], but the audit log has [${textOf(code)}]`);
    }
    for (const { type, subject, url } of events) {
      const expected = type === 'link.created' ? this.#firstUrls.get(subject) : undefined;
      if (expected !== undefined && url !== expected)
        return report(`${subject} was created with the URL ${expected}, but its event has ${url}`);
    }
    if (new Set(events.map(({ id }) => id)).size < events.length) report('two events have the same ID');
  }
}
