// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { isLive, resolutionOf } from '../../../core/links/reads/resolution.ts';
import type { LinkResolution } from '../../../core/links/reads/resolution.ts';
import { decodeLinkRow } from '../../../core/links/rows/link-row.ts';
import { generationKey, linkSuffix, namespaces } from '../../../core/statemachine/rows/keys.ts';
import type { ShardScope } from '../../../core/statemachine/rows/keys.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';
import type { ShardSignal } from '../../contract/shard-signal.ts';
import type { LocalChunkReader } from './local-chunk-reader.ts';
import { ShardStates } from './shard-states.ts';

/**
 * Reads a link synchronously on a serving thread. One RocksDB call looks up the link in the shard's last known
 * generations. It then fetches the shard state row, which confirms that those generations are still current, and names
 * the chunk set that holds all older rows. That row is skipped if the replica has applied nothing since it was last
 * fetched. The caller must therefore check afterwards that the slot is still in use (L-I14).
 */
export class LocalLinkReader {
  readonly #reader: KvReader;
  readonly #chunks: LocalChunkReader | undefined;
  readonly #states: ShardStates;
  readonly #pulse: ShardSignal;
  /** The pulse of each shard just before its state row was last fetched. */
  readonly #fetchedAt = new Map<ShardId, number>();

  constructor(reader: KvReader, pulse: ShardSignal, chunks: LocalChunkReader | undefined) {
    this.#pulse = pulse;
    this.#reader = reader;
    this.#chunks = chunks;
    this.#states = new ShardStates(reader);
  }

  /** Returns the target of an enabled link, even if it has expired, or undefined if this node's disk has no such link. */
  find(scope: ShardScope, code: string): LinkResolution | undefined {
    const suffix = linkSuffix(code);
    let known = this.#states.last(scope);
    // Thousands of writes occur between seals, so one retry with the refreshed state is enough.
    for (let round = 0; known !== undefined && round < 2; round++) {
      const { generations } = known.state;
      const keys = generations.map(({ id }) => generationKey(namespaces.link, scope, id, suffix));
      const pulse = this.#pulse.at(scope.shard);
      const isQuiet = pulse === this.#fetchedAt.get(scope.shard);
      const rows = this.#reader.getMany('state', isQuiet ? keys : [...keys, known.key]);
      if (isQuiet) {
        if (this.#pulse.at(scope.shard) !== pulse) continue;
      } else {
        const stateRow = rows.pop();
        if (stateRow === undefined) return undefined;
        known = this.#states.renewed(known, stateRow);
        this.#fetchedAt.set(scope.shard, pulse);
        if (!known.state.generations.every(({ id }, i) => id === generations[i]?.id)) continue;
      }
      const { generations: current, chunkSetVersion: version } = known.state;
      const hot = rows.find((row, i) => i < current.length && row !== undefined);
      return resolve(code, hot ?? (version === 0 ? undefined : this.#chunks?.find(scope, version, suffix)));
    }
    return undefined;
  }

  /** Returns whether a chunk may have the link. This is only a hint, because it uses the last known chunk set. */
  mayBeCold(scope: ShardScope, code: string): boolean {
    const version = this.#states.last(scope)?.state.chunkSetVersion ?? 0;
    return version > 0 && this.#chunks?.mayContain(scope, version, linkSuffix(code)) === true;
  }
}

function resolve(code: string, newest: Uint8Array | undefined): LinkResolution | undefined {
  if (newest === undefined) return undefined;
  const row = decodeLinkRow(code, newest);
  if (row.kind === 'dead') return undefined;
  // The caller checks the link's start and expiry times.
  const result = { kind: 'link', link: row.link } as const;
  const resolution = resolutionOf(row.link.validFromMs === undefined ? result : { ...result, isEarly: true });
  return isLive(resolution) ? resolution : undefined;
}
