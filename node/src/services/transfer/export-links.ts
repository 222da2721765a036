// SPDX-License-Identifier: Apache-2.0
// Reads all links in code order. The cursor is a code, so it stays valid when shards split or merge.
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes, keyAfter, utf8 } from '@shortlink/common/bytes.ts';
import { recordLevel } from '@shortlink/common/levels.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { Link } from '../../core/statemachine/rows/link.ts';
import type { CallOptions } from '../../ports/shards.ts';
import type { OwnerRestriction } from '../links/link-fields.ts';
import type { ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap, retryMoved } from '../shared/find-shard.ts';
import { requireLevel } from '../shared/require-level.ts';
import { timeLeft } from '../shared/time-left.ts';

export interface LinkRange {
  readonly links: readonly Link[];
  /** Undefined on the last page. */
  readonly next: string | undefined;
}

export async function linksAfter(
  dependencies: ServiceDependencies,
  after: string,
  { timeoutMs, ifCreator }: CallOptions & OwnerRestriction,
): Promise<LinkRange> {
  const { shards, clock } = dependencies;
  const left = timeLeft(clock, { timeoutMs, consistency: 'linearizable' } as const);
  await requireLevel(dependencies, { level: recordLevel, feature: 'exports' }, { timeoutMs });
  const start = keyAfter(utf8(after));
  return retryMoved(async () => {
    const remaining = currentMap(shards).shards.filter(({ end }) => end === undefined || compareBytes(end, start) > 0);
    for (const { id, end } of remaining) {
      const [page] = await shards.read(id, [{ type: 'linkRange', after, limit: limits.batchMaxLinks }], left());
      assert(page?.kind === 'linkRange', 'a range read returns a range');
      const last = page.next ?? page.links.at(-1)?.code;
      if (last === undefined) continue;
      const links = page.links.filter(({ creatorId }) => (ifCreator ?? creatorId) === creatorId);
      return { links, next: page.next === undefined && end === undefined ? undefined : last };
    }
    return { links: [], next: undefined };
  });
}
