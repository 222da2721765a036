// SPDX-License-Identifier: Apache-2.0
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { isEven } from '../../core/balance/key-sample.ts';
import type { Cut, KeySpan } from '../../core/balance/key-sample.ts';
import type { ClusterMap, ShardInfo } from '../../core/cluster/cluster-map.ts';
import { readShape } from '../../core/cluster/map-codec.ts';
import { validateResharding } from '../../core/cluster/resharding-steps.ts';
import { sizeOf } from '../../core/cluster/shard-load.ts';
import { middleCode } from '../../core/links/codes/code-space.ts';
import type { AdminResponse, LoadReport } from '../../ports/admin.ts';
import { isCutReport, isLoadReport } from '../balance/probe-messages.ts';
import type { CutRequest } from '../balance/probe-messages.ts';
import type { Router } from '../host/router.ts';
import { ShardCalls, StepError } from '../resharding/shard-calls.ts';
import { encodeGroupCommand } from './group-control.ts';

/** Kept short, so that a hung leader does not delay a listing for long. */
const loadTimeoutMs = 1000;
/** A smaller shard has too few rows to predict its future keys, so it is split in the middle of its range. */
const representativeBytes = 4 * 1024;
/** A smaller shard is also split there if its sample has no even cut, as when all of its rows are in one block. */
const smallBytes = 64 * 1024;

/** Queries shard leaders for their load and cut points. It works on any node. */
export class ShardInspector {
  readonly #router: Router;
  readonly #calls: ShardCalls;

  constructor(router: Router) {
    this.#router = router;
    this.#calls = new ShardCalls(router);
  }

  /** Omits shards whose leader does not respond. */
  async loads(shards: readonly ShardInfo[]): Promise<readonly LoadReport[]> {
    const payload = encodeGroupCommand({ type: 'load' });
    const replies = await Promise.all(
      shards.map(async ({ id }) =>
        this.#router.call({ kind: 'control', shard: id, payload, timeoutMs: loadTimeoutMs }),
      ),
    );
    return replies.flatMap((reply) => (reply && readShape(reply, isLoadReport)) ?? []);
  }

  /**
   * Returns the best split key that keeps all keys written in multi-key batches (`batchSpan`) in one shard. Unless
   * `mayCutKeys` is set, all keys of the key-value API must also stay in one shard.
   * @throws StepError if the shard cannot respond yet.
   */
  async safeCut(shard: ShardInfo, by: CutRequest['by'], mayCutKeys: boolean): Promise<Cut | undefined> {
    const { batchSpan } = (await this.#calls.read(shard.id, { type: 'copyState', after: undefined })).state;
    const bounds = mayCutKeys
      ? []
      : await Promise.all([false, true].map(async (isLast) => this.#outerKey(shard, isLast)));
    const keys = [...bounds, batchSpan?.least, batchSpan?.greatest]
      .filter((key) => key !== undefined)
      .sort(compareBytes);
    const [first, last] = [keys[0], keys.at(-1)];
    return this.#cut(shard.id, by, first && last && { first, last });
  }

  /**
   * Chooses the split key for a manual split. If every even split would separate keys of the key-value API, an even
   * split key is returned anyway. When the split is started, that key is checked against the range of keys written in
   * multi-key batches, and any conflict is reported.
   */
  async chooseCut(map: ClusterMap | undefined, id: ShardId, force: boolean): Promise<AdminResponse> {
    if (map === undefined) return { type: 'unavailable', message: 'the cluster has not formed yet' };
    const shard = map.shards.find((one) => one.id === id);
    if (shard === undefined || map.succession !== undefined) {
      const objection = validateResharding(map, { kind: 'split', shard: id, at: new Uint8Array(0) });
      return { type: 'refused', message: objection ?? `shard ${id} not found` };
    }
    try {
      const at = await this.#manualCut(shard, force);
      const message = `shard ${id} has too few different keys to choose a split key; specify one`;
      return at === undefined ? { type: 'refused', message } : { type: 'cut', at };
    } catch (error) {
      if (error instanceof StepError) return { type: 'unavailable', message: `${error.message}; try again` };
      throw error;
    }
  }

  async #manualCut(shard: ShardInfo, force: boolean): Promise<Uint8Array | undefined> {
    const [report] = await this.loads([shard]);
    const middle = middleCode(shard);
    const bytes = report === undefined ? Infinity : sizeOf(report.load);
    if (bytes < representativeBytes && middle !== undefined) return middle;
    const preferred = force ? await this.#cut(shard.id, 'size', undefined) : await this.safeCut(shard, 'size', false);
    if (isEven(preferred)) return preferred.at;
    if (bytes < smallBytes && middle !== undefined) return middle;
    return (await this.#cut(shard.id, 'size', undefined))?.at;
  }

  /**
   * Returns the shard's first or last key in the key-value API. If the scan stops within a long run of deleted keys,
   * returns the position at which the scan stopped.
   */
  async #outerKey({ id, start, end }: ShardInfo, reverse: boolean): Promise<Uint8Array | undefined> {
    const size = { limit: 1, maxBytes: limits.rangePageMaxBytes };
    const page = await this.#calls.read(id, { type: 'kvRange', gte: start, lt: end, reverse, keysOnly: true, ...size });
    return page.rows[0]?.key ?? page.skippedTo;
  }

  async #cut(shard: ShardId, by: CutRequest['by'], keepTogether: KeySpan | undefined): Promise<Cut | undefined> {
    const report = readShape(
      await this.#calls.control(shard, encodeGroupCommand({ type: 'cut', by, keepTogether })),
      isCutReport,
    );
    return report?.cut;
  }
}
