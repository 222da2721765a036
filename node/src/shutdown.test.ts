// SPDX-License-Identifier: Apache-2.0
import { pino } from 'pino';
import { expect, test, vi } from 'vitest';
import { loadConfig } from './config/load.ts';
import { shutDown } from './shutdown.ts';
import type { RunningNode } from './shutdown.ts';

/**
 * Shuts down a node with stub components. `fatal` collects all `onFatal` messages. `whileServing` returns only the
 * messages that were reported before the engine was drained.
 */
function stop(
  shutdown: Readonly<Record<string, number>>,
  parts = new AsyncDisposableStack(),
  more: Partial<RunningNode> = {},
) {
  const options = { 'node.name': 'a', 'data.dir': '/data', 'cluster.initialNodes': 'a=127.0.0.1:8083', ...shutdown };
  const argv = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  const loaded = loadConfig({ argv, env: {}, file: undefined });
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  const fatal: string[] = [];
  let whileServing: readonly string[] | undefined;
  const idle = { drain: async () => {} };
  const engine = { drain: async () => void (whileServing = [...fatal]) };
  const reasons = { signal: Promise.resolve(), fenced: new Promise<void>(() => {}) };
  const done = shutDown(loaded.config, reasons, {
    ops: idle,
    engine,
    listeners: { ...idle, handOverCaches: async () => {} },
    counts: { beginShutdown: () => {}, close: async () => 0 },
    awaitPeers: async () => {},
    parts,
    logger: pino({ level: 'silent' }),
    onFatal: (message) => void fatal.push(message),
    ...more,
  });
  return { done, fatal, whileServing: () => whileServing };
}

test('the shutdown timeout starts after shutdown.lameDuckMs', async () => {
  const { done, whileServing } = stop({ 'shutdown.lameDuckMs': 400, 'shutdown.timeoutMs': 100 });
  await done;
  expect(whileServing()).toEqual([]);
});

test('the final checkpoints follow the last counts, and their failure is logged before the node stops', async () => {
  const steps: string[] = [];
  const parts = new AsyncDisposableStack();
  parts.defer(() => void steps.push('stop'));
  const missed = await stop({ 'shutdown.lameDuckMs': 0 }, parts, {
    counts: { beginShutdown: () => {}, close: async () => steps.push('counts') - 1 },
    chunks: { finalCheckpoints: async () => `after ${steps.join()}` },
    logger: pino({ level: 'error' }, { write: (line) => void steps.push(line) }),
  }).done;
  expect(steps).toEqual(['counts', expect.stringMatching(/after counts.*may lack the last writes/), 'stop']);
  expect(missed).toBe('after counts');
});

test('a hung shutdown times out', async () => {
  const parts = new AsyncDisposableStack();
  const hanging = Promise.withResolvers<void>();
  parts.defer(async () => hanging.promise);
  const { done, fatal } = stop({ 'shutdown.lameDuckMs': 0, 'shutdown.timeoutMs': 100 }, parts);
  await vi.waitUntil(() => fatal.length > 0, { timeout: 10_000 });
  expect(fatal).toEqual(['graceful shutdown timed out']);
  hanging.resolve();
  await done;
});
