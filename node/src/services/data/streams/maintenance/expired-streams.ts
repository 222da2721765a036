// SPDX-License-Identifier: Apache-2.0
// Deletes a shard's expired streams, which notifies watchers and removes their index rows.
import { assert } from '@shortlink/common/assert.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { retentionNowMs } from '../../../../core/cluster/retention-hold.ts';
import { reminderOf, remindersPrefix } from '../../../../core/statemachine/rows/stream-index.ts';
import { readWithin } from '../../../../ports/deadline.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';

const timeoutMs = 30_000;
const pageNames = 200;

/**
 * Deletes the shard's expired streams. Each stream with an expiry has a reminder row, ordered by due time. The scan
 * stops at the first reminder that is not due, so unexpired streams cost nothing.
 * @throws ServiceError
 */
export async function collectExpiredStreams({ shards, clock }: ServiceDependencies, shard: ShardId): Promise<void> {
  const nowMs = retentionNowMs(shards.map(), clock.nowMs());
  for (let after: string | undefined = ''; after !== undefined;) {
    const options = readWithin(clock, timeoutMs);
    const [page] = await shards.read(
      shard,
      [{ type: 'streams', prefix: remindersPrefix, after, limit: pageNames }],
      options,
    );
    assert(page?.kind === 'streams', 'a stream listing returns names');
    const due = page.names.map(reminderOf).filter(({ dueMs }) => dueMs <= nowMs);
    const commands = due.map(({ name, dueMs }) => ({ type: 'collectStream', name, dueMs }) as const);
    if (commands.length > 0) await shards.write(shard, commands, options);
    if (due.length < page.names.length) return;
    after = page.next;
  }
}
