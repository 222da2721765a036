// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import type { FakeResponse } from '../../testing/fake-api.ts';
import { runCli } from '../../testing/fake-io.ts';
import { apiWith } from '../../testing/test-api.ts';

const job = (fields: Readonly<Record<string, unknown>>) => ({
  id: 7,
  state: 'done',
  progress: { shards: 1, shardsDone: 0, bytes: 100, bytesDone: 10 },
  collections: [],
  scrubs: [],
  ...fields,
});
const running = { status: 202, body: job({ state: 'running' }) };
const done = (fields: Readonly<Record<string, unknown>>): FakeResponse => ({ status: 200, body: job(fields) });

describe('chunk gc', () => {
  const collections = [
    {
      shard: 1,
      objects: [
        { name: 'old', sizeBytes: 5, standing: 'garbage', waitsFor: null },
        { name: 'young', sizeBytes: 6, standing: 'garbage', waitsFor: 'age' },
      ],
      pending: 3,
      foreign: 0,
      abortedUploads: 1,
    },
  ];

  test(
    'polls the node that runs the job, and shows which objects were deleted and which were kept',
    { tags: ['slow'] },
    async () => {
      const unavailable = 'http://127.0.0.1:1';
      const api = await apiWith(running, running, done({ collections }));
      const result = await runCli(['chunk', 'gc', '--api', `${unavailable},${api.url}`]);
      expect(result).toMatchObject({ exitCode: 0, err: '' });
      expect(result.out).toMatch(/^1 +old +5 +garbage +deleted$/m);
      expect(result.out).toMatch(/^1 +young +6 +garbage +stays: it was replaced too recently$/m);
      expect(result.out).toMatch(/^1 +3 +0 +1$/m);
      expect(api.seen.map(({ method, url }) => `${method} ${url}`)).toEqual([
        'POST /api/v1/admin/chunks:gc',
        'GET /api/v1/admin/chunks/job',
        'GET /api/v1/admin/chunks/job',
      ]);
      expect(api.seen[0]?.body).toEqual({ dryRun: false });
    },
  );

  test('does not retry on a second node when the first is slow', { tags: ['slow'] }, async () => {
    const slow = await apiWith({ status: 200, body: job({ collections }), afterMs: 4000 });
    const next = await apiWith(done({ collections }));
    expect(await runCli(['chunk', 'gc', '--api', `${slow.url},${next.url}`])).toMatchObject({ exitCode: 0, err: '' });
    expect([slow.seen.length, next.seen.length]).toEqual([1, 0]);
  });

  test('requests a dry run with --dry-run, and prints JSON', async () => {
    const api = await apiWith(done({ collections }));
    const result = await runCli(['chunk', 'gc', '--dry-run', '--output', 'json', '--api', api.url]);
    expect(result.exitCode).toBe(0);
    expect(JSON.parse(result.out)).toEqual({ dryRun: true, shards: collections });
    expect(api.seen[0]?.body).toEqual({ dryRun: true });
  });

  test(
    'reports an error if the job conflicts with another, fails or times out, or if the node restarts',
    { tags: ['slow'] },
    async () => {
      const problem = { title: 'Name already in use', detail: 'this node has such a job already' };
      const busy = await apiWith({ status: 409, body: problem });
      expect(await runCli(['chunk', 'gc', '--api', busy.url])).toMatchObject({ exitCode: 4, out: '' });
      const failed = await apiWith(running, done({ state: 'failed', message: 'the store is unavailable' }));
      expect(await runCli(['chunk', 'gc', '--api', failed.url])).toMatchObject({
        exitCode: 5,
        err: expect.stringContaining('the store is unavailable'),
      });
      const restarted = await apiWith(running, done({ id: 1 }));
      expect((await runCli(['chunk', 'gc', '--api', restarted.url])).err).toContain('restarted');
      const slow = await apiWith(running);
      const late = await runCli(['chunk', 'gc', '--timeout', '2000ms', '--api', slow.url]);
      expect(late).toMatchObject({ exitCode: 5, err: expect.stringContaining('still running') });
    },
  );
});

describe('chunk scrub', () => {
  const finding = (problem: string, repair: string | null) => ({
    name: `a ${problem} one`,
    problem,
    repair,
    detail: 'x',
  });
  const scrub = (...findings: readonly unknown[]) => [
    { shard: 1, checkedObjects: 4, checkedBytes: 100, findings, pending: 0, foreign: 0 },
  ];
  const scrubbed = async (findings: readonly unknown[], ...flags: readonly string[]) => {
    const api = await apiWith(running, done({ scrubs: scrub(...findings) }));
    return runCli(['chunk', 'scrub', ...flags, '--api', api.url]);
  };

  test('exits with 0 if no damage is found, or if all damage was repaired', async () => {
    expect(await scrubbed([])).toMatchObject({
      exitCode: 0,
      err: '',
      out: expect.stringMatching(/^1 +4 +100 +0 +0 +0$/m),
    });
    const repaired = await scrubbed([finding('missing', 'repaired'), finding('extra', null)], '--repair');
    expect(repaired).toMatchObject({ exitCode: 0, err: '' });
    expect(repaired.out).toMatch(/^1 +a missing one +missing +repaired +x$/m);
  });

  test('fails if an object is corrupt, unrepairable or unreadable', async () => {
    expect(await scrubbed([finding('corrupt', null)])).toMatchObject({
      exitCode: 1,
      err: expect.stringContaining('--repair'),
    });
    expect(await scrubbed([finding('missing', 'lost')], '--repair')).toMatchObject({
      exitCode: 1,
      err: expect.stringContaining('no node has an intact copy'),
    });
    expect(await scrubbed([finding('unreadable', null)])).toMatchObject({ exitCode: 5 });
  });

  test('prints the JSON report even if the scrub finds damage', async () => {
    const result = await scrubbed([finding('missing', null)], '--output', 'json');
    expect(result.exitCode).toBe(1);
    expect(JSON.parse(result.out)).toEqual({ repair: false, shards: scrub(finding('missing', null)) });
  });
});
