// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { kvPut } from '../../core/statemachine/testing/commands.ts';
import { rangePages } from '../../services/data/kv/kv-range.ts';
import { newKvWriteMany } from '../../services/data/kv/write-many.ts';
import { ProposalPace } from '../host/proposal-pace.ts';
import { Filler } from './filler.ts';
import { linearizable, splitAt, ReshardingCluster, timeout } from './testing/resharding-cluster.ts';

describe('resharding under load', () => {
  it('keeps the source shard throttled during a round that takes longer than a throttle lasts', async () => {
    const cluster = await ReshardingCluster.start();
    const { clock, timers } = cluster.node.context;
    const throttle = vi.spyOn(ProposalPace.prototype, 'throttle');
    const lapses: number[] = [];
    let rounds = 0;
    // These fillers are far behind, and each of their rounds waits five seconds for a read.
    const open = vi.spyOn(Filler, 'open').mockImplementation(async () => {
      const round = async () => {
        for (let step = 0; step < 10; step++) {
          await new Promise<void>((resolve) => void timers.after(500, resolve));
          const renewedAtMs = throttle.mock.lastCall?.[0];
          if (renewedAtMs !== undefined) lapses.push(clock.monotonicMs() - renewedAtMs);
        }
        rounds++;
        return { isScanned: false, changedRows: 50_000, changedBytes: 0, finalFor: undefined };
      };
      return { round } as Filler;
    });
    onTestFinished(() => [throttle, open].forEach((spy) => spy.mockRestore()));
    await cluster.begin(splitAt(1, 'm'));
    await cluster.chunks.untilAtRest('two rounds of both fillers', () => rounds >= 4);
    expect(lapses).not.toEqual([]);
    expect(Math.max(...lapses)).toBeLessThan(2000);
  });

  it('is abandoned if it has not caught up five minutes after the scan, and the source shard keeps serving', async () => {
    const cluster = await ReshardingCluster.start();
    const { timers } = cluster.node.context;
    const propose = vi.spyOn(cluster.node.engine.member.driver, 'propose');
    let rounds = 0;
    // These fillers make progress in every two-minute round, but their backlog never shrinks.
    const open = vi.spyOn(Filler, 'open').mockImplementation(async ({ onProgress }) => {
      const round = async () => {
        await new Promise<void>((resolve) => void timers.after(120_000, resolve));
        onProgress();
        rounds++;
        return { isScanned: true, changedRows: 50_000, changedBytes: 0, finalFor: undefined };
      };
      return { round } as Filler;
    });
    onTestFinished(() => open.mockRestore());
    const id = await cluster.begin(splitAt(1, 'm'));
    await cluster.chunks.untilAtRest('the split ends', () => cluster.map.succession === undefined, 10_000);
    // Each of the two fillers scans in its first round, and exceeds the limit three rounds later.
    expect(rounds).toBe(2 * 4);
    const reason = 'writes arrive faster than they can be copied';
    expect(propose).toHaveBeenCalledWith({ type: 'abandonSuccession', id, reason });
    expect(cluster.ids).toEqual([1]);
    expect(await cluster.write(kvPut('k', 'v'))).toMatchObject([{ kind: 'kv' }]);
  });

  it('keeps the throttle in the quiet rounds after a large batch of clicks', async () => {
    const cluster = await ReshardingCluster.start();
    const { timers } = cluster.node.context;
    const throttle = vi.spyOn(ProposalPace.prototype, 'throttle');
    let rounds = 0;
    const open = vi.spyOn(Filler, 'open').mockImplementation(async () => {
      const round = async () => {
        await new Promise<void>((resolve) => void timers.after(500, resolve));
        return { isScanned: false, changedRows: 64, changedBytes: rounds++ === 0 ? 2 ** 24 : 0, finalFor: undefined };
      };
      return { round } as Filler;
    });
    onTestFinished(() => [throttle, open].forEach((spy) => spy.mockRestore()));
    await cluster.begin(splitAt(1, 'm'));
    await cluster.chunks.untilAtRest('five rounds of both fillers', () => rounds >= 10);
    throttle.mockClear();
    await cluster.chunks.untilAtRest('five more rounds', () => rounds >= 20);
    expect(throttle).toHaveBeenCalled();
  });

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
      for await (const rows of rangePages(
        cluster.dependencies,
        { reverse: false, keysOnly: false },
        { ...linearizable, pageTimeoutMs: 20_000 },
      ))
        for (const { key, value } of rows) found.set(fromUtf8(key), fromUtf8(value));
    };
    await cluster.chunks.atRest(readAll());
    expect(found).toEqual(new Map([...expected].filter(([, value]) => value !== undefined)));
  });
});
