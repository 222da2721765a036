// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { internalShares, sizesOf } from '../../config/memory-shares.ts';
import { heapSizesOf, tuneHeaps } from './v8-flags.ts';

const mib = 2 ** 20;
const sizesAt = (limitMib: number) => sizesOf(internalShares, limitMib * mib);

function flagsOf(limitMib: number, nodeVersion = '24.24.0'): string[] {
  const flags: string[] = [];
  tuneHeaps(sizesAt(limitMib), nodeVersion, (flag) => void flags.push(flag));
  return flags;
}

test('young generations stop growing only under a very low limit', () => {
  expect(flagsOf(256)).toContain('--semi-space-growth-factor=1');
  expect(flagsOf(512)).not.toContain('--semi-space-growth-factor=1');
});

test.each([
  [256, 1],
  [512, 2],
  [0, 4],
])('with a limit of %i MiB, V8 gets a quarter of the allowance for new buffers: %i MiB', (limitMib, capacityMib) => {
  expect(flagsOf(limitMib)).toContain(`--scavenger-max-new-space-capacity-mb=${capacityMib}`);
});

test('Node.js 26 gets only the flags that it has', () => {
  const later = flagsOf(512, '26.15.1');
  expect(flagsOf(512).filter((flag) => !later.includes(flag))).toEqual([
    '--scavenger-max-new-space-capacity-mb=2',
    '--no-memory-reducer-favors-memory',
  ]);
});

test('only the engine and live threads get a large young generation and headroom', () => {
  const sizes = sizesAt(512);
  expect(heapSizesOf('engine', sizes)).toEqual({ youngMib: 24, headroomMib: 48 });
  expect(heapSizesOf('live', sizes)).toEqual({ youngMib: 24, headroomMib: 48 });
  expect(heapSizesOf('redirect', sizes)).toEqual({ youngMib: 12, headroomMib: undefined });
});

test('young generations grow with the limit, up to a maximum', () => {
  const youngMibAt = (limitMib: number) => heapSizesOf('redirect', sizesAt(limitMib)).youngMib;
  expect([0, 256, 1024, 8192].map(youngMibAt)).toEqual([12, 3, 31, 48]);
});

test('V8 accepts every flag, and the launcher’s size no longer overrides that of a worker', { timeout: 60_000 }, () => {
  const report = `require('node:worker_threads').parentPort.postMessage(require('node:v8').getHeapStatistics().heap_size_limit)`;
  const script = `
    for (const flag of ${JSON.stringify(flagsOf(256, process.versions.node))}) v8.setFlagsFromString(flag);
    const resourceLimits = { maxOldGenerationSizeMb: 64, maxYoungGenerationSizeMb: 96 };
    new worker_threads.Worker(${JSON.stringify(report)}, { eval: true, resourceLimits }).on('message', (bytes) => process.stdout.write(String(bytes)));`;
  const ended = spawnSync(process.execPath, ['--max-semi-space-size=8', '-e', script], { encoding: 'utf8' });
  expect(ended).toMatchObject({ status: 0, stderr: '', stdout: String((64 + 96) * mib) });
});

test('the first forced collection does not invalidate the compile cache of threads that start later', () => {
  const script = `
    import { cachedDataVersionTag } from 'node:v8';
    import { collectGarbage, tuneHeaps } from '${new URL('v8-flags.ts', import.meta.url).href}';
    tuneHeaps(${JSON.stringify(sizesAt(512))});
    const tag = cachedDataVersionTag();
    collectGarbage('regular');
    process.stdout.write(String(cachedDataVersionTag() === tag));`;
  const ended = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  expect(ended).toMatchObject({ status: 0, stderr: '', stdout: 'true' });
});
