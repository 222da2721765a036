// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import type { KubeObject } from '../../src/ports/kube-api.ts';
import { configMap, configMaps } from '../conformance/fixtures.ts';
import { dump } from '../dump.ts';
import { KubeDouble } from '../kube-double.ts';
import { exploreCrashes } from './explore.ts';
import type { CrashScenario, Run } from './explore.ts';

const namespace = 'default';

function named(name: string, data = {}): KubeObject {
  return configMap(name, { namespace }, data);
}

async function open(): Promise<KubeDouble> {
  const double = new KubeDouble();
  await double.connect().create(configMaps, named('old'), new AbortController().signal);
  return double;
}

function scenario(live: (run: Run) => Promise<void>): CrashScenario<KubeDouble> {
  return { open, live: (_world, run) => live(run), end: (world) => dump(world.core) };
}

/**
 * Creates two objects, sends a notification and deletes a third object. Each step is idempotent, because an earlier
 * process may already have run it.
 */
async function crashSafe({ gateway, points, signal }: Run): Promise<void> {
  const options = { fieldManager: 'toy', force: true };
  await gateway.apply(configMaps, named('a', { n: '1' }), options, signal);
  await points.around('tell', () => Promise.resolve());
  await gateway.apply(configMaps, named('b', { n: '2' }), options, signal);
  await gateway.delete(configMaps, { namespace, name: 'old' }, {}, signal);
}

test('an idempotent operator reaches the same state from every crash point', async () => {
  const { effects, crashes } = await exploreCrashes(scenario(crashSafe));
  expect(effects).toEqual(['apply configmaps a', 'tell', 'apply configmaps b', 'delete configmaps old']);
  expect(crashes).toBe(8);
});

test('a non-idempotent step fails with an error that names the crash point', async () => {
  const crashUnsafe = scenario(async ({ gateway, signal }) => {
    await gateway.create(configMaps, named('a'), signal);
    await gateway.delete(configMaps, { namespace, name: 'old' }, {}, signal);
  });
  await expect(exploreCrashes(crashUnsafe)).rejects.toThrow('after effect 0 (create configmaps a)');
});

test('the exploration fails if an operator treats unfinished work as done', async () => {
  const forgetful = scenario(async ({ gateway, signal }) => {
    const found = await gateway.get(configMaps, { namespace, name: 'a' }, signal);
    if (found !== undefined) return;
    await gateway.create(configMaps, named('a'), signal);
    await gateway.delete(configMaps, { namespace, name: 'old' }, {}, signal);
  });
  await expect(exploreCrashes(forgetful)).rejects.toThrow(/a crash after effect 0 .* results in/);
});
