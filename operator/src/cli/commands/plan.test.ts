// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@shortlink/common/cli/run.ts';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ClusterError } from '../../ports/cluster-api.ts';
import { KubeError } from '../../ports/kube-api.ts';
import { Scene } from '../../reconcile/testing/scene.ts';
import { PluginRig, withoutPermissions } from '../testing/plugin-rig.ts';
import { shortlinkPlan } from './plan.ts';

interface Printed {
  readonly waitingFor: string | null;
  readonly warnings: readonly string[];
  readonly refusals: readonly string[];
  readonly steps: readonly { readonly step: string; readonly reason: string; readonly precondition: string }[];
}

const directory = mkdtempSync(join(tmpdir(), 'plan-test-'));
afterAll(() => rmSync(directory, { recursive: true }));

function file(name: string, spec: string): string {
  const path = join(directory, name);
  writeFileSync(
    path,
    `apiVersion: shortlink.dev/v1alpha1\nkind: ShortLinkCluster\nmetadata: {name: links}\nspec: ${spec}\n`,
  );
  return path;
}

async function offline(argv: readonly string[]) {
  const out: string[] = [];
  const err: string[] = [];
  const io = {
    out: (text: string) => out.push(text),
    err: (text: string) => err.push(text),
    outBytes: () => undefined,
    isOutputGone: () => false,
    rewrite: undefined,
    env: {},
  };
  const exitCode = await runProgram(shortlinkPlan, ['plan', ...argv], io);
  return { exitCode, out: out.join('\n'), err: err.join('\n') };
}

describe('shortlink plan -f', () => {
  const path = file('least.yaml', '{replicas: 3, storage: {size: 1Gi}}');

  it("plans a new cluster, with each step's reason and precondition", async () => {
    const { out, exitCode } = await offline(['-f', path]);
    expect(exitCode).toBe(0);
    expect(out).toMatch(/^links: .*steps\n *1\. renewAuthority links-ca\n +because +.+\n +provided +.+/);
    expect(out).toMatch(/setReplicas 3\n +because +the cluster is new/);
    const plan = JSON.parse((await offline(['-f', path, '-o', 'json'])).out) as Printed;
    expect(plan.steps.at(-1)).toMatchObject({ step: 'setReplicas 3', reason: 'the cluster is new' });
    expect(plan.steps.every(({ reason, precondition }) => reason !== '' && precondition !== '')).toBe(true);
  });

  it('finds the cluster among other objects in a file, and reports an invalid spec or a missing file', async () => {
    const mixed = join(directory, 'mixed.yaml');
    writeFileSync(
      mixed,
      `kind: Namespace\n---\n{"kind":"List","items":[{"apiVersion":"shortlink.dev/v1alpha1","kind":"ShortLinkCluster","metadata":{"name":"a"},"spec":{"storage":{"size":"1Gi"}}}]}\n`,
    );
    expect((await offline(['-f', mixed])).out).toContain('a: ');
    const wrong = file('wrong.yaml', '{replcas: 3, storage: {size: big}}');
    const { err, exitCode } = await offline(['-f', wrong]);
    expect(exitCode).toBe(2);
    expect(err).toContain('spec.replcas: is not a field of this resource; did you mean replicas?');
    expect(err).toContain('spec.storage.size: "big" is not a size');
    expect((await offline(['-f', join(directory, 'none')])).err).toContain('the file cannot be read');
    expect((await offline([])).err).toContain('--file: is required');
  });
});

describe('a file with a ShortLinkCluster', () => {
  const written = (metadata: string): string =>
    `apiVersion: shortlink.dev/v1alpha1\r\nkind: ShortLinkCluster\r\nmetadata: ${metadata}\r\nspec: {storage: {size: 1Gi}}\r\n`;

  it('may be UTF-16, as PowerShell writes it', async () => {
    const path = join(directory, 'utf16.yaml');
    writeFileSync(path, `\uFEFF${written('{name: links}')}`, 'utf16le');
    expect(await offline(['-f', path])).toMatchObject({ exitCode: 0, out: expect.stringMatching(/^links: /) });
  });

  it.each([
    ['{name: My Links}', 'metadata.name: "My Links" is invalid'],
    ['{name: my.links}', 'metadata.name: "my.links" is invalid'],
    [`{name: ${'a'.repeat(41)}}`, 'at most 40 characters'],
    ['{name: links, namespace: Team A}', 'metadata.namespace: "Team A" is invalid'],
  ])('is rejected if its name or namespace is invalid in Kubernetes: %s', async (metadata, message) => {
    const path = join(directory, 'named.yaml');
    writeFileSync(path, written(metadata));
    expect(await offline(['-f', path])).toMatchObject({ exitCode: 2, out: '', err: expect.stringContaining(message) });
  });
});

describe('kubectl shortlink plan', () => {
  const scene = new Scene();
  const rig = new PluginRig(scene);
  const plan = async (line: string): Promise<Printed> => JSON.parse((await rig.run(`${line} -o json`)).out) as Printed;

  beforeAll(async () => {
    await scene.want({});
    await scene.settle();
  });

  it('reports nothing to do for a healthy cluster', async () => {
    expect((await rig.run('plan')).out).toBe('default/links: there is nothing to do');
    const same = file('same.yaml', '{replicas: 3, storage: {size: 1Gi}}');
    expect((await rig.run(`plan -f ${same}`)).out).toBe('default/links: there is nothing to do');
  });

  it('shows the effect of a changed spec without applying it', async () => {
    const before = await scene.cluster();
    const more = await plan(`plan -f ${file('more.yaml', '{replicas: 5, storage: {size: 1Gi}}')}`);
    expect(more.steps.map(({ step }) => step)).toContain('setReplicas 5');
    const image = await plan(`plan -f ${file('image.yaml', '{replicas: 3, image: "x:2", storage: {size: 1Gi}}')}`);
    expect(image.steps.map(({ step }) => step)).toContain('applyObject StatefulSet links');
    const few = await plan(`plan -f ${file('few.yaml', '{replicas: 1, storage: {size: 1Gi}}')}`);
    expect(few.refusals).toEqual([expect.stringContaining('less than the 3 replicas of each shard')]);
    expect(await scene.cluster()).toEqual(before);
  });

  it('shows the changes to domains and API keys, which are not steps', async () => {
    const live = new Scene();
    const namespaces = [
      { name: 'web', roles: ['viewer', 'member'] },
      { name: 'docs', roles: ['viewer'] },
    ] as const;
    const domains = [{ name: 'same.example' }, { name: 'old.example' }, { name: 'b.example', creators: ['ann'] }];
    await live.want({ domains, keyResources: { namespaces } });
    await live.settle();
    const spec = {
      replicas: 3,
      storage: { size: '1Gi' },
      domains: [{ name: 'Same.example', aliases: [] }, { name: 'b.example' }, { name: 'new.example' }],
      keyResources: { namespaces: [{ name: 'web', roles: ['viewer'] }] },
    };
    const { out } = await new PluginRig(live).run(`plan -f ${file('domains.yaml', JSON.stringify(spec))}`);
    expect(out.split('\n')).toEqual([
      'default/links: no step now',
      'also creates or replaces the settings of Same.example, b.example, new.example, and manages no other domain',
      'also withdraws the role member from the API keys of the namespace web',
      'also revokes the API keys of the namespace docs',
    ]);
  });

  it("predicts the operator's next step", { tags: ['slow'] }, async () => {
    const live = new Scene();
    const liveRig = new PluginRig(live);
    await live.want({});
    await live.settle();
    await live.want({ image: 'shortlink/node:next' });
    // Counts the rounds in which the operator executed a step and reported its reason.
    let compared = 0;
    for (let i = 0; i < 60; i++) {
      await live.double.settle();
      const reported = live.operator.reported.length;
      const { steps } = JSON.parse((await liveRig.run('plan -o json')).out) as Printed;
      await live.round();
      if (live.operator.reported.length !== reported + 1 || steps[0] === undefined) continue;
      expect(live.operator.reported.at(-1)).toBe(steps[0].reason);
      compared++;
    }
    expect(compared).toBeGreaterThan(3);
  });

  it('plans the creation of a cluster that does not exist', async () => {
    const path = join(directory, 'new.yaml');
    writeFileSync(
      path,
      'apiVersion: shortlink.dev/v1alpha1\nkind: ShortLinkCluster\nmetadata: {name: fresh, namespace: kube-system}\nspec: {storage: {size: 1Gi}}\n',
    );
    const fresh = await plan(`plan -f ${path}`);
    expect(fresh).toMatchObject({
      cluster: 'kube-system/fresh',
      warnings: ['fresh does not exist yet: this plan creates it'],
    });
    expect(await rig.run(`plan -f ${path} -n other`)).toMatchObject({ exitCode: 2 });
    expect(await rig.run(`plan links -f ${path}`)).toMatchObject({ exitCode: 2 });
  });

  it('reports the resources that the user is not allowed to read', async () => {
    const eve = new PluginRig(scene);
    const forbid = (plural: string) => new KubeError(`${plural} is forbidden`, { status: 403, reason: 'Forbidden' });
    eve.kube = withoutPermissions(scene.kubectl, ['nodes', 'storageclasses', 'secrets'], forbid);
    const { warnings, steps } = JSON.parse((await eve.run('plan -o json')).out) as Printed;
    expect(warnings.join()).toContain('you do not have permission to list nodes');
    expect(steps).toEqual([]);
    const blind = new PluginRig(scene);
    blind.kube = withoutPermissions(scene.kubectl, ['statefulsets'], forbid);
    expect(await blind.run('plan')).toMatchObject({
      exitCode: 1,
      out: '',
      err: expect.stringContaining('permission denied'),
    });
    eve.clusterApi = { ...eve.clusterApi, report: () => Promise.reject(new ClusterError('refused', false)) };
    const silent = JSON.parse((await eve.run('plan -o json')).out) as Printed;
    expect(silent.warnings.join()).toContain('0 of 3 nodes responded');
  });
});
