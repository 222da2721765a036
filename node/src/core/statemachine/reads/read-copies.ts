// SPDX-License-Identifier: Apache-2.0
// Reads raw rows, to copy them to the target shards of a split or merge.
import { compareBytes, emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import type { CopiedRow } from '../rows/copied-row.ts';
import { idempotencyKey, keySuffix, namespaces, noGeneration } from '../rows/keys.ts';
import { decodeKvValue } from '../rows/kv-row.ts';
import { hotScan } from '../state/generations.ts';
import type { HotPage, HotScan } from '../state/generations.ts';
import type { ShardState } from '../state/shard-state.ts';
import type { ReadResultOf, WantedRows } from './base/reads.ts';
import { getRow, scanRows } from './base/tiers.ts';
import type { Tiers } from './base/tiers.ts';

/**
 * The maximum number of rows per response. Each response becomes one log entry, and applying this many rows blocks the
 * engine for about 10 ms.
 */
export const copyMaxRows = 1000;
const copyMaxBytes = 512 * 1024;
/**
 * The maximum number of `tail` requests per response. Each may need a page from the chunks, and all those pages are in
 * memory at once.
 */
const tailsMax = 64;
const tailPage = { limit: 32, maxBytes: 128 * 1024, reverse: true };

interface CopyPage {
  readonly rows: readonly CopiedRow[];
  readonly rest?: WantedRows | undefined;
}

export function readCopies(tiers: Tiers, state: ShardState, wanted: readonly WantedRows[]): ReadResultOf<'copyRows'> {
  const rows: CopiedRow[] = [];
  const rest: WantedRows[] = [];
  let [bytes, tails] = [0, 0];
  for (const one of wanted) {
    if (rows.length >= copyMaxRows || bytes >= copyMaxBytes || tails >= tailsMax) {
      rest.push(one);
      continue;
    }
    if (one.kind === 'tail') tails++;
    const part = readers[one.kind](one.isHot === true ? { ...tiers, cold: undefined } : tiers, one, state);
    if (part.rest !== undefined) rest.push(part.rest);
    for (const row of part.rows) {
      rows.push(row);
      bytes += row.suffix.length + (row.value?.length ?? 0);
    }
  }
  return { kind: 'copyRows', rows, rest, revision: state.revision };
}

const readers: Record<WantedRows['kind'], (tiers: Tiers, wanted: WantedRows, state: ShardState) => CopyPage> = {
  row(tiers, { namespace, suffix, isHot }, { idempotencyEpochs }) {
    const value =
      namespace === namespaces.idempotency
        ? tiers.reader
            .getMany(idempotencyEpochs.map((epoch) => idempotencyKey(tiers.scope, epoch, suffix)))
            .find(Boolean)
        : getRow(tiers, namespace, suffix);
    return { rows: isHot === true && value === undefined ? [] : [{ namespace, suffix, value }] };
  },

  range(tiers, wanted, state) {
    const { namespace, suffix: gte, lt } = wanted;
    if (lt !== undefined && compareBytes(gte, lt) >= 0) return { rows: [] };
    const scan = { gte, lt, limit: copyMaxRows, maxBytes: copyMaxBytes };
    const isIdempotency = namespace === namespaces.idempotency;
    const page = isIdempotency ? scanIdempotency(tiers, scan, state) : scanRows(tiers, namespace, scan);
    const last = page.more ? page.rows.at(-1) : undefined;
    return {
      rows: page.rows.map(({ key, value }) => ({ namespace, suffix: isIdempotency ? key.subarray(8) : key, value })),
      rest: last && { ...wanted, suffix: keyAfter(last.key) },
    };
  },

  tail(tiers, wanted) {
    const { namespace, suffix: gte, lt, afterRevision = 0 } = wanted;
    const page = scanRows(tiers, namespace, { gte, lt, ...tailPage });
    const firstOld = page.rows.findIndex(({ value }) => decodeKvValue(value).revision <= afterRevision);
    const added = firstOld === -1 ? page.rows : page.rows.slice(0, firstOld);
    const last = page.more && firstOld === -1 ? page.rows.at(-1) : undefined;
    return {
      rows: added.map(({ key, value }) => ({ namespace, suffix: key, value })),
      rest: last && { ...wanted, lt: last.key },
    };
  },
};

/** Scans the idempotency rows of the live epochs. Each returned key is prefixed with its epoch. */
function scanIdempotency(tiers: Tiers, scan: HotScan, { idempotencyEpochs }: ShardState): HotPage {
  const oldest = keySuffix(idempotencyKey(tiers.scope, idempotencyEpochs.at(-1) ?? 0, emptyBytes));
  const gte = compareBytes(scan.gte, oldest) > 0 ? scan.gte : oldest;
  return hotScan({ ...tiers, generations: [{ id: noGeneration }] }, namespaces.idempotency, { ...scan, gte });
}
