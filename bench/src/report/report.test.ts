// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { longestMount } from '../machine/machine.ts';
import { cpuRatioOf, ratioOf, typicalRound } from './comparison.ts';
import type { Comparison, Round } from './comparison.ts';
import { describeSetup } from './setup.ts';
import { renderComparisons } from './text.ts';

const round = (opsPerSecond: number, more: Partial<Round> = {}): Round => ({
  opsPerSecond,
  p50Ms: 1,
  p99Ms: 2,
  failures: 0,
  serverCores: undefined,
  loadCores: undefined,
  ...more,
});
const contender = (name: string, rounds: readonly Round[]) => ({ name, durable: 'fsync', clients: 'streams', rounds });
const comparison: Comparison = {
  workload: 'durable create',
  clients: 256,
  ours: contender('shortlink', [round(9000), round(3000), round(6000)]),
  peer: contender('etcd 3', [round(1000), round(4000), round(2000)]),
  aim: 1.5,
};
const machine = { cpus: 2, cpuModel: 'cpu', system: 'Linux', node: '24', fileSystem: 'ext4', loadAverage: 0.25 };

describe('the report', () => {
  test('takes medians of rounds and sums their failures', () => {
    const rounds = [round(1, { failures: 2, serverCores: 0.5 }), round(5, { failures: 1 }), round(3)];
    expect(typicalRound(rounds)).toMatchObject({
      opsPerSecond: 3,
      failures: 3,
      serverCores: 0.5,
      loadCores: undefined,
    });
  });

  test('compares rates within each round, so that a slowdown of the machine does not affect the ratio', () => {
    const ours = contender('shortlink', [round(9000), round(4500), round(4000)]);
    const peer = contender('etcd 3', [round(3000), round(1500), round(3000)]);
    expect(ratioOf({ ...comparison, ours, peer })).toBe(3);
  });

  test('compares the CPU time per operation within each round', () => {
    const ours = contender('with keys', [round(1000, { serverCores: 1.5 }), round(500, { serverCores: 1.5 })]);
    const peer = contender('without', [round(1000, { serverCores: 1 }), round(750, { serverCores: 1.5 })]);
    expect(cpuRatioOf({ ...comparison, ours, peer })).toBeCloseTo(1.5);
  });

  test('names the build and every non-default setting, and redacts credentials', () => {
    expect(describeSetup('a build', [], { HOME: '/' })).toBe('a build, default settings');
    expect(describeSetup('a build', ['clicks.enabled=false'], { SHORTLINK_AUTH_TOKEN: 'a=b' })).toBe(
      'a build, default settings except clicks.enabled=false, SHORTLINK_AUTH_TOKEN=…',
    );
  });

  test('shows both systems, their ratio and their durability guarantees', () => {
    const text = renderComparisons([comparison], machine);
    expect(text).toMatch(/durable create +256 +shortlink +6,000 +50 +1\.00 +2\.00 +- +- +- +0 +- +3\.00 +≥ 1\.5\n/);
    expect(text).toMatch(/durable create +256 +etcd 3 +2,000 .*0\n/);
    expect(text).toContain('etcd 3: acknowledged after fsync; streams');
  });

  test('has no ratio if there is no reference system', () => {
    const alone = { ...comparison, peer: undefined };
    expect(ratioOf(alone)).toBeUndefined();
    expect(renderComparisons([alone], machine)).not.toContain('etcd');
  });

  test('names the file system of the innermost mount', () => {
    const mounts = '/dev/a / ext4 rw 0 0\ntmpfs /tmp tmpfs rw 0 0\n/dev/b /tmp/x xfs rw 0 0\n';
    expect(longestMount(mounts, '/tmp/y')).toBe('tmpfs');
    expect(longestMount(mounts, '/tmp/x/data')).toBe('xfs');
    expect(longestMount(mounts, '/tmpx')).toBe('ext4');
  });
});
