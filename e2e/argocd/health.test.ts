// SPDX-License-Identifier: Apache-2.0
// Runs Argo CD's health script on the statuses that the operator writes in a simulated cluster. Argo CD embeds Lua 5.1.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { ShortLinkCluster } from '../../operator/src/crd/shortlink-cluster.gen.ts';
import { isTrue } from '../../operator/src/reconcile/kube/kube-views.ts';
import { Scene } from '../../operator/src/reconcile/testing/scene.ts';
import { findOnPath, unpackPackage } from '../harness/debian-package.ts';
import { root } from '../harness/program.ts';

async function findLua(): Promise<{ readonly lua: string; readonly why?: string }> {
  const lua = findOnPath('lua5.1');
  if (lua !== undefined) return { lua };
  const found = await unpackPackage('lua5.1');
  return 'why' in found ? { lua: '', ...found } : { lua: join(found.folder, 'usr/bin/lua5.1') };
}

const { lua, why } = await findLua();
const patch: { readonly data: { readonly 'resource.customizations': string } } = parse(
  readFileSync(join(root, 'deploy/argocd/health.yaml'), 'utf8'),
);
const checks: { readonly 'shortlink.dev/*': { readonly 'health.lua': string } } = parse(
  patch.data['resource.customizations'],
);

function toLua(value: unknown): string {
  if (Array.isArray(value)) return `{${value.map(toLua).join(',')}}`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, field]) => `[${toLua(name)}]=${toLua(field)}`);
  return `{${fields.join(',')}}`;
}

/** Returns the successive health statuses, without repetitions. */
function healthOf(history: readonly ShortLinkCluster[]): readonly string[] {
  const calls = history.map((cluster) => `obj = ${toLua(cluster)} print(health().status)`);
  const input = ['function health()', checks['shortlink.dev/*']['health.lua'], 'end', ...calls].join('\n');
  const statuses = execFileSync(lua, ['-'], { input, encoding: 'utf8' }).trim().split('\n');
  return statuses.filter((status, i) => status !== statuses[i - 1]);
}

describe.skipIf(why !== undefined)(`Argo CD's health script${why === undefined ? '' : ` (${why})`}`, () => {
  let scene: Scene;

  async function record(change: Parameters<Scene['want']>[0], rounds: number): Promise<readonly ShortLinkCluster[]> {
    await scene.want(change);
    const history = [];
    for (let i = 0; i < rounds; i++) {
      history.push(await scene.cluster());
      await scene.round();
    }
    return history;
  }

  beforeEach(async () => {
    scene = new Scene();
    await scene.want({ imagePullPolicy: 'Never' });
    await scene.settle();
  });

  it('reports a rolling update as progressing, although nodes are down meanwhile', async () => {
    scene.nodes.scripted.waitReason = ({ metadata }) =>
      scene.double.clock.nowMs() - Date.parse(String(metadata.creationTimestamp)) < 3000
        ? 'ContainerCreating'
        : undefined;
    const history = await record({ image: 'node:next' }, 60);
    expect(history.some(({ status }) => isTrue(status?.conditions, 'Degraded'))).toBe(true);
    expect(healthOf(history)).toEqual(['Progressing', 'Healthy']);
  });

  it('reports a rollout without progress as degraded after ten minutes, until it continues', async () => {
    expect(healthOf(await record({ scheduling: { nodeSelector: { disk: 'typo' } } }, 15))).toEqual(['Progressing']);
    await scene.double.run(10 * 60_000, 60_000);
    expect(healthOf(await record({}, 3))).toEqual(['Progressing', 'Degraded']);
    expect(healthOf(await record({ scheduling: undefined }, 15))).toEqual(['Progressing', 'Healthy']);
  });

  it('reports a stalled update and a later failure as degraded', async () => {
    scene.nodes.scripted.badImages.add('node:typo');
    expect(healthOf(await record({ image: 'node:typo' }, 15))).toEqual(['Progressing', 'Degraded']);
    expect(healthOf(await record({ image: undefined }, 15))).toEqual(['Progressing', 'Healthy']);
    scene.nodes.scripted.crashing.set('links-1', 1);
    expect(healthOf(await record({}, 4))).toEqual(['Healthy', 'Degraded']);
    expect(healthOf(await record({ suspend: true }, 3))).toEqual(['Progressing', 'Suspended']);
  });
});
