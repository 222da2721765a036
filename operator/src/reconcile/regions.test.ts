// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { replicasOf } from '../crd/replicas.ts';
import { conditionOf, secondRegion, TwoRegions } from './testing/two-regions.ts';

const slow = { tags: ['slow'] };
const next = { image: 'shortlink/node:next' };

async function withReaders(): Promise<TwoRegions> {
  const regions = await TwoRegions.start();
  await regions.wantSecond();
  await regions.settle();
  return regions;
}

async function withTwoHomes(seed = 1): Promise<TwoRegions> {
  const regions = await TwoRegions.start({ region: { name: 'eu' }, regions: { homes: ['eu', 'us'] } }, seed);
  await regions.wantSecond({ replicas: 3 });
  await regions.settle();
  return regions;
}

function isolateSecond({ scene: { nodes } }: TwoRegions): void {
  nodes.isolated.add('us');
  for (const node of nodes.model.nodes) if (node.region === 'us') node.liveness = 'down';
}

describe('one operator in each region (K-I15)', () => {
  it('a cluster that was created without a region can add a second region and remove it again', slow, async () => {
    const regions = await TwoRegions.start({});
    const { scene } = regions;
    expect(conditionOf(await scene.cluster(), 'RegionsHealthy')).toBeUndefined();
    await scene.want({ region: { name: 'eu' } });
    await scene.settle();
    await regions.wantSecond();
    await regions.settle();
    for (const cluster of [await scene.cluster(), await regions.second()]) {
      expect(cluster.status?.regions).toMatchObject([
        { name: 'eu', role: 'Home', nodes: 3, aliveNodes: 3, shards: 3 },
        { name: 'us', role: 'Reader', nodes: 2, aliveNodes: 2, shards: 0 },
      ]);
      expect(cluster.status?.nodes).toHaveLength(replicasOf(cluster));
      for (const type of ['Ready', 'RegionsHealthy', 'SizeAdvised'])
        expect(conditionOf(cluster, type)?.status).toBe('True');
      expect(conditionOf(cluster, 'Degraded')?.status).toBe('False');
    }

    await regions.wantSecond({ region: { ...secondRegion, leave: true } });
    await regions.settle();
    expect(conditionOf(await regions.second(), 'RegionsHealthy')?.reason).toBe('Left');
    expect(scene.nodes.model.nodes.map(({ name }) => name).toSorted()).toEqual(['links-0', 'links-1', 'links-2']);
    expect(scene.errors).toEqual([]);
  });

  it.each([1, 2, 3])(
    'two home regions run rolling updates concurrently without losing quorum (seed %i)',
    slow,
    async (seed) => {
      const regions = await withTwoHomes(seed);
      const { scene } = regions;
      const { model } = scene.nodes;
      expect((await regions.second()).status?.shards?.map(({ home }) => home)).toEqual(['us', 'eu', 'us']);
      const names = model.nodes.map(({ name }) => name);
      const before = await Promise.all(names.map(async (name) => regions.podUid(name)));
      await scene.want(next);
      await regions.wantSecond(next);
      let mostHeld = 0;
      await regions.settle(() => {
        const held = model.nodes.filter(({ isHeld }) => isHeld).map(({ region }) => region);
        expect(new Set(held).size).toBe(held.length);
        mostHeld = Math.max(mostHeld, held.length);
      });
      expect(mostHeld).toBe(2);
      for (const name of names) expect(before).not.toContain(await regions.podUid(name));
      expect(scene.errors).toEqual([]);
    },
  );

  it('a single operator that manages both regions uses a separate epoch for each region', slow, async () => {
    const regions = await TwoRegions.start();
    regions.operator = regions.scene.operator;
    await regions.wantSecond();
    await regions.settle();
    await regions.wantSecond(next);
    await regions.settle();
    expect(regions.scene.errors).toEqual([]);
  });

  it('if the CLI changes which home region is listed first, the operator restores the order', slow, async () => {
    const regions = await withTwoHomes();
    const { model } = regions.scene.nodes;
    model.setRegions({ homes: ['us', 'eu'], readers: 2 });
    await regions.settle();
    expect(model.regions?.homes).toEqual(['eu', 'us']);
  });

  it('no pod restarts while a shard has voters in both regions', slow, async () => {
    const regions = await withTwoHomes();
    const { scene } = regions;
    const { model } = scene.nodes;
    model.setRegions({ homes: ['eu'], readers: 2 });
    model.moveHome();
    model.moveHome = () => false;
    await scene.want({ ...next, regions: { homes: ['eu'] } });
    await regions.wantSecond(next);
    await regions.run(15);
    for (const { status } of [await scene.cluster(), await regions.second()])
      expect(status?.plan?.waitingFor).toContain('shard 1 to finish moving between regions');
    expect(model.nodes.filter(({ isHeld }) => isHeld)).toEqual([]);
  });

  it('the first region finishes an update while a read-only region is unavailable', slow, async () => {
    const regions = await withReaders();
    const { scene } = regions;
    const before = await regions.podUid('links-0');
    isolateSecond(regions);
    await scene.want(next);
    await regions.settle();
    expect(await regions.podUid('links-0')).not.toBe(before);
    const [first, second] = [await scene.cluster(), await regions.second()];
    expect(conditionOf(first, 'Degraded')?.status).toBe('False');
    expect(conditionOf(first, 'RegionsHealthy')).toMatchObject({
      reason: 'RegionUnavailable',
      message: expect.stringContaining('region us'),
    });
    expect(conditionOf(second, 'RegionsHealthy')).toMatchObject({
      reason: 'PeersUnreachable',
      message: expect.stringContaining('links-0'),
    });
    expect(conditionOf(second, 'Ready')?.reason).not.toBe('QuorumLost');
  });

  it('a read-only region scales down to one node', slow, async () => {
    const regions = await withReaders();
    await regions.wantSecond({ replicas: 1 });
    await regions.settle();
    expect((await regions.second()).status).toMatchObject({ replicas: 1, nodes: [{ pod: 'links-us-0' }] });
  });

  it(
    'a home region cannot have fewer nodes than voters, and cannot leave until its shards have moved',
    slow,
    async () => {
      const regions = await withTwoHomes();
      await regions.wantSecond({ replicas: 2 });
      await regions.settle();
      expect(conditionOf(await regions.second(), 'Degraded')?.reason).toBe('Refused');
      await regions.wantSecond({ region: { ...secondRegion, leave: true } });
      await regions.run(5);
      expect((await regions.second()).status?.plan?.waitingFor).toContain('us to be removed from spec.regions.homes');
      await regions.scene.want({ regions: { homes: ['eu'] } });
      const { model } = regions.scene.nodes;
      await regions.settle(() => {
        const draining = model.nodes.filter(({ isDraining }) => isDraining).map(({ id }) => id);
        expect(model.shards.flatMap(({ replicas }) => replicas).filter((id) => draining.includes(id))).toEqual([]);
      });
      expect(conditionOf(await regions.second(), 'RegionsHealthy')?.reason).toBe('Left');
    },
  );
});

describe('a misconfigured region', () => {
  it.each([
    ['Unreachable', 'PeersUnreachable'],
    ['CertificateRejected', 'CertificateRejected'],
    ['NameTaken', 'DuplicateName'],
  ])(
    'reports the join error %s with the reason %s, and joins once the spec is corrected',
    slow,
    async (reason, shown) => {
      const regions = await TwoRegions.start();
      regions.scene.nodes.joinProblem = () => ({ reason, message: 'the cause' });
      await regions.wantSecond({ region: { name: 'us', join: ['wrong.example.com:8083'] } });
      await regions.run(20);
      const message = expect.stringMatching(/^Pod links-us-\d cannot join: the cause\. /) as unknown;
      expect(conditionOf(await regions.second(), 'RegionsHealthy')).toMatchObject({
        status: 'False',
        reason: shown,
        message,
      });
      expect(conditionOf(await regions.second(), 'Degraded')).toMatchObject({ reason: 'RegionProblem', message });
      expect((await regions.second()).status?.plan?.waitingFor).toContain('admission to the cluster: the cause');
      regions.scene.nodes.joinProblem = () => undefined;
      await regions.wantSecond({ region: secondRegion });
      await regions.settle();
      expect(conditionOf(await regions.second(), 'RegionsHealthy')?.reason).toBe('Connected');
    },
  );

  it.each([1, 2, 3])(
    'stops a rolling update while the new peerHost is unreachable, and resumes when peerHost is fixed (seed %i)',
    slow,
    async (seed) => {
      const { scene } = await TwoRegions.start(undefined, seed);
      scene.nodes.isUndialable = (pod) => JSON.stringify(pod.spec).includes('.typo.example.com');
      await scene.want({ region: { name: 'eu', peerHost: '{pod}.typo.example.com' } });
      for (let round = 0; round < 60; round++) await scene.round();
      const cluster = await scene.cluster();
      expect(cluster.status?.plan?.waitingFor).toMatch(/^node links-\d to connect to node links-\d/);
      expect(conditionOf(cluster, 'RegionsHealthy')).toMatchObject({
        reason: 'PeersUnreachable',
        message: expect.stringContaining('{pod}.typo.example.com'),
      });
      await scene.want({ region: { name: 'eu', peerHost: '{pod}.eu.example.com' } });
      await scene.settle();
      expect(conditionOf(await scene.cluster(), 'RegionsHealthy')?.reason).toBe('Connected');
    },
  );

  it('is rejected as a home region if it has too few nodes or its name is mistyped', slow, async () => {
    const regions = await withReaders();
    const { scene } = regions;
    await scene.want({ regions: { homes: ['eu', 'us'] } });
    await regions.settle();
    expect(conditionOf(await scene.cluster(), 'RegionsHealthy')).toMatchObject({
      reason: 'TooFewNodes',
      message: expect.stringContaining('region us has 2 nodes, and a home needs 3'),
    });
    await regions.wantSecond({ replicas: 3 });
    await regions.settle();
    await scene.want({ regions: { homes: ['eu', 'usa'] } });
    await regions.settle();
    expect(conditionOf(await scene.cluster(), 'Degraded')?.message).toContain('region usa has 0 nodes');
    expect(scene.nodes.model.regions?.homes).toEqual(['eu', 'us']);
  });

  it(
    "reports DuplicateName if it has another region's name, and does not change the operator epoch",
    slow,
    async () => {
      const regions = await TwoRegions.start();
      const { model } = regions.scene.nodes;
      const before = model.operatorEpoch;
      await regions.wantSecond({ region: { ...secondRegion, name: 'eu' } });
      await regions.settle();
      for (const cluster of [await regions.scene.cluster(), await regions.second()])
        expect(conditionOf(cluster, 'RegionsHealthy')?.reason).toBe('DuplicateName');
      expect(before).toBeGreaterThan(0);
      expect(model.operatorEpoch).toBe(before);
    },
  );
});
