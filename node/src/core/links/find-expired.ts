// SPDX-License-Identifier: Apache-2.0
import { emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { decodeIndexRow } from '../statemachine/rows/index-row.ts';
import { expiryIndexSuffix, getUint64, linkSuffix, namespaces } from '../statemachine/rows/keys.ts';
import { hotGetMany, hotScan } from '../statemachine/state/generations.ts';
import type { HotTier } from '../statemachine/state/generations.ts';
import type { StateReader, StateRow } from '../statemachine/state/state-reader.ts';
import type { CollectExpired } from './commands/collect-expired.ts';
import { decodeLinkRow } from './rows/link-row.ts';

export interface CollectContext {
  readonly reader: StateReader;
  readonly shard: ShardId;
  readonly slot: number;
  readonly state: Pick<HotTier, 'generations'>;
  /** The leader's time. Expiry is checked again with the entry's time when the command is applied. */
  readonly nowMs: number;
  /** The maximum number of commands to return. */
  readonly limit: number;
}

/**
 * Returns the commands that remove the links expired by `nowMs`, oldest first. It scans the expiry index, so it does
 * not read unexpired links.
 */
export function findExpired(context: CollectContext): CollectExpired[] {
  const { reader, shard, slot, limit } = context;
  const tier: HotTier = { reader, scope: { shard, slot }, generations: context.state.generations };
  const lt = expiryIndexSuffix(context.nowMs + 1, emptyBytes);
  const found: CollectExpired[] = [];
  let gte = emptyBytes;
  while (found.length < limit) {
    const page = hotScan(tier, namespaces.linkByExpiry, { gte, lt, limit, maxBytes: limits.rangePageMaxBytes });
    found.push(...stillExpired(tier, page.rows));
    const last = page.rows.at(-1);
    if (!page.more || last === undefined) break;
    gte = keyAfter(last.key);
  }
  return found.slice(0, limit);
}

/**
 * Returns a command for each index row whose expiry time still matches the link's expiry time. Index rows in older
 * generations may be stale.
 */
function stillExpired(tier: HotTier, rows: readonly StateRow[]): CollectExpired[] {
  const entries = rows.flatMap(({ key, value }) => {
    const code = decodeIndexRow(value);
    return code === undefined ? [] : [{ code, expiresAtMs: getUint64(key, 0) }];
  });
  const values = hotGetMany(
    tier,
    namespaces.link,
    entries.map(({ code }) => linkSuffix(code)),
  );
  return entries.flatMap(({ code, expiresAtMs }, i): CollectExpired[] => {
    const value = values[i];
    if (value === undefined) return [];
    const row = decodeLinkRow(code, value);
    if (row.kind === 'dead' || row.link.expiresAtMs !== expiresAtMs) return [];
    return [{ type: 'collectExpired', code, revision: row.link.revision, expiresAtMs }];
  });
}
