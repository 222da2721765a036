// SPDX-License-Identifier: Apache-2.0
// These tests measure latency in simulated time. The results therefore reflect network round trips, not the speed of
// the test machine.
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { homeOf } from '../../src/core/cluster/regions.ts';
import { middleCode } from '../../src/core/links/codes/code-space.ts';
import { runEventIdEnd } from '../../src/core/statemachine/rows/event-run.ts';
import type { AdminRequest } from '../../src/ports/admin.ts';
import { EventService } from '../../src/services/admin/audit-log/events.ts';
import { sampleSite } from '../../src/services/links/domains/site/testing/sample-site.ts';
import { shardOfCode } from '../../src/services/shared/find-shard.ts';
import { Violations } from '../checkers/violations.ts';
import { sha256 } from '../lives/store.ts';
import type { SimNode } from '../process/sim-node.ts';
import { SimRandom } from '../world/sim-random.ts';
import { World } from '../world/world.ts';
import { chunkProfileOf } from './chunk-profile.ts';
import { describeCluster, isCold } from './cluster-state.ts';
import { Cluster } from './cluster.ts';
import { productionProfileOf } from './production-profile.ts';
import type { Profile, RegionProfile } from './profile.ts';
import { addRegion, isPlaced } from './regions.ts';

const second = 1_000_000;
const url = 'https://example.com/';
const slow = { tags: ['slow'], timeout: 300_000 };

/**
 * Starts three nodes in region eu and three in region us. Each shard has only two readers, so one node outside the
 * shard's home region has no replica of it.
 */
async function startRegions(regions: RegionProfile, chunks?: Profile['chunks'], more: Partial<Profile> = {}) {
  const world = new World({ seed: 1 });
  const layout = { founders: 3, spares: 3, initialShards: 1, hasLeases: true, compactEntries: 10_000 };
  const faultFree = { delayUs: { least: 50, most: 500 }, snapshotCutChance: 0, hasFlakyStore: false };
  const profile = {
    ...productionProfileOf(world.random('profile')),
    ...layout,
    ...faultFree,
    regions,
    chunks,
    ...more,
  };
  const violations = new Violations(() => {});
  const cluster = new Cluster({ world, profile, violations, mutation: {} });
  const finish = async <T>(work: Promise<T>): Promise<T> => {
    let isOver = false;
    const done = work.finally(() => (isOver = true));
    done.catch(() => {});
    await world.run(Number.MAX_SAFE_INTEGER, () => isOver);
    return done;
  };
  const pass = async (durationUs: number) => finish(world.sleep(durationUs));
  const until = async (condition: () => boolean) => {
    for (let waited = 0; !condition(); waited++) {
      if (waited === 120) throw new Error(`timed out: ${describeCluster(cluster)}`);
      await pass(second);
    }
  };
  const gatewayOf = (node: SimNode | undefined) => defined(node && cluster.gatewayOf(node), 'a running node');
  const timed = async <T>(work: () => Promise<T>) => {
    const startUs = world.nowUs;
    return { value: await work(), ms: (world.nowUs - startUs) / 1000 };
  };
  const resolve = async (node: SimNode | undefined, code: string) => {
    const redirects = gatewayOf(node).staleRedirects;
    return redirects.now?.(code) ?? (await redirects.resolve([code]))[0];
  };
  const visit = async (node: SimNode | undefined, code: string) => timed(async () => (await resolve(node, code))?.kind);
  const cut = () => {
    for (const { address: a } of cluster.founders)
      for (const { address: b } of cluster.remotes) {
        cluster.network.block(a, b);
        cluster.network.block(b, a);
      }
  };
  for (const node of cluster.founders) node.start();
  void addRegion(cluster, regions);
  await until(() => isPlaced(cluster, regions));
  await pass(3 * second);
  const homeOfCode = (code: string) => {
    const map = defined(cluster.newestMap(), 'map');
    return homeOf(
      map,
      map.shards.find(({ id }) => id === shardOfCode(map, code)),
    );
  };
  const admin = async (request: AdminRequest) => finish(gatewayOf(cluster.founders[0]).admin(request));
  return { cluster, violations, homeOfCode, admin, finish, pass, until, gatewayOf, timed, resolve, visit, cut };
}

function quantile(results: readonly { readonly ms: number }[], share: number): number {
  const sorted = results.map(({ ms }) => ms).sort((a, b) => a - b);
  return defined(sorted[Math.ceil(share * sorted.length) - 1], 'a result');
}

describe.each([80, 250, 300])('with a round trip of %i ms between regions', (roundTripMs) => {
  const roundTripUs = roundTripMs * 1000;

  it('a read-only region serves hot and cold links locally, and does not slow down link creation', slow, async () => {
    const drawn = chunkProfileOf(new SimRandom(1));
    const policy = { ...drawn.settings.policy, sealAfterMs: 5_000, sealAfterBytes: 1e6 };
    const chunks = { ...drawn, maxHotBytes: 1e9, settings: { ...drawn.settings, policy, redundancy: 2 } };
    const run = await startRegions({ roundTripUs, hasTwoHomes: false }, chunks);
    const { cluster, finish, pass, until, gatewayOf, timed, visit } = run;
    const home = gatewayOf(cluster.founders[0]);
    const cold = await finish(Promise.all(Array.from({ length: 300 }, async () => home.create({ url }, undefined))));
    await until(() => isCold(cluster));
    await pass(10 * second);
    for (const nodes of [cluster.founders, cluster.remotes]) {
      const copies = nodes.flatMap((node) => [...node.copies.files.keys()]);
      expect(copies.length).toBeGreaterThan(0);
      expect(copies).toHaveLength(2 * new Set(copies).size);
    }

    const hot: string[] = [];
    const creates = [];
    const visits = [];
    for (let i = 0; i < 600; i++) {
      creates.push(timed(async () => hot.push(await home.create({ url }, undefined))));
      // A link that was created within the last round trip may not have arrived yet.
      const code = i % 2 === 0 ? cold[i / 2] : hot.at(-50);
      if (code !== undefined) visits.push(visit(cluster.remotes[i % 3], code));
      await pass(second / 100);
    }
    const [created, visited] = await finish(Promise.all([Promise.all(creates), Promise.all(visits)]));
    expect(new Set(visited.map(({ value }) => value))).toEqual(new Set(['found']));
    expect(quantile(visited, 0.5)).toBeLessThan(10);
    expect(quantile(visited, 0.99)).toBeLessThan(roundTripMs / 2);
    expect(quantile(created, 0.99)).toBeLessThan(roundTripMs / 2);
    expect(run.violations.found).toEqual([]);
  });

  it(
    'a reader replica keeps its lease while idle, and never serves an outdated link after an update',
    slow,
    async () => {
      const { cluster, finish, pass, gatewayOf, visit } = await startRegions({ roundTripUs, hasTwoHomes: false });
      const home = gatewayOf(cluster.founders[0]);
      const code = await finish(home.create({ url }, undefined));
      expect(await finish(gatewayOf(cluster.remotes[0]).follow(code))).toBe(url);
      await pass(second);
      const visits = [];
      for (let i = 0; i < 500; i++) {
        visits.push(visit(cluster.remotes[i % 3], code));
        await pass(second / 50);
      }
      expect(quantile(await finish(Promise.all(visits)), 1)).toBeLessThan(10);
      for (const node of cluster.remotes) {
        await finish(home.updateLink(code, url + node.name, undefined));
        expect(await finish(gatewayOf(node).follow(code))).toBe(url + node.name);
      }
    },
  );
});

it(
  'each home region creates links locally, and a retry through the other region returns the same code',
  slow,
  async () => {
    const { cluster, finish, gatewayOf, timed, homeOfCode } = await startRegions({
      roundTripUs: 250_000,
      hasTwoHomes: true,
    });
    for (const [i, node] of cluster.nodes.entries()) {
      const [gateway, other] = [gatewayOf(node), gatewayOf(cluster.nodes[(i + 3) % 6])];
      for (const key of [undefined, `${i}a`, `${i}b`]) {
        const near = key && gateway.routingHint();
        const { value: code, ms } = await finish(timed(async () => gateway.create({ url }, key, near)));
        expect(homeOfCode(code)).toBe(i < 3 ? 'eu' : 'us');
        expect(ms).toBeLessThan(125);
        if (key !== undefined) expect(await finish(other.create({ url }, key, near))).toBe(code);
      }
    }
  },
);

it(
  "during a partition, each home region accepts writes and serves stale reads of the other region's links",
  slow,
  async () => {
    const run = await startRegions({ roundTripUs: 80_000, hasTwoHomes: true });
    const { cluster, finish, pass, gatewayOf, timed, visit } = run;
    const [eu = '', us = ''] = await finish(
      Promise.all([0, 3].map(async (i) => gatewayOf(cluster.nodes[i]).create({ url }, undefined))),
    );
    await pass(2 * second);
    run.cut();
    for (let round = 0; round < 20; round++) {
      const work = cluster.nodes.map(async (node, i) => {
        const [own, foreign] = i < 3 ? [eu, us] : [us, eu];
        const gateway = gatewayOf(node);
        const foreignVisit = visit(node, foreign);
        await gateway.create({ url }, `${round} ${i}`, gateway.routingHint());
        expect((await timed(async () => gateway.updateLink(own, url + i, undefined))).ms).toBeLessThan(3000);
        expect((await visit(node, own)).value).toBe('found');
        expect((await foreignVisit).value).toBe(round === 0 ? 'found' : 'stale');
        expect(node.process?.engine.health()).toMatchObject({ ready: true });
      });
      await finish(Promise.all([...work, cluster.world.sleep(3 * second)]));
    }
    expect(cluster.newestMap()?.nodes.filter(({ isOut }) => isOut)).toEqual([]);
    cluster.network.heal();
    await pass(10 * second);
    for (const node of cluster.nodes)
      for (const code of [eu, us]) expect((await finish(visit(node, code))).value).toBe('found');
    expect(run.violations.found).toEqual([]);
  },
);

it('an unreachable home region can be removed only before its nodes are marked DOWN', slow, async () => {
  const { cluster, finish, pass, gatewayOf, cut, admin } = await startRegions({
    roundTripUs: 80_000,
    hasTwoHomes: true,
  });
  cut();
  expect(await admin({ type: 'setRegions', homes: ['eu'] })).toMatchObject({ type: 'accepted' });
  await pass(90 * second);
  for (const node of cluster.founders) {
    expect(node.process?.engine.health()).toMatchObject({ ready: true });
    for (let i = 0; i < 5; i++) await finish(gatewayOf(node).create({ url }, undefined));
  }

  const later = await startRegions({ roundTripUs: 80_000, hasTwoHomes: true });
  later.cut();
  await later.pass(90 * second);
  expect(await later.admin({ type: 'setRegions', homes: ['eu'] })).toMatchObject({
    type: 'refused',
    message: expect.stringContaining('salvage'),
  });
});

it(
  'with a round trip of 300 ms, links can be created while a shard in the second home region splits',
  slow,
  async () => {
    const run = await startRegions({ roundTripUs: 300_000, hasTwoHomes: true });
    const { cluster, finish, pass, gatewayOf, timed, homeOfCode } = run;
    const splitLast = async () => {
      const shard = defined(cluster.newestMap()?.shards.at(-1), 'shard');
      const plan = { kind: 'split', shard: shard.id, at: defined(middleCode(shard), 'cut') } as const;
      expect(await run.admin({ type: 'beginSuccession', plan })).toMatchObject({ type: 'successionBegun' });
      const creates = [];
      for (let i = 0; i < 400; i++) {
        creates.push(timed(async () => gatewayOf(cluster.remotes[i % 3]).create({ url }, undefined)));
        await pass(second / 20);
      }
      const created = await finish(Promise.all(creates));
      expect(new Set(created.map(({ value }) => homeOfCode(value)))).toEqual(new Set(['us']));
      return quantile(created, 1);
    };
    const first = await splitLast();
    expect(first).toBeLessThan(3000);
    // The home region now has a second shard, which accepts new links while the other shard splits.
    expect(await splitLast()).toBeLessThan(150);
    expect(cluster.newestMap()?.shards.map(({ home }) => home)).toEqual([undefined, 'us', 'us', 'us']);
    expect(run.violations.found).toEqual([]);
  },
);

it('during a partition, a read-only region reports servesStale until staleMaxMs has passed', slow, async () => {
  const { cluster, pass, cut } = await startRegions({ roundTripUs: 80_000, hasTwoHomes: false, staleMaxMs: 60_000 });
  const servesStale = () => cluster.remotes.map(({ process }) => process?.engine.health().servesStale);
  cut();
  await pass(40 * second);
  expect(servesStale()).toEqual([true, true, true]);
  await pass(60 * second);
  expect(servesStale()).toEqual([false, false, false]);
});

it('a link that an import updates or restores redirects at once in the other region', slow, async () => {
  const run = await startRegions({ roundTripUs: 80_000, hasTwoHomes: false });
  const { cluster, finish, pass, gatewayOf } = run;
  const home = gatewayOf(cluster.founders[0]);
  const remote = gatewayOf(cluster.remotes[0]);
  const code = await finish(home.create({ url }, undefined));
  for (const [importer, visitor, path] of [
    [home, remote, 'home'],
    [remote, home, 'remote'],
  ] as const) {
    // The visitor's node caches the link under a lease.
    await pass(second);
    await finish(visitor.redirect(code));
    await finish(importer.replaceLink(code, url + path));
    expect(await finish(visitor.redirect(code))).toBe(url + path);
    await finish(importer.deleteLink(code, undefined));
    await finish(importer.replaceLink(code, url));
    expect(await finish(visitor.redirect(code))).toBe(url);
  }
  expect(run.violations.found).toEqual([]);
});

it('a reset of clicks and a domain’s site reach the other region, and outlast a partition', slow, async () => {
  const run = await startRegions({ roundTripUs: 80_000, hasTwoHomes: false });
  const { cluster, finish, pass, gatewayOf } = run;
  const home = gatewayOf(cluster.founders[0]);
  const remote = gatewayOf(cluster.remotes[0]);
  const code = await finish(home.create({ url }, undefined));
  const resolveAll = async (nodes: readonly SimNode[]) =>
    finish(Promise.all(nodes.map(async (node) => run.resolve(node, code))));
  let resetRevision = 0;
  for (const gateway of [home, remote]) {
    // Nodes cache the link, with its former series, under a lease.
    await pass(second);
    await resolveAll(cluster.nodes);
    resetRevision = (await finish(gateway.links.resetClicks(code, { deadlineMs: gateway.deadlineMs }))).revision;
    expect(await resolveAll(cluster.nodes)).toMatchObject(cluster.nodes.map(() => ({ kind: 'found', resetRevision })));
  }
  const command = { type: 'updateDomainSite', name: 'default', changes: sampleSite } as const;
  await finish(remote.admin({ type: 'changeDomains', command }));
  await pass(3 * second);
  run.cut();
  await pass(20 * second);
  expect(await resolveAll(cluster.remotes)).toMatchObject(
    cluster.remotes.map(() => ({ kind: 'stale', resetRevision })),
  );
  for (const node of cluster.nodes)
    expect(gatewayOf(node).tools.shards.map()?.domains).toMatchObject([{ site: sampleSite }]);
  expect(run.violations.found).toEqual([]);
});

it(
  'every node of a read-only region lists the creates in event runs, also from chunks and after a change',
  slow,
  async () => {
    const drawn = chunkProfileOf(new SimRandom(1));
    const policy = { ...drawn.settings.policy, sealAfterMs: 5_000, sealAfterBytes: 1e6 };
    const chunks = { ...drawn, maxHotBytes: 1e9, settings: { ...drawn.settings, policy } };
    const run = await startRegions({ roundTripUs: 80_000, hasTwoHomes: false }, chunks, { hasEvents: true });
    const { cluster, finish, until, gatewayOf } = run;
    const home = gatewayOf(cluster.founders[0]);
    const create = async (codes: readonly string[]) =>
      finish(home.createBatch(codes.map((code) => ({ code, url: url + code }))));
    await create(['cold', 'changed']);
    await until(() => isCold(cluster));
    await create(['hot', 'deleted']);
    await finish(home.updateLink('changed', url, undefined));
    await finish(home.deleteLink('deleted', undefined));
    const listedAt = async (node: SimNode | undefined) => {
      const { tools, deadlineMs } = gatewayOf(node);
      return (
        await finish(
          new EventService({ ...tools, sha256 }, 0).list({ types: ['link.created'], limit: 10 }, { deadlineMs }),
        )
      ).events;
    };
    const events = await listedAt(cluster.founders[0]);
    expect(events.map((event) => event.url)).toEqual(['cold', 'changed', 'hot', 'deleted'].map((code) => url + code));
    expect(events.map(({ id }) => id.slice(-8))).toEqual(events.map(({ subject }) => runEventIdEnd(subject)));
    for (const node of cluster.remotes) expect(await listedAt(node)).toEqual(events);
    expect(run.violations.found).toEqual([]);
  },
);
