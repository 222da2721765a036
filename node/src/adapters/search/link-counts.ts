// SPDX-License-Identifier: Apache-2.0
// Counts a batch of new links by creator and tag, so that each row of those tables is written once per batch.
import type { StatementSync } from 'node:sqlite';
import type { Entry } from './index-rows.ts';

const addToCreator = `
  INSERT INTO creators VALUES (?, ?, ?, ?)
  ON CONFLICT DO UPDATE SET count = count + excluded.count, imported = imported + excluded.imported`;
const addToTag = 'INSERT INTO tags VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET count = count + excluded.count';

export function addCounts(entries: readonly Entry[], prepare: (sql: string) => StatementSync): void {
  for (const [status, ofStatus] of Map.groupBy(entries, ({ link }) => link.status))
    for (const [creatorId, own] of Map.groupBy(ofStatus, ({ link }) => link.creatorId)) {
      const imported = own.reduce((sum, entry) => sum + entry.imported, 0);
      prepare(addToCreator).run(creatorId, status, own.length, imported);
      for (const [tag, count] of tagCounts(own)) prepare(addToTag).run(creatorId, tag, status, count);
    }
}

function tagCounts(entries: readonly Entry[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { link } of entries) for (const tag of link.tags ?? []) counts.set(tag, (counts.get(tag) ?? 0) + 1);
  return counts;
}
