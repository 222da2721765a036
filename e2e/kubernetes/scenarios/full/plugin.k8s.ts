// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { scenario } from '../../world/scenario.ts';
import type { TestedCluster } from '../../world/tested-cluster.ts';
import { clusterName } from '../../world/world.ts';

const limitMs = 240_000;
/** One more than the number of replicas per shard, so that a node can be removed. */
const nodeCount = 4;

scenario(
  'the kubectl shortlink commands work on a real cluster without causing any request to fail',
  { limitMs: 900_000, needs: ['objectStore'], isExclusive: true },
  async (world) => {
    const { namespace, provider } = world;
    const { store, spec } = await world.objectStoreSpec();
    const cluster = await world.cluster({ replicas: nodeCount, objectStore: spec });
    await using load = await world.load(cluster);
    const plugin = async (...args: readonly string[]): Promise<string> =>
      provider.kubectl('shortlink', ...args, '-n', namespace);
    const json = async (...args: readonly string[]): Promise<unknown> =>
      JSON.parse(await plugin(...args, '-o', 'json')) as unknown;

    expect(await json('status', clusterName)).toMatchObject({ namespace, phase: 'Ready', isCurrent: true });
    expect(await provider.kubectl('shortlink', 'status', '-A')).toContain(namespace);
    expect(await json('plan')).toMatchObject({ steps: [], waitingFor: null, refusals: [] });
    expect(await json('ring')).toMatchObject({
      nodes: Array.from({ length: nodeCount }, () => ({ liveness: 'alive' })),
    });
    expect(await planOfFive(json, cluster)).toMatchObject({ steps: [{ step: 'setReplicas 5' }] });

    await plugin('upload', '--wait', '--timeout', '3m');
    expect((await cluster.read())?.status?.chunks?.total).toBeGreaterThan(0);
    const [first = '', second = ''] = votersOfAll(await json('ring'));
    await plugin('transfer', '1', first);
    await plugin('promote', second);

    await plugin('fence', 'links-3');
    await untilState(cluster, 'links-3', 'FENCED');
    await plugin('unfence', 'links-3');
    await cluster.untilConverged(limitMs);

    const before = await cluster.nodeIds();
    await plugin('drain', 'links-3');
    await untilState(cluster, 'links-3', undefined);
    await plugin('undrain', 'links-3');
    await cluster.untilConverged(limitMs);
    expect((await cluster.nodeIds()).get('links-3')).not.toBe(before.get('links-3'));

    expect((await plugin('logs', '--node', '1', '--tail', '5')).trim().split('\n')).toHaveLength(5);
    const secrets = [await cluster.token(), store.credentials.AWS_SECRET_ACCESS_KEY];
    expect(await reportWith(plugin, secrets)).toEqual({ files: expect.any(Number) as number, leaks: [] });
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
    world.measure('load', load.summary);
  },
);

/**
 * Returns the nodes that host replicas of both the meta group and the single data shard. At least two of the four nodes
 * qualify.
 */
function votersOfAll(ring: unknown): readonly string[] {
  const { nodes } = ring as { readonly nodes: readonly { readonly name: string; readonly replicas: number }[] };
  return nodes.filter(({ replicas }) => replicas === 2).map(({ name }) => name);
}

type Json = (...args: readonly string[]) => Promise<unknown>;

async function planOfFive(json: Json, cluster: TestedCluster): Promise<unknown> {
  const directory = mkdtempSync(join(tmpdir(), 'plugin-'));
  try {
    const seen = await cluster.read();
    const file = join(directory, 'five.yaml');
    const { apiVersion, kind, spec } = seen ?? {};
    const metadata = { name: cluster.name, namespace: cluster.namespace };
    writeFileSync(file, JSON.stringify({ apiVersion, kind, metadata, spec: { ...spec, replicas: 5 } }));
    return await json('plan', '-f', file);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function untilState(cluster: TestedCluster, pod: string, wanted: string | undefined): Promise<void> {
  await cluster.until(
    `node ${pod} to be ${wanted ?? 'removed'}`,
    ({ status }) => status?.nodes?.find((node) => node.pod === pod)?.state === wanted,
    limitMs,
  );
}

/**
 * Runs `kubectl shortlink report`, and returns the number of files written and the paths of any files that contain a
 * secret.
 */
async function reportWith(plugin: (...args: readonly string[]) => Promise<string>, secrets: readonly string[]) {
  const parent = mkdtempSync(join(tmpdir(), 'plugin-'));
  try {
    const directory = join(parent, 'report');
    await plugin('report', '-f', directory);
    const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
    const files = names.map((name) => join(directory, name)).filter((path) => statSync(path).isFile());
    const leaks = files.filter((path) => secrets.some((secret) => readFileSync(path, 'utf8').includes(secret)));
    return { files: files.length, leaks };
  } finally {
    rmSync(parent, { recursive: true, force: true });
  }
}
