// SPDX-License-Identifier: Apache-2.0
// Rejects the rows of a host that is not configured. Links cannot move to another domain later, and a code that two
// hosts share would lead to the wrong link. Another import may bring the second host, so only the user can merge one.
import type { Problem } from '../model/messages.ts';
import type { LinkRow } from './link-rows.ts';

const namedHostsMax = 100;

/** Only the rows of unknown hosts may still have a `host`. Adds those hosts to `rejected`. */
export function rejectUnknownHosts(rows: readonly LinkRow[], rejected: Set<string>): readonly LinkRow[] {
  const problems = new Map<object, Problem>();
  for (const row of rows) {
    if (row.link === undefined || row.host === undefined) continue;
    if (rejected.size < namedHostsMax) rejected.add(row.host);
    problems.set(row.names ?? row, {
      text: `${row.host} is not a configured domain`,
      remedies: [{ change: 'addDomain' }, { change: 'mergeDomains' }],
    });
  }
  if (problems.size === 0) return rows;
  // The names of a Bitly row share its click total, so they are rejected together.
  return rows.map((row) => {
    const message = row.link && problems.get(row.names ?? row);
    return message === undefined ? row : { line: row.line, status: 'invalid', message };
  });
}
