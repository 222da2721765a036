// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, zstdDecompressSync } from 'node:zlib';
import { fromHex, toHex } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { encodeResult } from './results/result-codec.ts';
import { decodeShardState, encodeShardState } from './state/shard-state.ts';
import { TestShard } from './testing/test-shard.ts';

/**
 * A sequence of log entries and the effects that they had in a released version. compat/tools/make-effects.ts writes
 * this data. All bytes are in hex.
 */
interface History {
  /** The shard's initial state. Set only for a shard that results from a split. */
  readonly initial?: string;
  readonly entries: readonly {
    readonly data: readonly string[];
    readonly results: readonly string[];
    /** The state hash after the entries. */
    readonly hash: string;
  }[];
  /** The state of the shard at the end. */
  readonly state: string;
}

// During an upgrade, replicas of the old and the new release apply the same entries. A code change that fails this test
// needs a feature level (docs/adr/0034-feature-levels.md). Never change the test data.
it.each(['0.1', '0.2', '0.3', '0.4', '0.5', '0.6', '0.7', '0.8', '0.9', '0.10', '0.11'])(
  'entries have the same effects and results as in release %s',
  (release) => {
    const file = join(import.meta.dirname, 'testdata', `effects-${release}.json`);
    const json = existsSync(`${file}.gz`)
      ? gunzipSync(readFileSync(`${file}.gz`))
      : zstdDecompressSync(readFileSync(`${file}.zst`));
    const histories = JSON.parse(json.toString()) as readonly History[];
    expect(histories.length).toBeGreaterThan(0);
    for (const [i, { initial, entries, state }] of histories.entries()) {
      const shard = new TestShard(1, initial === undefined ? undefined : decodeShardState(fromHex(initial)));
      shard.state.confState = { ...shard.state.confState, voters: [1, 2, 3] };
      for (const { data, results, hash } of entries) {
        const next = shard.state.appliedIndex + 1;
        const applied = shard.applyEntries(data.map((hex, n) => ({ index: next + n, term: 1, data: fromHex(hex) })));
        const where = `history ${i}, entry ${next}`;
        expect(
          applied.map((result) => toHex(encodeResult(result))),
          where,
        ).toEqual(results);
        expect(shard.state.stateHash, where).toBe(hash);
      }
      expect(toHex(encodeShardState(shard.state))).toBe(state);
    }
  },
);
