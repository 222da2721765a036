// SPDX-License-Identifier: Apache-2.0
// Reads and writes the idempotency rows of the live epochs while a command is applied.
import { defined } from '@shortlink/common/assert.ts';
import { idempotencyKey } from '../../rows/keys.ts';
import { putEffect } from './apply-context.ts';
import type { ApplyContext } from './apply-context.ts';
import type { Dedup } from './dedup.ts';

export function findDedupRow({ state, tx }: ApplyContext, { key }: Dedup): Uint8Array | undefined {
  for (const epoch of state.idempotencyEpochs) {
    const row = tx.get(idempotencyKey(tx.scope, epoch, key));
    if (row !== undefined) return row;
  }
  return undefined;
}

export function putDedupRow(context: ApplyContext, { key }: Dedup, row: Uint8Array): void {
  const epoch = defined(context.state.idempotencyEpochs[0], 'current idempotency epoch');
  putEffect(context, idempotencyKey(context.tx.scope, epoch, key), row);
}
