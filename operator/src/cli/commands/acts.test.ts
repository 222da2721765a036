// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { once } from 'node:events';
import { beforeEach, describe, expect, it } from 'vitest';
import { kubeApiWith } from '../../../testing/kube-api-with.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { KubeApi } from '../../ports/kube-api.ts';
import type { PodAccess } from '../../ports/pod-access.ts';
import { clusters } from '../../reconcile/kube/watched.ts';
import { Scene } from '../../reconcile/testing/scene.ts';
import { uploadAnnotation } from '../../reconcile/uploads/uploads.ts';
import { PluginRig } from '../testing/plugin-rig.ts';
import { restartAnnotation } from './restart.ts';

let scene: Scene;
let rig: PluginRig;

beforeEach(async () => {
  scene = new Scene();
  rig = new PluginRig(scene);
  await scene.secret('s3');
  await scene.want({ replicas: 4, objectStore: { url: 's3://bucket/p', credentialsSecretRef: { name: 's3' } } });
  await scene.settle();
});

/** Runs `race` just before the first `replace` call, to simulate a concurrent change by another client. */
function withRace(kube: KubeApi, race: () => Promise<unknown>): KubeApi {
  let isFirst = true;
  return kubeApiWith(kube, {
    replace: async (...args) => {
      if (isFirst) await race();
      isFirst = false;
      return kube.replace(...args);
    },
  });
}

describe('the fence and drain commands', () => {
  it('each command updates the spec idempotently', async () => {
    expect(await rig.run('fence 1')).toMatchObject({ exitCode: 0, out: 'links-1 will be fenced' });
    expect((await rig.run('fence links-1')).out).toContain('nothing was changed');
    expect((await scene.cluster()).spec.fencedNodes).toEqual(['links-1']);
    expect((await rig.run('unfence links-1 -o json')).out).toContain('"fencedNodes": []');
    expect((await scene.cluster()).spec.fencedNodes).toEqual([]);
  });

  it('each command accepts a pod name, an ordinal or a node ID, and rejects an unknown node', async () => {
    const id = (await scene.cluster()).status?.nodes?.find(({ pod }) => pod === 'links-3')?.id ?? '';
    expect(await rig.run(`drain ${id}`)).toMatchObject({ exitCode: 0, out: expect.stringContaining('links-3') });
    const wrong = await rig.run('drain links-7');
    expect(wrong).toMatchObject({
      exitCode: 3,
      err: expect.stringContaining('has no node links-7; its nodes are links-'),
    });
    expect(await rig.run('drain')).toMatchObject({
      exitCode: 2,
      err: expect.stringContaining('missing argument NODE'),
    });
  });

  it('fence preserves a concurrent change by another client', async () => {
    rig.kube = withRace(scene.kubectl, async () => scene.want({ fencedNodes: ['links-0'] }));
    expect((await rig.run('fence links-2')).exitCode).toBe(0);
    expect((await scene.cluster()).spec.fencedNodes).toEqual(['links-0', 'links-2']);
  });

  it(
    'drain makes the operator remove a node, and undrain adds the node back with an empty volume',
    { tags: ['slow'] },
    async () => {
      const before = (await scene.cluster()).status?.nodes ?? [];
      await rig.run('drain links-1');
      const drained = await scene.settle();
      expect(drained.status?.nodes?.map(({ pod }) => pod).toSorted()).toEqual(['links-0', 'links-2', 'links-3']);
      expect((await rig.run('status')).out).toMatch(/^links-1 .*NO MEMBER/m);
      await rig.run('undrain 1');
      const whole = await scene.settle();
      expect(whole.status?.nodes).toHaveLength(4);
      const idOf = (nodes: typeof before) => nodes.find(({ pod }) => pod === 'links-1')?.id;
      expect(idOf(whole.status?.nodes ?? [])).not.toBe(idOf(before));
    },
  );

  it('unfence succeeds for a node that no longer exists', async () => {
    await rig.run('fence links-3');
    await scene.want({ replicas: 3, fencedNodes: ['links-3'] });
    await scene.settle();
    expect((await rig.run('unfence links-3')).exitCode).toBe(0);
  });
});

describe('upload', () => {
  it('makes the operator send the upload command once', async () => {
    const ordered = scene.nodes.model.uploads;
    expect((await rig.run('upload')).out).toContain('was requested');
    expect((await scene.cluster()).metadata.annotations?.[uploadAnnotation]).toMatch(/^\d{4}-.*Z$/);
    await scene.settle();
    expect(scene.nodes.model.uploads).toBe(ordered + 1);
    // A second request causes another upload, even if it is made within the same second.
    await rig.run('upload');
    await scene.settle();
    expect(scene.nodes.model.uploads).toBe(ordered + 2);
  });

  it('waits for completion, up to the timeout', { tags: ['slow'] }, async () => {
    const waiting = rig.run('upload --wait');
    for (let i = 0; i < 5; i++) await scene.round();
    expect(await waiting).toMatchObject({ exitCode: 0, out: expect.stringMatching(/^uploaded at 20/) });
    await scene.want({ paused: true });
    scene.operator.end();
    expect(await rig.run('upload')).toMatchObject({ exitCode: 4, err: expect.stringContaining('paused') });
    await scene.want({ paused: false });
    expect(await rig.run('upload --wait --timeout 50ms')).toMatchObject({
      exitCode: 5,
      err: 'kubectl shortlink: the command did not finish within 50 ms; increase --timeout',
    });
  });

  it('is rejected without an object store', async () => {
    const bare = new Scene();
    await bare.want({});
    expect(await new PluginRig(bare).run('upload')).toMatchObject({
      exitCode: 4,
      err: expect.stringContaining('has no object store'),
    });
  });
});

describe('restart', { tags: ['slow'] }, () => {
  it(
    'makes the operator replace every pod, and preserves the existing annotations of the pod template',
    { tags: ['slow'] },
    async () => {
      await scene.want({ podTemplate: { metadata: { annotations: { team: 'web' } } } });
      await scene.settle();
      const uids = async () =>
        (await scene.kubectl.list({ apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true }, {}, never)).items
          .map(({ metadata }) => metadata.uid)
          .toSorted();
      const before = await uids();
      expect((await rig.run('restart')).out).toContain('will restart');
      const { spec } = await scene.settle(() => scene.nodes.model.assertQuorums('while pods restart'));
      expect(spec.podTemplate?.metadata?.annotations).toMatchObject({
        team: 'web',
        [restartAnnotation]: expect.any(String),
      });
      const after = await uids();
      expect(after.filter((uid) => before.includes(uid))).toEqual([]);
    },
  );

  it('with --wait, returns after all pods have been replaced', { tags: ['slow'] }, async () => {
    let hasEnded = false;
    const waiting = rig.run('restart --wait').finally(() => {
      hasEnded = true;
    });
    while (!hasEnded) await scene.round();
    expect(await waiting).toMatchObject({ exitCode: 0, out: 'the nodes of links have restarted' });
    const { status } = await scene.cluster();
    expect(status).toMatchObject({ readyReplicas: 4 });
    expect(status?.conditions).toContainEqual(expect.objectContaining({ type: 'Upgrading', status: 'False' }));
    expect(await rig.run('restart --wait --wait-timeout 50ms')).toMatchObject({
      exitCode: 5,
      err: expect.stringContaining('not replaced within 50 ms'),
    });
    await scene.want({ paused: true });
    expect(await rig.run('restart --wait')).toMatchObject({ exitCode: 4, err: expect.stringContaining('is paused') });
  });
});

describe('the transfer and promote commands', () => {
  const leaderOf = (shard: number): string | undefined => {
    const { nodes, shards } = scene.nodes.model;
    return nodes.find(({ id }) => id === shards[shard]?.leader)?.name;
  };
  const voters = (shard: number): string[] =>
    (scene.nodes.model.shards[shard]?.replicas ?? []).map((id) => scene.nodes.model.node(id).name);

  it(
    'both commands transfer leadership to a voter without changing the operator epoch',
    { tags: ['slow'] },
    async () => {
      const epoch = scene.nodes.model.operatorEpoch;
      const [to = ''] = voters(2).filter((name) => name !== leaderOf(2));
      expect(await rig.run(`transfer 2 ${to}`)).toMatchObject({ exitCode: 0, out: `${to} now leads shard 2` });
      expect(leaderOf(2)).toBe(to);
      expect((await rig.run(`transfer 2 ${to}`)).out).toContain('already');
      const { out } = await rig.run(`promote ${to} -o json`);
      expect(JSON.parse(out)).toMatchObject({ node: to, moved: expect.not.arrayContaining([0, 2]) });
      for (const shard of [1, 2, 3]) expect(leaderOf(shard)).toBe(to);
      expect((await rig.run(`promote ${to} --meta`)).exitCode).toBe(0);
      expect(leaderOf(0)).toBe(to);
      expect(scene.nodes.model.operatorEpoch).toBe(epoch);
    },
  );

  it('transfer rejects non-voters, unknown shards and invalid arguments', { tags: ['slow'] }, async () => {
    const [nonVoter = ''] = scene.nodes.model.nodes.map(({ name }) => name).filter((name) => !voters(1).includes(name));
    expect(await rig.run(`transfer 1 ${nonVoter}`)).toMatchObject({
      exitCode: 4,
      err: expect.stringContaining(`${nonVoter} is not a voter of shard 1`),
    });
    expect(await rig.run('transfer 9 0')).toMatchObject({
      exitCode: 3,
      err: expect.stringContaining('shard 9 not found'),
    });
    expect(await rig.run('transfer x 0')).toMatchObject({ exitCode: 2 });
  });
});

describe('ring', () => {
  it('prints the state that the nodes report', async () => {
    const { out } = await rig.run('ring');
    expect(out).toMatch(/^operator epoch +\d+\nbrake +off\nchunks +0, 0 under-replicated, 0 moving$/m);
    expect(out).toMatch(/^links-0 +node-\d +zone-a +ALIVE/m);
  });

  it('sorts the nodes by name and prints sizes with units', async () => {
    scene.nodes.model.nodes.reverse();
    const { out } = await rig.run('ring');
    expect(out.match(/^links-\d/gm)).toEqual(['links-0', 'links-1', 'links-2', 'links-3']);
    expect(out).toMatch(/^links-0 .* 0 B +950 MiB/m);
  });

  it('fails with an explanation when no node responds', async () => {
    await scene.want({ suspend: true });
    await scene.settle();
    expect(await rig.run('ring')).toMatchObject({ exitCode: 5, err: expect.stringContaining('0 of 0 pods responded') });
  });
});

describe('the logs command', { tags: ['slow'] }, () => {
  it('merges the logs of all nodes in time order, and prints them formatted or raw', async () => {
    const line = (time: number, msg: string) =>
      JSON.stringify({ level: 30, time: `2030-01-01T00:00:0${time}Z`, node: 'x', msg, n: 1 });
    rig.pods.lines.set('links-0', [line(1, 'first'), line(3, 'third'), 'no json']);
    rig.pods.lines.set('links-1', [line(2, 'second')]);
    expect((await rig.run('logs')).out.split('\n')).toEqual([
      '2030-01-01T00:00:01Z INFO  links-0 first n=1',
      '2030-01-01T00:00:02Z INFO  links-1 second n=1',
      '2030-01-01T00:00:03Z INFO  links-0 third n=1',
      'links-0 no json',
    ]);
    expect((await rig.run('logs --node 1 -o json -f')).out).toBe(line(2, 'second'));
    rig.readerLines = 1;
    expect((await rig.run('logs --node 0 -o json -f')).out).toBe(line(1, 'first'));
  });

  /** Makes log requests fail for the matching pods. The other pods return one line. */
  const failLogs = (pods: RegExp, failure: (signal: AbortSignal) => Promise<unknown>): void => {
    const access: PodAccess = rig.pods;
    access.logs = async function* ({ name }, _options, signal) {
      if (pods.test(name)) throw await failure(signal);
      yield 'hello';
    };
  };
  const response = (status: number) => () => Promise.resolve(new KubeError('no log', { status, reason: 'NoLog' }));

  describe.each(['logs', 'logs -f'])('run as "%s"', (line) => {
    it.each([0, 400, 404, 500])(
      'prints the logs of the other pods if the request for one pod fails with status %d',
      async (status) => {
        failLogs(/links-1/, response(status));
        const result = await rig.run(line);
        expect(result).toMatchObject({ exitCode: 0, err: 'links-1: no log' });
        expect(result.out.split('\n')).toEqual(expect.arrayContaining(['links-0 hello', 'links-2 hello']));
      },
    );

    it.each([401, 403])('fails if the API server denies access with status %d', async (status) => {
      failLogs(/links-1/, response(status));
      expect(await rig.run(line)).toMatchObject({ exitCode: 1 });
    });

    it("exits with code 5 if no pod's log can be read", async () => {
      failLogs(/links/, response(500));
      expect(await rig.run(line)).toMatchObject({ exitCode: 5, err: expect.stringContaining('links-2: no log') });
    });
  });

  it('succeeds with --previous even if no pod has a previous log', async () => {
    failLogs(/links/, response(400));
    expect(await rig.run('logs --previous')).toMatchObject({ exitCode: 0, out: '' });
  });

  it('prints the logs of the other pods if the request for one pod times out', { tags: ['slow'] }, async () => {
    failLogs(/links-1/, async (signal) => once(signal, 'abort').then((): unknown => signal.reason));
    expect(await rig.run('logs --timeout 1s')).toMatchObject({
      exitCode: 0,
      out: expect.stringContaining('links-2 hello'),
      err: expect.stringContaining('links-1: the command did not finish'),
    });
  });
});

describe('Kubernetes API errors', { tags: ['slow'] }, () => {
  const failing = (status: number, reason: string): void => {
    const fail = () => Promise.reject(new KubeError(reason, { status, reason }));
    rig.kube = { ...rig.kube, get: fail, list: fail };
  };

  it.each([
    [0, 5, 'kubectl cluster-info'],
    [401, 1, 'log in again'],
    [403, 1, 'for the permissions'],
    [404, 3, 'install the operator'],
    [409, 4, 'Conflict'],
    [422, 2, 'Invalid'],
    [503, 5, 'Busy'],
  ])('HTTP status %d causes exit code %d and an explanatory message', async (status, exitCode, words) => {
    failing(status, status === 409 ? 'Conflict' : status === 422 ? 'Invalid' : 'Busy');
    expect(await rig.run('status links')).toMatchObject({ exitCode, err: expect.stringContaining(words) });
  });
});

const never = new AbortController().signal;

it('an object that was created under an older CRD gets default values for newer fields', async () => {
  const old = new Scene();
  await old.want({});
  await old.settle();
  const oldRig = new PluginRig(old);
  const without = async (...[resource, key, signal]: Parameters<KubeApi['get']>) => {
    const found = await old.kubectl.get(resource, key, signal);
    if (resource.plural !== clusters.plural || found === undefined || !('spec' in found)) return found;
    const spec: Record<string, unknown> = { ...(found.spec as object) };
    Reflect.deleteProperty(spec, 'drainedNodes');
    return { ...found, spec };
  };
  oldRig.kube = { ...withRace(old.kubectl, async () => {}), get: without };
  expect((await oldRig.run('plan links')).out).toContain('nothing to do');
});
