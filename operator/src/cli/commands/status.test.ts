// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { beforeAll, describe, expect, it } from 'vitest';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { KubeError } from '../../ports/kube-api.ts';
import { clusters, pods } from '../../reconcile/kube/watched.ts';
import { Scene } from '../../reconcile/testing/scene.ts';
import { leaseObject, leases, microTime } from '../../runtime/leader/lease.ts';
import { PluginRig, withoutPermissions } from '../testing/plugin-rig.ts';

const never = new AbortController().signal;
const forbidden = (plural: string) =>
  new KubeError(`${plural} is forbidden: User "eve" cannot list`, { status: 403, reason: 'Forbidden' });

describe('status', () => {
  const scene = new Scene();
  const rig = new PluginRig(scene);
  beforeAll(async () => {
    await scene.want({});
    await scene.settle();
  });

  it('prints a cluster summary', async () => {
    const { out, exitCode } = await rig.run('status');
    expect(exitCode).toBe(0);
    expect(out).toMatch(/^cluster +default\/links\nphase +Ready\nready +3\/3\nimage +shortlink\/node:dev/);
    expect(out).toMatch(/^step +nothing to do$/m);
    expect(out).toMatch(/^NODE +ID +ZONE +STATE +READY +LEADS/m);
    expect(out).toMatch(/^links-2 +node-\d +zone-a +ALIVE +yes +\d/m);
    expect(out).toMatch(/^SHARD +LEADER +VOTERS +LEARNERS +RANGE +SIZE +WRITES\/S\n1 +links-\d +3 +0 .* 120Mi +1200$/m);
    expect(out).toContain('All conditions are healthy.');
  });

  it('supports JSON and YAML output and kubectl flags', async () => {
    const { out } = await rig.run('status links -n default --context there --kubeconfig file -o json');
    expect(JSON.parse(out)).toMatchObject({
      name: 'links',
      phase: 'Ready',
      replicas: { wanted: 3, ready: 3 },
      nodes: [{ pod: 'links-0', state: 'ALIVE', ready: true, restarts: 0 }, {}, {}],
      ring: { balanced: true },
      badConditions: [],
    });
    expect(rig.targets.at(-1)).toMatchObject({ namespace: 'default', context: 'there', kubeconfig: 'file' });
    expect((await rig.run('status -oyaml')).out).toContain('phase: Ready\n');
  });

  it('shows what is wrong with a cluster, and what the operator is waiting for', async () => {
    const unhealthy = new Scene();
    await unhealthy.want({ replicas: 4 });
    await unhealthy.settle();
    unhealthy.nodes.scripted.badImages.add('shortlink/node:bad');
    await unhealthy.want({ image: 'shortlink/node:bad' });
    for (let i = 0; i < 20; i++) await unhealthy.round();
    const { out } = await new PluginRig(unhealthy).run('status');
    expect(out).toMatch(/^phase +Upgrading, degraded, stalled$/m);
    expect(out).toMatch(
      /^waiting for +pod links-\d to be ready \(ErrImageNeverPull: image shortlink\/node:bad is not on /m,
    );
    expect(out).toMatch(/^Degraded +True +PodNotReady +Pod links-\d: ErrImageNeverPull/m);
    expect(out).toMatch(/^SizeAdvised +False +Even/m);
    expect(out).toMatch(/^links-\d +node-\d.* no .*shortlink\/node:bad/m);
  });

  describe('without a running operator', () => {
    it("if pod readiness has changed since the operator's last report, shows the time of that report", async () => {
      const left = new Scene();
      await left.want({});
      await left.settle();
      left.operator.end();
      for (const pod of ['links-0', 'links-1', 'links-2']) left.nodes.scripted.unready.add(pod);
      await left.double.run(90_000);
      const { out } = await new PluginRig(left).run('status');
      expect(out).toMatch(/^operator +has not reported since 2030-01-01T00:/m);
      expect(out).toMatch(/^ready +0\/3$/m);
      expect(out).toMatch(/^phase +unknown; it was Ready when the operator last reported$/m);
    });

    // The chart names the Lease after the Helm release.
    it.each(['shortlink-operator', 'prod'])(
      'if the operator\'s Lease "%s" has expired, shows when it was last renewed',
      async (name) => {
        const left = new Scene();
        await left.want({});
        await left.settle();
        const key = { namespace: 'kube-system', name };
        const renewTime = microTime(left.double.clock.nowMs());
        const record = { holder: 'one', durationSeconds: 15, acquireTime: renewTime, renewTime, transitions: 0 };
        await left.kubectl.create(leases, leaseObject(key, record, undefined), never);
        const reader = new PluginRig(left);
        expect((await reader.run('status')).out).not.toContain('has not reported');
        await left.double.run(90_000);
        expect((await reader.run('status')).out).toContain(`has not reported since ${renewTime.slice(0, 19)}Z`);
        expect((await reader.run('status -A')).err).toContain('no operator has reported since');
        reader.kube = withoutPermissions(left.kubectl, ['leases'], forbidden);
        expect((await reader.run('status')).out).not.toContain('has not reported');
      },
    );
  });

  it('shows the certificate expiry that the operator reports', async () => {
    const message = 'Valid until 2030-04-01T00:00:00Z; the operator will renew it after 2030-03-01T00:00:00Z.';
    const otherRig = new PluginRig(scene);
    otherRig.kube = {
      ...withoutPermissions(scene.kubectl, [], forbidden),
      get: async (resource, key, signal) => {
        const found = (await scene.kubectl.get(resource, key, signal)) as ShortLinkCluster | undefined;
        const valid = {
          type: 'CertificatesValid',
          status: 'True',
          reason: 'Issued',
          message,
          lastTransitionTime: '',
        } as const;
        const others = found?.status?.conditions?.filter(({ type }) => type !== valid.type) ?? [];
        return found === undefined
          ? found
          : { ...found, ...{ status: { ...found.status, conditions: [...others, valid] } } };
      },
    };
    expect((await otherRig.run('status links')).out).toMatch(/^certificates +Valid until 2030-04-01T00:00:00Z;/m);
  });

  it('if the user is not allowed to read a resource, omits that resource and reports the missing permission', async () => {
    const eve = new PluginRig(scene);
    eve.kube = withoutPermissions(scene.kubectl, ['pods'], forbidden);
    const { out, err, exitCode } = await eve.run('status links');
    expect({ exitCode, err }).toEqual({
      exitCode: 0,
      err: expect.stringContaining('you do not have permission to list pods'),
    });
    expect(out).toMatch(/^links-2 +node-/m);
    eve.kube = withoutPermissions(scene.kubectl, ['shortlinkclusters'], forbidden);
    const rejected = await eve.run('status links');
    expect(rejected).toMatchObject({
      exitCode: 1,
      err: expect.stringContaining('permission denied: shortlinkclusters'),
    });
  });

  it('lists the clusters of one namespace, or of all namespaces with -A', async () => {
    const many = new Scene();
    await many.want({});
    await many.settle();
    const { apiVersion, kind } = clusters;
    const metadata = { name: 'other', namespace: 'kube-system' };
    const other = { apiVersion, kind, metadata, ...{ spec: { replicas: 1, storage: { size: '1Gi' } } } };
    await many.kubectl.create(clusters, other, never);
    const manyRig = new PluginRig(many);
    const { out } = await manyRig.run('status -A');
    expect(out).toMatch(/^default +links +Ready +3\/3/m);
    expect(out).toMatch(/^kube-system +other +Unseen +0\/1/m);
    expect((await manyRig.run('status')).out).toContain('default/links');
    expect((await manyRig.run('status links -A')).exitCode).toBe(2);
  });

  it('if the named cluster does not exist, lists the available clusters', async () => {
    expect(await rig.run('status lnks')).toMatchObject({
      exitCode: 3,
      err: 'kubectl shortlink: namespace default has no ShortLinkCluster lnks; available clusters: links',
    });
    expect(await rig.run('status -n kube-system')).toMatchObject({
      exitCode: 3,
      err: expect.stringContaining('-n to select another namespace'),
    });
  });

  it('shows pods that are not cluster members', async () => {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'links-9', namespace: 'default', labels: {} } };
    const labels = { 'shortlink.dev/cluster': 'links', 'app.kubernetes.io/component': 'node' };
    const foreign = new Scene();
    await foreign.want({});
    await foreign.settle();
    const spec = { containers: [{ name: 'node', image: 'x' }] };
    await foreign.kubectl.create(pods, { ...pod, metadata: { ...pod.metadata, labels }, ...{ spec } }, never);
    expect((await new PluginRig(foreign).run('status')).out).toMatch(/^links-9 .*NO MEMBER/m);
  });
});
