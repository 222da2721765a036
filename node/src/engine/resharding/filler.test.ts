// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { describe, expect, it } from 'vitest';
import { kvPut } from '../../core/statemachine/testing/commands.ts';
import { rangePages } from '../../services/kv/kv-range.ts';
import { newKvWriteMany } from '../../services/kv/write-many.ts';
import { linearizable, splitAt, ReshardingCluster, timeout } from './testing/resharding-cluster.ts';

describe('resharding under load', () => {
  it('copies many pages and large values while clients keep writing', { tags: ['slow'] }, async () => {
    const cluster = await ReshardingCluster.start({ config: { compactEntries: 1000, compactBytes: 1 << 26 } });
    const expected = new Map<string, string | undefined>();
    const keyOf = (i: number): string => `${i % 2 === 0 ? 'a' : 'z'}${i % 6000}`;
    let written = 0;
    const writeSome = async (): Promise<void> => {
      const requests = Array.from({ length: 1500 }, () => {
        const [key, value] = [keyOf(written), ++written % 7 === 0 ? undefined : `${written}`];
        expected.set(key, value);
        return { key: utf8(key), value: value === undefined ? undefined : utf8(value) };
      });
      await newKvWriteMany(cluster.dependencies)(requests, timeout, (_, { ok }) => expect(ok).toBe(true));
    };
    for (let i = 0; i < 4; i++) await cluster.chunks.atRest(writeSome());
    for (const key of ['b', 'c', 'y']) {
      expected.set(key, key.repeat(limits.kvValueMaxBytes));
      await cluster.write(kvPut(key, key.repeat(limits.kvValueMaxBytes)));
    }

    await cluster.begin(splitAt(1, 'm'));
    const load = async (): Promise<void> => {
      while (cluster.map.succession !== undefined) await writeSome();
    };
    await cluster.chunks.atRest(load());
    expect(cluster.ids).toEqual([2, 3]);
    const found = new Map<string, string>();
    const readAll = async (): Promise<void> => {
      for await (const rows of rangePages(cluster.dependencies, { reverse: false, keysOnly: false }, linearizable))
        for (const { key, value } of rows) found.set(fromUtf8(key), fromUtf8(value));
    };
    await cluster.chunks.atRest(readAll());
    expect(found).toEqual(new Map([...expected].filter(([, value]) => value !== undefined)));
  });
});
