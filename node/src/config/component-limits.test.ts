// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import {
  apiConnections,
  clientConnections,
  fitToComponents,
  opsConnections,
  peerConnections,
  visitorConnections,
} from './component-limits.ts';
import type { ComponentLimits } from './component-limits.ts';
import { loadConfig } from './load.ts';
import type { Config } from './options.ts';

const gib = 2 ** 30;
const generous: ComponentLimits = {
  rocksCacheBytes: 4 * gib,
  heapBytes: 4 * gib,
  memoryBytes: 4 * gib,
  openFiles: Number.POSITIVE_INFINITY,
  canSharePorts: true,
};

function configOf(...flags: readonly string[]): Config {
  const needed = ['--node.name', 'a', '--data.dir', '/data', '--cluster.initialNodes', 'a=127.0.0.1:8083'];
  const loaded = loadConfig({ argv: [...needed, ...flags], env: {}, file: undefined });
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  return loaded.config;
}

test('options within the limits are unchanged and produce no warning', () => {
  const config = configOf(
    '--rocksdb.cacheBytes',
    '4GiB',
    '--redirect.cacheBytes',
    '2GiB',
    '--chunks.blockCacheBytes',
    '8GiB',
  );
  expect(fitToComponents(config, generous)).toEqual({ config, warnings: [] });
});

test('an oversized cache is reduced, with a warning that gives the new size', () => {
  const { config, warnings } = fitToComponents(configOf('--redirect.cacheBytes', '8GiB'), generous);
  expect(config.redirect.cacheBytes).toBe(2 * gib);
  expect(warnings).toEqual([expect.stringMatching(/^redirect.cacheBytes was reduced from 8GiB to 2GiB: /)]);
});

test('connection limits are derived from the open file limit, and leave file descriptors for RocksDB', () => {
  expect([256, 1024, 4096, 65_536].map(clientConnections)).toEqual([128, 512, 3072, 49_152]);
  expect([256, 1024, 4096, 65_536].map(peerConnections)).toEqual([32, 128, 256, 4096]);
  const files = [256, 1024, 4096, 65_536];
  expect(files.map(apiConnections)).toEqual([32, 128, 768, 12_288]);
  expect(files.map(visitorConnections)).toEqual([96, 384, 2304, 36_864]);
  expect([256, 1024, 4096, 65_536].map(opsConnections)).toEqual([16, 64, 128, 256]);
  const { config, warnings } = fitToComponents(configOf('--redirect.threads', '2'), { ...generous, openFiles: 4096 });
  expect(config.redirect.maxConnections).toBe(1152);
  expect(warnings).toEqual([expect.stringContaining('limited to 4096 open files')]);
});

test('redirect.threads is reduced to 1 on a system where threads cannot share a port', () => {
  const { config, warnings } = fitToComponents(configOf('--redirect.threads', '4'), {
    ...generous,
    canSharePorts: false,
  });
  expect(config.redirect.threads).toBe(1);
  expect(warnings).toEqual([expect.stringMatching(/^redirect.threads was reduced from 4 to 1: /)]);
});
