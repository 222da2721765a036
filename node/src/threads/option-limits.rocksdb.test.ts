// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { DiskCacheFiles } from '../adapters/chunk-files/disk-cache-files.ts';
import { GrpcFixture } from '../adapters/peers/testing/grpc-fixture.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { systemTimers } from '../adapters/system/system-timers.ts';
import { zlibChunkCodec } from '../adapters/system/zlib-chunk-codec.ts';
import { fitToComponents } from '../config/component-limits.ts';
import { memorySizes } from '../config/memory-budget.ts';
import { options } from '../config/options.ts';
import type { Config, FlatConfig } from '../config/options.ts';
import { dueJob } from '../core/backup/backup-policy.ts';
import { emptyBackupState } from '../core/backup/backup-state.ts';
import { ShardsClient } from '../engine/client/shards-client.ts';
import { ByteCache } from '../engine/cold/read/byte-cache.ts';
import { DiskCache } from '../engine/cold/read/disk-cache.ts';
import { ChunkCluster } from '../engine/cold/testing/chunk-cluster.ts';
import type { EngineConfig } from '../engine/contract/engine-config.ts';
import { LinkVersions } from '../engine/contract/link-versions.ts';
import { LinkCache } from '../engine/links/cache/link-cache.ts';
import { create, engineAt, read, write } from '../engine/testing/engine-client.ts';
import { TestCluster } from '../engine/testing/test-cluster.ts';
import { noColdTier } from '../ports/cold-tier.ts';
import { RecordingHandler, TextSource } from '../ports/testing/peers-contract.ts';
import { MissLimiter } from '../servers/redirect/miss-limiter.ts';
import { RedirectServer } from '../servers/redirect/redirect-server.ts';
import { startApi } from '../servers/testing/api-fixture.ts';
import { recordedRequests } from '../servers/testing/recorded-requests.ts';
import { newLargeMessages } from '../services/data/streams/large/large-messages.ts';
import { newStreamService } from '../services/data/streams/streams.ts';
import { newLinksService } from '../services/links/links.ts';
import { StaleLinks } from '../services/links/visit/stale-links.ts';
import { FakeShards, fakeDependencies } from '../services/testing/fake-shards.ts';
import { noMetrics } from '../telemetry/sink.ts';
import { chunkWorkSettings } from './chunk/chunk-settings.ts';
import { engineConfig } from './engine/engine-settings.ts';
import { openKv } from './engine/open-kv.ts';
import { newRequestMemory } from './memory/request-limiter.ts';
import { heapSizesOf } from './memory/v8-flags.ts';
import { shortageOf } from './shared/disk-shortage.ts';
import { measureLimits } from './shared/measure-limits.ts';
import { configWith } from './testing/config.ts';
import { countClick, indexClicks, indexLinks, keepExpiredLink, recordSignIn } from './testing/service-limits.ts';

// Each numeric option has a minimum and a maximum. These tests check that the components work at both extremes.

type Extreme = 'min' | 'max';
type NumericOption = {
  [K in keyof typeof options]: (typeof options)[K] extends { readonly min: number } ? K : never;
}[keyof typeof options];

const numericOptions = Object.entries(options).flatMap(([name, spec]) =>
  'min' in spec ? [{ name: name as NumericOption, min: spec.min, max: spec.max }] : [],
);

interface Component {
  readonly takes: readonly NumericOption[];
  /** Opens the component with this configuration and exercises it. */
  readonly use: (config: Config, extreme: Extreme) => Promise<void>;
}

let directory: string;
const closers: (() => Promise<void> | void)[] = [];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-limits-'));
});
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
  rmSync(directory, { recursive: true, force: true });
});

/** Returns a configuration with all numeric options at their minimum or all at their maximum. */
function configAt(extreme: Extreme): Config {
  const values = Object.fromEntries(numericOptions.map((option) => [option.name, option[extreme]]));
  const given: Partial<Record<keyof FlatConfig, string | number>> = { ...values, 'data.dir': directory };
  return fitToComponents(configWith({ ...given, 'objectStore.url': `file://${directory}/objects` }), measureLimits())
    .config;
}

/** Omits the node's name and addresses, which the test cluster provides. It has no chunk thread to wait for. */
function engineSettings(config: Config): Partial<EngineConfig> {
  const {
    name: _name,
    addresses: _addresses,
    initialNodes: _nodes,
    joinAddresses: _join,
    awaitsHistoryCheck: _awaits,
    ...rest
  } = engineConfig(config);
  return rest;
}

const components: Readonly<Record<string, Component>> = {
  RocksDB: {
    takes: ['rocksdb.cacheBytes', 'rocksdb.memtableBytes'],
    use: async (config) => {
      const store = await openKv(config);
      closers.push(async () => store.close());
      const batch = store.batch();
      batch.put('state', utf8('key'), utf8('value'));
      store.write(batch, { sync: true });
      expect(fromUtf8(store.get('state', utf8('key')) ?? new Uint8Array())).toBe('value');
      expect(store.property('rocksdb.block-cache-capacity')).toBe(config.rocksdb.cacheBytes);
    },
  },
  'the link cache': {
    takes: ['redirect.cacheBytes'],
    use: async ({ redirect }, extreme) => {
      const cache = new LinkCache(new LinkVersions(), redirect.cacheBytes);
      cache.put('a', cache.stamp(1, 'a'), { slot: 1, resolution: { kind: 'gone' } });
      expect(cache.findLink('a', { slot: 1, timeMs: 0 })).toEqual(extreme === 'min' ? undefined : { kind: 'gone' });
    },
  },
  'the block cache': {
    takes: ['chunks.blockCacheBytes'],
    use: async (config) => {
      // Use a small heap with the usual proportions, because filling gigabytes would take too long.
      const resourceLimits = { maxOldGenerationSizeMb: 128, maxYoungGenerationSizeMb: 6 };
      const url = new URL('testing/cache-worker.ts', import.meta.url);
      const worker = new Worker(url, { workerData: config, resourceLimits });
      expect(await once(worker, 'message')).toEqual(['filled']);
      await worker.terminate();
    },
  },
  'off-heap caches': {
    takes: ['chunks.tailCacheBytes', 'chunks.diskCacheBytes'],
    use: async ({ chunks }) => {
      const tails = new ByteCache<Uint8Array>(chunks.tailCacheBytes, (tail) => tail.length);
      await tails.get('a', async () => new Uint8Array(1000));
      expect(tails.bytes).toBe(1000);
      const files = await DiskCacheFiles.open(join(directory, 'cache'));
      closers.push(async () => files.close());
      const observer = { onSize: () => {}, switchedOff: () => {}, damaged: () => expect.fail('damaged') };
      const crc32 = (bytes: Uint8Array): number => zlibChunkCodec.crc32(bytes);
      const cache = new DiskCache({ files, maxBytes: chunks.diskCacheBytes, clock: systemClock, crc32, observer });
      cache.write('a', 0, utf8('part'));
      const expected = chunks.diskCacheBytes === 0 ? undefined : 'part';
      await expect
        .poll(async () => (await cache.read('a', 0, 4))?.toString())
        .toBe(expected && utf8(expected).toString());
    },
  },
  'the memory budget': {
    takes: ['node.memoryBytes'],
    use: async (config) => {
      const reservation = newRequestMemory(config, noMetrics, () => {})?.reserve('write', { timeoutMs: 0 });
      expect(reservation).toBeDefined();
      const { youngMib } = heapSizesOf('engine', memorySizes(config));
      const worker = new Worker('', { eval: true, resourceLimits: { maxYoungGenerationSizeMb: youngMib } });
      expect(await once(worker, 'exit')).toEqual([0]);
    },
  },
  'the search index': { takes: ['search.maxLinks'], use: indexLinks },
  'the click index': { takes: ['clicks.indexBytes'], use: indexClicks },
  'the engine': {
    takes: [
      'node.weight',
      'links.codeLength',
      'links.historyDays',
      'shards.initial',
      'shards.replicas',
      'shards.streams',
      'balancing.splitSizeBytes',
      'balancing.splitWrites',
      'balancing.maxShards',
      'balancing.windowMs',
      'balancing.mergeAfterMs',
      'ring.suspectAfterMs',
      'ring.downAfterMs',
      'ring.outAfterMs',
      'ring.brakePercent',
      'chunks.maxHotBytes',
      'chunks.drainUploadMs',
      'idempotency.windowMs',
      'expiry.collectIntervalMs',
      'clock.maxJumpMs',
      'clock.holdLinksAfterMs',
      'cluster.levelSoakMs',
      'raft.electionTicks',
      'raft.heartbeatTicks',
      'raft.maxUncommittedBytes',
      'raft.compactEntries',
      'raft.compactBytes',
      'stateHash.intervalEntries',
    ],
    use: async (config) => {
      const cluster = new TestCluster(1, engineSettings(config));
      await cluster.until('formation', () => cluster.engines.every((engine) => engine.health().ready), 5000);
      const { kv: reader, ...deps } = engineAt(cluster, 0).deps;
      const shards = new ShardsClient({ ...deps, engine: engineAt(cluster, 0), reader, coldTier: noColdTier });
      const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
      const services = {
        ...deps,
        search: undefined,
        shards,
        sha256: (bytes: Uint8Array) => zlibChunkCodec.sha256Of(bytes),
      };
      const links = newLinksService(services, { destinations, codeLength: config.links.codeLength });
      const codes: string[] = [];
      const creation = links.create({ url: 'https://example.org/' }, { deadlineMs: Infinity });
      void creation.then(({ code }) => codes.push(code));
      await Promise.race([creation, cluster.until('a new link', () => codes.length > 0)]);
      expect(codes[0]).toHaveLength(config.links.codeLength);
    },
  },
  'chunk maintenance': {
    takes: [
      'chunks.sealAfterBytes',
      'chunks.sealAfterMs',
      'chunks.checkpointEveryMs',
      'chunks.redundancy',
      'chunks.maxCandidates',
      'chunks.mergeTargetBytes',
      'chunks.gcMinAgeMs',
      'chunks.orphanMinAgeMs',
      'chunks.bytesPerSecond',
      'streams.eraseWithinMs',
      'backup.windowMs',
    ],
    use: async (config, extreme) => {
      const chunks = await ChunkCluster.start({ nodes: 1, work: chunkWorkSettings(config) });
      const engine = engineAt(chunks.cluster, 0);
      const url = `https://example.org/${'x'.repeat(5000)}`;
      await write(chunks.cluster, engine, create('code', url));
      if (extreme === 'min') await chunks.until('an upload', () => chunks.objects('/chunks/').length > 0);
      else for (let round = 0; round < 10; round++) await chunks.round();
      expect(await read(chunks.cluster, engine, 'code')).toMatchObject({ link: { url } });
      expect(chunks.nodes.flatMap(({ failures }) => failures)).toEqual([]);
    },
  },
  streams: {
    takes: ['streams.maxBytes', 'streams.maxMessageBytes', 'streams.minFreeBytes', 'data.minFreeBytes'],
    use: async (config, extreme) => {
      const space = { freeBytes: 2 ** 40, sizeBytes: 2 ** 41 };
      expect(shortageOf(space, config)).toBe(extreme === 'min' ? undefined : 'rows');
      const streams = newStreamService({
        ...fakeDependencies(new FakeShards()),
        streamMaxBytes: config.streams.maxBytes,
      });
      const settings = {
        contentType: 'text/plain',
        ttlSeconds: undefined,
        expiresAtMs: undefined,
        startsClosed: false,
      };
      const request = { messages: [{ headers: [], value: utf8('message') }], create: settings };
      expect(await streams.append('log', request, { deadlineMs: Infinity })).toMatchObject({ verdict: 'done' });
      const { maxMessageBytes } = config.streams;
      const tools = {
        ...fakeDependencies(new FakeShards()),
        timers: systemTimers,
        newSha256: () => createHash('sha256'),
        maxMessageBytes,
      };
      expect(newLargeMessages(tools, streams).maxBytes).toBe(maxMessageBytes);
    },
  },
  'the backup schedule': {
    takes: ['backup.intervalMs', 'backup.verifyIntervalMs', 'backup.keepMs'],
    use: async ({ backup }, extreme) => {
      const last = { name: 'b', clusterId: 'c', startedAtMs: 0, shards: 1, objects: 1, bytes: 1, copiedBytes: 1 };
      const state = { ...emptyBackupState('c', 0), last, oldestAtMs: 0 };
      expect(dueJob(state, backup, 60_000)?.kind).toBe(extreme === 'min' ? 'prune' : 'verify');
    },
  },
  'click counting': {
    takes: [
      'clicks.queueBytes',
      'clicks.keepDays',
      'clicks.maxFlushMs',
      'clicks.foldMs',
      'counters.flushMs',
      'counters.maxBytes',
    ],
    use: countClick,
  },
  'sign-in and its audit event': {
    takes: ['events.keepDays', 'oidc.keyGraceDays', 'auth.sessionHours', 'auth.invitedSessionDays'],
    use: recordSignIn,
  },
  'the retention of expired links': { takes: ['links.keepExpiredDays'], use: keepExpiredLink },
  'the transport between nodes': {
    takes: ['raft.maxInflightBytes', 'snapshot.bytesPerSecond'],
    use: async ({ raft, snapshot }) => {
      const fixture = new GrpcFixture();
      closers.push(async () => fixture.dispose());
      const rates = { snapshotBytesPerSecond: snapshot.bytesPerSecond, queueMaxBytes: 2 * raft.maxInflightBytes };
      const handler = new RecordingHandler();
      const a = await fixture.addNode({ nodeId: 'a', clusterId: 'c', handler: new RecordingHandler(), ...rates });
      const b = await fixture.addNode({ nodeId: 'b', clusterId: 'c', handler, ...rates });
      a.peers.setPeers(new Map([['b', b.address]]));
      const source = new TextSource('snapshot', ['1', '2']);
      a.peers.sendSnapshot('b', source);
      await fixture.until(() => source.outcomes.length > 0);
      expect(source.outcomes).toEqual(['finished']);
    },
  },
  'the redirect server': {
    takes: ['redirect.threads', 'redirect.maxConnections', 'redirect.maxAgeSeconds'],
    use: async ({ redirect }) => {
      const found = {
        kind: 'found',
        url: 'https://example.org/',
        expiresAtMs: undefined,
        createRevision: 1,
        creatorId: 'ann',
      } as const;
      let port = 0;
      for (let i = 0; i < redirect.threads; i++) {
        const server = new RedirectServer({
          resolver: { groupOf: () => 0, resolve: async (codes) => codes.map(() => found) },
          clock: systemClock,
          metrics: noMetrics,
          status: 302,
          maxAgeSeconds: redirect.maxAgeSeconds,
          maxConnections: redirect.maxConnections,
          sharesAddress: redirect.threads > 1,
          onError: (error) => expect.fail(String(error)),
        });
        ({ port } = await server.listen({ host: '127.0.0.1', port }));
        closers.push(async () => server.close());
      }
      const { status, headers } = await fetch(`http://127.0.0.1:${port}/code`, { redirect: 'manual' });
      expect(status).toBe(302);
      const age = redirect.maxAgeSeconds;
      expect(headers.get('cache-control')).toContain(age === 0 ? 'no-store' : `max-age=${age}`);
    },
  },
  'the rate limiter for redirect misses': {
    takes: ['redirect.missesPerMinute'],
    use: async ({ redirect: { missesPerMinute: perMinute } }) => {
      // The redirect thread creates no limiter if the option is 0, so this test uses 1 instead.
      const misses = new MissLimiter({ perMinute: perMinute || 1, clientAddress: () => '::1', monotonicMs: () => 0 });
      const head = { bytes: Buffer.alloc(0), start: 0, end: 0 };
      misses.countMiss('code', {}, head);
      expect(misses.waitMs({}, head)).toBe(perMinute === 0 ? 60_000 : 0);
    },
  },
  'stale redirect serving': {
    takes: ['redirect.staleAfterMs', 'redirect.staleMaxMs'],
    use: async ({ redirect: { staleAfterMs: afterMs, staleMaxMs: maxMs } }) => {
      const stale = new StaleLinks({ afterMs, maxMs, clock: { monotonicMs: () => 0 }, timers: systemTimers });
      expect(stale.deadlineMs()).toBe(Math.max(500, afterMs));
      expect(await stale.confirm(1, async () => 'confirmed')).toBe('confirmed');
    },
  },
  'the HTTP API': {
    takes: ['connections.idleTimeoutMs', 'request.timeoutMs', 'log.slowRequestMs'],
    use: async ({ connections: { idleTimeoutMs }, request: { timeoutMs }, log }) => {
      const { requestLog } = recordedRequests(log.slowRequestMs);
      const api = await startApi({ idleTimeoutMs, timeoutMs, requestLog });
      closers.push(async () => api.server.close());
      for (const path of ['/openapi.json', '/api/v1/cluster'])
        expect((await api.request('GET', path)).status).toBe(200);
    },
  },
  'Node.js timers': {
    takes: [
      'node.zoneWaitMs',
      'cluster.removalNoticeMs',
      'raft.tickMs',
      'peer.simulatedRoundTripMs',
      'shutdown.lameDuckMs',
      'shutdown.timeoutMs',
    ],
    use: async ({ node, cluster, raft, peer, shutdown }) => {
      const warnings: Error[] = [];
      const onWarning = (warning: Error): void => void warnings.push(warning);
      process.on('warning', onWarning);
      closers.push(() => void process.off('warning', onWarning));
      const delays = [node.zoneWaitMs, cluster.removalNoticeMs, raft.tickMs, peer.simulatedRoundTripMs];
      for (const delayMs of [...delays, shutdown.lameDuckMs, shutdown.timeoutMs])
        clearTimeout(setTimeout(() => {}, delayMs));
      // Node.js emits warnings asynchronously. If a timer's delay is too large, the timer causes a warning and fires
      // immediately.
      await new Promise((resolve) => setImmediate(resolve));
      expect(warnings).toEqual([]);
    },
  },
};

it('every numeric option belongs to a component that is tested at both extremes', () => {
  const taken = Object.values(components).flatMap(({ takes }) => takes);
  expect(taken.toSorted()).toEqual(numericOptions.map(({ name }) => name).toSorted());
});

describe.each(Object.entries(components))('%s', (_name, { use }) => {
  it.each([
    ['smallest', 'min'],
    ['largest', 'max'],
  ] as const)('can run with the %s allowed option values', async (_words, extreme) => use(configAt(extreme), extreme));
});
