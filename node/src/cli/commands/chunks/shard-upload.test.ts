// SPDX-License-Identifier: Apache-2.0
import { runProgram } from '@shortlink/common/cli/run.ts';
import { describe, expect, test } from 'vitest';
import { shortlink } from '../../commands.ts';
import type { FakeResponse, FakeApi } from '../../testing/fake-api.ts';
import { runCli } from '../../testing/fake-io.ts';
import { apiWith } from '../../testing/test-api.ts';

const ok = (body: unknown): FakeResponse => ({ status: 200, body });
const upload = (shard: number, sealed: number | null, waitFor: number | null) => {
  return { shard, sealedGeneration: sealed, waitForGeneration: waitFor };
};

/**
 * Builds the chunk list response for one shard. `sealed` maps each sealed generation's ID to the generation's pending
 * steps.
 */
function page(shard: number, sealed: Readonly<Record<number, readonly [string, number][]>>, isPublished = true) {
  const generations = Object.entries(sealed).map(([id, waits]) => {
    return { id: Number(id), state: 'sealed', waitsFor: waits.map(([step, missing]) => ({ step, missing })) };
  });
  const active = { id: 99, state: 'active', waitsFor: [] };
  return {
    shards: [{ shard, isPublished, generations: [active, ...generations.toReversed()], chunks: [] }],
    cursor: null,
  };
}

function requests(api: FakeApi): string[] {
  return api.seen.map(({ method, url }) => `${method} ${url}`);
}

describe('shard upload', () => {
  test('seals one shard and reports its upload state', async () => {
    const api = await apiWith(ok(upload(3, 7, 7)));
    const result = await runCli(['shard', 'upload', '3', '--api', api.url]);
    expect(result).toMatchObject({ exitCode: 0, err: '' });
    expect(result.out).toMatch(/^3 +7 +on its way$/m);
    expect(requests(api)).toEqual(['POST /api/v1/admin/shards/3:upload']);
  });

  test('seals all shards, and reports which shards had no new rows', async () => {
    const api = await apiWith(ok({ results: [upload(1, 7, 7), upload(2, null, 4), upload(3, null, null)] }));
    const result = await runCli(['shard', 'upload', '--all', '--api', api.url]);
    expect(result.exitCode).toBe(0);
    expect(result.out).toMatch(/^2 +nothing new; generation 4 is on its way$/m);
    expect(result.out).toMatch(/^3 +nothing new$/m);
    expect(requests(api)).toEqual(['POST /api/v1/admin/shards:upload']);
  });

  test("if a shard fails, exits with an error that names the shard, and still prints the other shards' results", async () => {
    const error = { title: 'Node overloaded', detail: '16 generations already wait for the object store' };
    const api = await apiWith(ok({ results: [upload(1, 7, 7), { shard: 2, error }] }));
    const result = await runCli(['shard', 'upload', '--all', '--api', api.url]);
    expect(result.exitCode).toBe(5);
    expect(result.err).toBe('shortlink: shard 2: 16 generations already wait for the object store');
    expect(result.out).toMatch(/^1 +7 +on its way$/m);
  });

  test('requires either one shard or --all', async () => {
    for (const args of [[], ['1', '--all'], ['one']])
      expect(await runCli(['shard', 'upload', ...args])).toMatchObject({ exitCode: 2 });
  });

  test('reports that no object store is configured', async () => {
    const detail = 'no object store is configured: set objectStore.url on every node';
    const api = await apiWith({
      status: 412,
      body: { title: 'Precondition failed', detail },
    });
    const result = await runCli(['shard', 'upload', '--all', '--wait', '--api', api.url]);
    expect(result.exitCode).toBe(4);
    expect(result.err).toContain('set objectStore.url');
  });
});

describe('shard upload --wait', () => {
  test('waits until the generations that the command sealed are retired, and ignores newer generations', async () => {
    const api = await apiWith(
      ok({ results: [upload(1, 7, 7), upload(2, null, null)] }),
      ok({ shards: [...page(1, { 6: [['readback', 1]], 7: [['export', 1]] }).shards, ...page(2, {}).shards] }),
      ok(page(1, { 7: [['holders', 1]], 8: [['export', 1]] })),
      { status: 503, body: { title: 'no leader' } },
      ok(page(1, { 8: [['export', 1]] })),
    );
    const result = await runCli(['shard', 'upload', '--all', '--wait', '--output', 'json', '--api', api.url]);
    expect(result).toMatchObject({ exitCode: 0, err: '' });
    expect(JSON.parse(result.out)).toEqual({
      results: [
        { ...upload(1, 7, 7), retired: true },
        { ...upload(2, null, null), retired: true },
      ],
    });
    // Once only shard 1 is pending, the command polls only that shard.
    expect(new Set(requests(api).slice(2))).toEqual(new Set(['GET /api/v1/chunks?shard=1&limit=0']));
  });

  test.each([7, null])('waits until the manifests are published (generation %s)', async (generation) => {
    const api = await apiWith(ok(upload(1, generation, generation)), ok(page(1, {}, false)), ok(page(1, {})));
    expect(await runCli(['shard', 'upload', '1', '--wait', '--api', api.url])).toMatchObject({ exitCode: 0 });
    expect(requests(api)).toHaveLength(3);
  });

  test('repeats the request for a shard whose backlog is full', async () => {
    const error = { status: 503, title: 'Node overloaded', detail: '16 generations are already waiting' };
    const api = await apiWith(
      ok({ results: [{ shard: 1, error }] }),
      { status: 503, body: error },
      ok(upload(1, 17, 17)),
      ok(page(1, {})),
    );
    const result = await runCli(['shard', 'upload', '--all', '--wait', '--api', api.url]);
    expect(result).toMatchObject({ exitCode: 0, err: '' });
    expect(result.out).toMatch(/^1 +17 +in the object store$/m);
  });

  test(
    "on timeout, reports each generation's pending steps, starting with the oldest generation",
    { tags: ['slow'] },
    async () => {
      const waits: [string, number][] = [
        ['votes', 1],
        ['export', 1],
      ];
      const api = await apiWith(ok(upload(1, 7, 7)), ok(page(1, { 6: waits, 7: [['older', 1]] })));
      const result = await runCli(['shard', 'upload', '1', '--wait', '--timeout', '2000', '--api', api.url]);
      expect(result.exitCode).toBe(5);
      expect(result.err.split('\n')).toEqual([
        'shortlink: timed out after 2000 ms; the upload continues in the background',
        'shortlink: generation 6 of shard 1 waits for digests from 1 more replica and its upload to the object store',
        'shortlink: generation 7 of shard 1 waits for 1 older generation',
      ]);
    },
  );

  test('on a terminal, shows the progress and the pending step', { tags: ['slow'] }, async () => {
    const steps = ['export', 'readback', 'placement', 'holders', 'retire'] as const;
    const api = await apiWith(
      ok(upload(1, 7, 7)),
      ...steps.map((step) => ok(page(1, { 6: [[step, 2]], 7: [['export', 1]] }))),
      ok(page(1, { 7: [['future', 1]] })),
      ok(page(1, {})),
    );
    const shown: string[] = [];
    const rewrite = (text: string) => shown.push(text);
    const io = { out: () => {}, outBytes: () => {}, isOutputGone: () => false, err: () => {}, rewrite, env: {} };
    expect(await runProgram(shortlink, ['shard', 'upload', '1', '--wait', '--api', api.url], io)).toBe(0);
    expect(shown.map((line) => line.replace(/ [█░]+ /, ' '))).toEqual([
      'generation 6 of shard 1 waits for its upload to the object store 0/10',
      'generation 6 of shard 1 waits for its uploaded object to be read back and verified 1/10',
      'generation 6 of shard 1 waits for the ring to choose the nodes that keep copies 2/10',
      'generation 6 of shard 1 waits for copies on 2 more nodes 3/10',
      'generation 6 of shard 1 waits for its rows to be removed from the hot tier 4/10',
      'generation 7 of shard 1 waits for future 5/10',
      '',
    ]);
  });
});
