// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { evictionPolicy } from './eviction-policy.ts';
import type { Intent } from './intent.ts';
import { makePlan } from './make-plan.ts';
import type { Plan, Step } from './step.ts';
import { World } from './testing/world.ts';

const base: Intent = {
  name: 'links',
  replicas: 3,
  templateHash: 'a',
  volumeBytes: 1000,
  deletesVolumes: false,
  drainedPods: [],
  level: undefined,
  isPaused: false,
  isSuspended: false,
  uploadReason: undefined,
  fencedPods: [],
  tls: undefined,
};

function generator(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

/** Executes the step, and asserts the planner's guarantees about irreversible steps. */
function checkAndAct(world: World, step: Step): void {
  const { action } = step;
  if (action.kind === 'deleteClaim') {
    const claim = [...world.claims.values()].find(({ name }) => name === action.claim);
    const isSafe = claim?.isLost === true || (claim?.data !== undefined && world.cluster.forgotten.has(claim.data));
    assert(isSafe, `K-I8: ${action.claim} was deleted while its node is still a cluster member: ${step.reason}`);
  }
  const before = world.cluster.shards.filter((shard) => world.cluster.hasQuorum(shard));
  world.act(action);
  if (action.kind !== 'deletePod') return;
  for (const shard of before)
    assert(world.cluster.hasQuorum(shard), `K-I9: shard ${shard.id} has no quorum after ${step.reason}`);
}

function isQuiet({ claims, pods }: World): boolean {
  return [...claims.values(), ...pods.values()].every(({ isDeleting }) => !isDeleting);
}

/** Returns the first step. Occasionally returns a fallback step instead, as if the first step had failed. */
function nextStep({ steps, fallbacks }: Plan, chance: () => number): Step | undefined {
  const [first] = steps;
  return fallbacks.length > 0 && chance() < 0.2 ? fallbacks[Math.floor(chance() * fallbacks.length)] : first;
}

/** Runs `rounds` iterations. Each iteration randomly executes either a plan step or a change in the simulated world. */
function runRandomSteps(
  world: World,
  intent: Intent,
  { rounds, chance }: { readonly rounds: number; readonly chance: () => number },
): void {
  for (let i = 0; i < rounds; i++) {
    const next = nextStep(makePlan(world.observe(), intent), chance);
    if (next !== undefined && chance() < 0.5) checkAndAct(world, next);
    else world.step();
  }
}

/** Randomly executes plan steps and changes in the simulated world until nothing is left to do. */
function settle(world: World, intent: Intent, chance: () => number): Plan {
  world.template = intent.templateHash;
  for (let i = 0; i < 5000; i++) {
    const plan = makePlan(world.observe(), intent);
    const next = nextStep(plan, chance);
    if (next === undefined && plan.waitingFor === undefined && isQuiet(world)) return plan;
    if (next !== undefined && chance() < 0.5) checkAndAct(world, next);
    else world.step();
  }
  const { steps, waitingFor } = makePlan(world.observe(), intent);
  throw new Error(`the plan did not converge: it has the steps ${JSON.stringify(steps)} and waits for ${waitingFor}`);
}

function expectConverged(world: World, { replicas, templateHash }: Intent): void {
  const ordinals = Array.from({ length: replicas }, (_, i) => i);
  expect([...world.pods.keys()].toSorted()).toEqual(ordinals);
  // A volume may remain if no node has ever used it.
  const volumes = [...world.claims.values()].filter(({ ordinal, data }) => ordinal < replicas || data !== undefined);
  expect(volumes.map(({ ordinal }) => ordinal).toSorted()).toEqual(ordinals);
  expect([...world.pods.values()].every((pod) => pod.isReady && pod.templateHash === templateHash)).toBe(true);
  expect(world.cluster.nodes.map(({ name }) => name).toSorted()).toEqual(ordinals.map((i) => `links-${i}`));
  expect(world.cluster.nodes.some((node) => node.isDraining || node.isHeld)).toBe(false);
}

describe('plans executed to completion', { tags: ['slow'] }, () => {
  const seeds = Array.from({ length: 150 }, (_, i) => i + 1);

  it.each(seeds)('the cluster becomes healthy after arbitrary spec changes: seed %i', (seed) => {
    const chance = generator(seed);
    const world = new World(base, chance);
    let intent = base;
    settle(world, intent, chance);
    expectConverged(world, intent);
    for (let change = 0; change < 6; change++) {
      const replicas = 3 + Math.floor(chance() * 4);
      const templateHash = ['a', 'b', 'c'][Math.floor(chance() * 3)] ?? 'a';
      intent = { ...intent, replicas, templateHash };
      world.template = templateHash;
      const rounds = Math.floor(chance() * 60);
      runRandomSteps(world, intent, { rounds, chance });
    }
    settle(world, intent, chance);
    expectConverged(world, intent);
  });

  it.each(seeds)('the cluster converges after nodes are drained and undrained at random times: seed %i', (seed) => {
    const chance = generator(seed);
    const world = new World(base, chance);
    let intent: Intent = { ...base, replicas: 5 };
    settle(world, intent, chance);
    for (let change = 0; change < 6; change++) {
      const drainedPods = [0, 1, 2, 3, 4].filter(() => chance() < 0.3).map((i) => `links-${i}`);
      const replicas = 4 + Math.floor(chance() * 3);
      const templateHash = ['a', 'b'][Math.floor(chance() * 2)] ?? 'a';
      intent = { ...intent, replicas, drainedPods, templateHash };
      world.template = templateHash;
      const rounds = Math.floor(chance() * 80);
      runRandomSteps(world, intent, { rounds, chance });
    }
    intent = { ...intent, drainedPods: [] };
    settle(world, intent, chance);
    expectConverged(world, intent);
    const volumes = new Map([...world.claims].map(([ordinal, { uid }]) => [ordinal, uid]));
    const drainedPods = ['links-0', 'links-3'].slice(0, intent.replicas - 3);
    settle(world, { ...intent, drainedPods }, chance);
    expect(world.cluster.nodes.map(({ name }) => name).filter((name) => drainedPods.includes(name))).toEqual([]);
    expect(world.cluster.nodes).toHaveLength(intent.replicas - drainedPods.length);
    expect(new Map([...world.claims].map(([ordinal, { uid }]) => [ordinal, uid]))).toEqual(volumes);
  });

  it.each(seeds.slice(0, 40))('a node that loses its volume is replaced by a new node: seed %i', (seed) => {
    const chance = generator(seed);
    const world = new World(base, chance);
    const intent = { ...base, replicas: 4 };
    settle(world, intent, chance);
    settle(world, { ...intent, templateHash: 'b' }, chance);
    const claim = world.claims.get(Math.floor(chance() * 4));
    assert(claim !== undefined, 'the chosen ordinal must have a volume claim');
    claim.isLost = true;
    const lost = claim.data;
    settle(world, { ...intent, templateHash: 'b' }, chance);
    expectConverged(world, { ...intent, templateHash: 'b' });
    expect(world.cluster.nodes.some(({ id }) => id === lost)).toBe(false);
  });

  it.each(seeds)('no step breaks a quorum while containers crash and restart: seed %i', (seed) => {
    const chance = generator(seed);
    const world = new World(base, chance);
    settle(world, base, chance);
    world.crashes = true;
    world.bad.add('bad');
    let intent: Intent = base;
    for (let change = 0; change < 6; change++) {
      const replicas = 3 + Math.floor(chance() * 3);
      const templateHash = ['a', 'b', 'bad'][Math.floor(chance() * 3)] ?? 'a';
      intent = { ...intent, replicas, templateHash };
      world.template = templateHash;
      const rounds = Math.floor(chance() * 100);
      runRandomSteps(world, intent, { rounds, chance });
    }
    world.crashes = false;
    intent = { ...intent, templateHash: 'a' };
    settle(world, intent, chance);
    expectConverged(world, intent);
  });

  it.each(seeds.slice(0, 40))(
    'a suspended cluster keeps its volumes and resumes with the same nodes: seed %i',
    (seed) => {
      const chance = generator(seed);
      const world = new World(base, chance);
      settle(world, { ...base, replicas: 5 }, chance);
      const before = world.cluster.nodes.map(({ id }) => id);
      settle(world, { ...base, replicas: 5, isSuspended: true }, chance);
      expect([world.pods.size, world.claims.size]).toEqual([0, 5]);
      settle(world, { ...base, replicas: 4 }, chance);
      expectConverged(world, { ...base, replicas: 4 });
      expect(world.cluster.nodes.every(({ id }) => before.includes(id))).toBe(true);
    },
  );

  it.each(seeds.slice(0, 40))(
    'a cluster that was created with a bad template recovers once the template is fixed: seed %i',
    (seed) => {
      const chance = generator(seed);
      const world = new World(base, chance);
      world.bad.add('bad');
      world.template = 'bad';
      for (let i = 0; i < 200; i++) {
        const [first] = makePlan(world.observe(), { ...base, templateHash: 'bad' }).steps;
        if (first !== undefined) checkAndAct(world, first);
        world.step();
      }
      expect(world.pods.size).toBe(3);
      settle(world, base, chance);
      expectConverged(world, base);
    },
  );

  it.each(seeds.slice(0, 40))(
    'the rollout of a bad template stops at the first pod, and a rollback repairs the cluster: seed %i',
    (seed) => {
      const chance = generator(seed);
      const world = new World(base, chance);
      settle(world, base, chance);
      world.bad.add('bad');
      world.template = 'bad';
      for (let i = 0; i < 500; i++) {
        const [first] = makePlan(world.observe(), { ...base, templateHash: 'bad' }).steps;
        if (first !== undefined) checkAndAct(world, first);
        world.step();
      }
      expect([...world.pods.values()].filter(({ templateHash }) => templateHash === 'bad')).toHaveLength(1);
      world.cluster.assertQuorums('with one bad pod');
      settle(world, base, chance);
      expectConverged(world, base);
    },
  );
});

/** Disconnects random pairs of nodes, as long as every shard keeps its quorum. */
function partition({ cluster }: World, chance: () => number): void {
  for (let attempt = 0; attempt < 4; attempt++) {
    const ids = cluster.nodes.map(({ id }) => id);
    const takeOne = () => ids.splice(Math.floor(chance() * ids.length), 1);
    const before = cluster.partitions;
    cluster.partitions = [...before, [...takeOne(), ...takeOne()]];
    if (!cluster.shards.every((shard) => cluster.hasQuorum(shard))) cluster.partitions = before;
  }
}

function assertSafeBudget(world: World, intent: Intent): void {
  const { cluster } = world;
  if (evictionPolicy(world.observe(), intent).waitingFor !== undefined) return;
  for (const shard of cluster.shards.filter((one) => cluster.hasQuorum(one))) {
    for (const id of shard.replicas)
      assert(cluster.hasQuorum(shard, id), `K-I17: shard ${shard.id} has no quorum after the eviction of ${id}`);
  }
}

/** Starts three to five nodes, spreads the shards over them, and disconnects some pairs. */
function partitioned(seed: number) {
  const chance = generator(seed);
  const intent = { ...base, replicas: 3 + (seed % 3) };
  const world = new World(intent, chance);
  settle(world, intent, chance);
  const ids = world.cluster.nodes.map(({ id }) => id);
  for (const shard of world.cluster.shards) {
    shard.replicas = [...ids, ...ids].slice(shard.id, shard.id + 3);
    shard.leader = shard.replicas[0];
  }
  partition(world, chance);
  return { world, intent, chance };
}

describe('partial partitions', { tags: ['slow'] }, () => {
  const seeds = Array.from({ length: 60 }, (_, i) => i + 1);

  it.each(seeds)('no step and no allowed eviction breaks a quorum: seed %i', (seed) => {
    const { world, chance } = partitioned(seed);
    let intent = base;
    for (const templateHash of ['a', 'b', 'c', 'b']) {
      intent = { ...base, replicas: 3 + Math.floor(chance() * 3), templateHash };
      world.template = templateHash;
      for (let round = 0; round < 100; round++) {
        runRandomSteps(world, intent, { rounds: 1, chance });
        assertSafeBudget(world, intent);
      }
      world.cluster.partitions = [];
      partition(world, chance);
    }
    world.cluster.partitions = [];
    settle(world, intent, chance);
    expectConverged(world, intent);
  });

  it.each(seeds)('a bad template is rolled back while the partition lasts: seed %i', (seed) => {
    const { world, intent, chance } = partitioned(seed);
    world.bad.add('bad');
    world.template = 'bad';
    runRandomSteps(world, { ...intent, templateHash: 'bad' }, { rounds: 100, chance });
    settle(world, intent, chance);
    expectConverged(world, intent);
  });

  it.each(seeds)(
    'a restart that repairs connections proceeds while any disconnected node can stop: seed %i',
    (seed) => {
      const { world, intent, chance } = partitioned(seed);
      const { cluster } = world;
      world.restartsHeal = true;
      world.template = 'b';
      runRandomSteps(world, { ...intent, templateHash: 'b' }, { rounds: 600, chance });
      const stoppable = cluster.partitions
        .flat()
        .filter((id) => cluster.shards.every((shard) => cluster.hasQuorum(shard, id)));
      expect(stoppable).toEqual([]);
    },
  );
});
