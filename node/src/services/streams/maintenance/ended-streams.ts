// SPDX-License-Identifier: Apache-2.0
// Collects the streams of a shard that have ended by their time, so that watchers learn of it and their names leave the index.
import { assert } from '@shortlink/common/assert.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { reminderOf, remindersPrefix } from '../../../core/statemachine/rows/stream-index.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';

const options = { timeoutMs: 30_000, consistency: 'linearizable' } as const;
const pageNames = 200;

/** Reads reminders up to the first that is not due, however many streams there are. @throws ServiceError */
export async function collectEndedStreams({ shards, clock }: ServiceDependencies, shard: ShardId): Promise<void> {
  const nowMs = clock.nowMs();
  for (let after: string | undefined = ''; after !== undefined;) {
    const [page] = await shards.read(
      shard,
      [{ type: 'streams', prefix: remindersPrefix, after, limit: pageNames }],
      options,
    );
    assert(page?.kind === 'streams', 'a read of names is answered with them');
    const due = page.names.map(reminderOf).filter(({ dueMs }) => dueMs <= nowMs);
    const commands = due.map(({ name, dueMs }) => ({ type: 'collectStream', name, dueMs }) as const);
    if (commands.length > 0) await shards.write(shard, commands, options);
    if (due.length < page.names.length) return;
    after = page.next;
  }
}
