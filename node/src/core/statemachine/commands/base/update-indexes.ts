// SPDX-License-Identifier: Apache-2.0
import { equalBytes } from '@shortlink/common/bytes.ts';
import type { IndexSpec } from '../../rows/index-row.ts';
import { putRow, removeRow } from './apply-context.ts';
import type { ApplyContext } from './apply-context.ts';

/**
 * Updates the index entries of a row that changes from `before` to `after`. Undefined means that the row does not
 * exist.
 */
export function updateIndexes<Source>(
  context: ApplyContext,
  indexes: readonly IndexSpec<Source>[],
  before: Source | undefined,
  after: Source | undefined,
): void {
  for (const index of indexes) {
    const old = before === undefined ? undefined : index.entryOf(before);
    const entry = after === undefined ? undefined : index.entryOf(after);
    const isSameKey = old !== undefined && entry !== undefined && equalBytes(old.key, entry.key);
    if (old !== undefined && !isSameKey)
      removeRow(context, index.namespace, old.key, index.tombstone(context.state.revision));
    if (entry !== undefined && (!isSameKey || index.isRewritten))
      putRow(context, index.namespace, entry.key, entry.value);
  }
}
