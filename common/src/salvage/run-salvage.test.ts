// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { CliError } from '../cli/exit-codes.ts';
import type { SalvageRequest, SalvageResult, ShardCopy } from './messages.ts';
import { runSalvage } from './run-salvage.ts';
import type { Member, SalvageOptions } from './run-salvage.ts';
import { salvageText } from './salvage-command.ts';

const nodes = ['a', 'b', 'c', 'd', 'e'].map((name) => ({ id: `id-${name}`, name, isOut: false }));
const on = (names: string) => Array.from(names, (name) => ({ nodeId: `id-${name}`, isLearner: false }));
const cluster = {
  clusterId: 'old',
  nodes: [{ id: 'id-replaced', name: 'c', isOut: true }, ...nodes],
  shards: ['abc', 'acd', 'cde', 'cde'].map((names, i) => ({ id: i + 1, replicas: on(names) })),
};
const copy = (shard: number, term: number, index: number): ShardCopy => ({ shard, term, index, timeMs: 1000 * index });
const result = (...replicas: readonly ShardCopy[]): SalvageResult => ({
  url: 's3://bucket',
  isLocal: false,
  replicas,
  divergedShards: [],
  options: [],
  isDefaultSource: true,
  checkpoints: [copy(2, 1, 4), copy(3, 1, 3)],
});

function salvage(options: Partial<SalvageOptions<Member>> = {}, silent?: string, known = cluster) {
  const requests: SalvageRequest[] = [];
  let ids = 0;
  const report = runSalvage(known, {
    lost: ['c', 'id-d', 'e', 'e'],
    dryRun: false,
    bucket: undefined,
    newId: () => String(ids++),
    pause: async () => {},
    onProgress: () => {},
    call: async ({ name }, request) => {
      if (name === silent) throw new CliError('unavailable', 'connection refused');
      if (requests.push(request) === 1) return { rowsWritten: 0 };
      return { rowsWritten: 1, result: name === 'a' ? result(copy(1, 1, 9), copy(2, 1, 5)) : result(copy(1, 2, 7)) };
    },
    ...options,
  });
  return { report, requests };
}

describe('runSalvage', () => {
  it('reports the newest copy of each shard and the data that may be missing', async () => {
    const { report, requests } = salvage();
    expect(salvageText(await report, 'next').split('\n\n')[1]).toMatchInlineSnapshot(`
      "SHARD  SOURCE  TERM  INDEX  KEPT UNTIL                MAY BE MISSING
      1      b       2     7      1970-01-01T00:00:07.000Z  nothing
      2      a       1     5      1970-01-01T00:00:05.000Z  later writes
      3      bucket  1     3      1970-01-01T00:00:03.000Z  later writes
      4      none    0     0      -                         ALL DATA"
    `);
    expect(salvageText(await report, 'next')).toMatch(/Warning: Access that was withdrawn .* purged/);
    expect(requests.map(({ dryRun }) => dryRun)).toEqual([true, true, true, false, false]);
    expect(requests[0]).toMatchObject({ lostNodeIds: ['id-c', 'id-d', 'id-e'], survivorNodeIds: ['id-a', 'id-b'] });
  });

  it.each([true, false])('shows a survivor’s warning about the object store (dry run: %s)', async (dryRun) => {
    const { report } = salvage({
      dryRun,
      call: async ({ name }) => ({
        rowsWritten: 0,
        result: { ...result(), storeWarning: name === 'b' ? 'a gap' : '' },
      }),
    });
    expect(salvageText(await report, 'next').match(/^.*: warning:.*$/gm)).toEqual(['b: warning: a gap']);
  });

  it('does not count learners towards a majority', async () => {
    const learners = on('ab').map((one) => ({ ...one, isLearner: true }));
    const known = { ...cluster, shards: [{ id: 1, replicas: [...learners, ...on('c')] }] };
    expect((await salvage({}, undefined, known).report).shards).toMatchObject([{ source: 'b', isComplete: false }]);
  });

  it('no survivor leaves Raft during a dry run, or if any survivor fails its checks (SV-I3)', async () => {
    const dry = salvage({ dryRun: true });
    await dry.report;
    const failed = salvage({}, 'b');
    await expect(failed.report).rejects.toThrow(/node b \(id-b\) does not respond.*add it to --lost/s);
    expect([...dry.requests, ...failed.requests].filter(({ dryRun }) => !dryRun)).toEqual([]);
  });

  it('fails if a node is unknown or if no node survives', async () => {
    await expect(salvage({ lost: ['f'] }).report).rejects.toThrow('node "f" not found');
    await expect(salvage({ lost: ['a', 'b', 'c', 'd', 'e'] }).report).rejects.toThrow('names every node');
  });
});
