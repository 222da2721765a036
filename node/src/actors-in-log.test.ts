// SPDX-License-Identifier: Apache-2.0
import { setImmediate } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { Client, credentials } from '@grpc/grpc-js';
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { minimumLevel, newestLevel } from '@shortlink/common/levels.ts';
import { AdminService, HoldNodeRequestSchema, TakeOperatorEpochRequestSchema } from '@shortlink/proto/admin.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { KvService, PutRequestSchema } from '@shortlink/proto/kv.ts';
import { LinksService, MutateRequestSchema } from '@shortlink/proto/links.ts';
import {
  AppendLargeRequestSchema,
  AppendRequestSchema,
  ReadRequestSchema,
  StreamService,
} from '@shortlink/proto/streams.ts';
import { expect, it, onTestFinished } from 'vitest';
import { sha256 } from './adapters/system/sha256.ts';
import { decodeJson } from './core/cluster/map-codec.ts';
import type { MetaCommand } from './core/cluster/meta-commands.ts';
import { actorAt } from './core/statemachine/commands/base/actors.ts';
import type { Command } from './core/statemachine/commands/table.ts';
import { ShardsClient } from './engine/client/shards-client.ts';
import type { Engine } from './engine/engine.ts';
import { ShardMachine } from './engine/machines/shard-machine.ts';
import { appliedCommands } from './engine/storage/log-commands.ts';
import { formedCluster } from './engine/testing/engine-client.ts';
import type { TestCluster } from './engine/testing/test-cluster.ts';
import { noColdTier } from './ports/cold-tier.ts';
import { newAuthenticator } from './servers/auth/authenticator.ts';
import { GrpcServer } from './servers/grpc/grpc-server.ts';
import { asAdmin, asApp, collectResponses } from './servers/grpc/testing/grpc-fixture.ts';
import { ApiServer } from './servers/http/api-server.ts';
import { adminToken, apiToken, servicesOver, testKeys, testTokens } from './servers/testing/api-fixture.ts';
import { noMetrics } from './telemetry/sink.ts';

const shard = 1;

/** Serves a node's APIs on free loopback ports. */
async function serve(engine: Engine) {
  const { clock, timers, random } = engine.deps;
  const shards = new ShardsClient({ engine, clock, timers, random, reader: undefined, coldTier: noColdTier });
  const options = {
    ...servicesOver({ shards, clock, random, sha256 }),
    authenticator: newAuthenticator(() => testTokens),
    signed: { keys: testKeys(), clock },
    metrics: noMetrics,
    clock,
    timeoutMs: 60_000,
    idleTimeoutMs: 60_000,
    isReady: () => true,
    onError: (error: unknown) => expect.fail(String(error)),
  };
  const servers = [new ApiServer(options), new GrpcServer(options)] as const;
  const [http, grpc] = await Promise.all(servers.map(async (server) => server.listen({ host: '127.0.0.1', port: 0 })));
  const client = new Client(`127.0.0.1:${grpc?.port}`, credentials.createInsecure());
  onTestFinished(async () => {
    client.close();
    await Promise.all(servers.map(async (server) => server.close()));
  });
  const request = async (method: string, path: string, token: string, body?: object): Promise<number> => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const url = `http://127.0.0.1:${http?.port}/api/v1/${path}`;
    return (await fetch(url, { method, headers, body: body === undefined ? null : JSON.stringify(body) })).status;
  };
  return { request, client };
}

/** Advances the cluster's time until `work` settles. */
async function settled<T>(cluster: TestCluster, work: Promise<T>): Promise<T> {
  let isSettled = false;
  const end = (): void => void (isSettled = true);
  work.then(end, end);
  while (!isSettled) {
    await cluster.pass(1);
    await setImmediate();
  }
  return work;
}

/** Returns the engines, with the shard's leader first. */
function rolesIn({ engines }: TestCluster): readonly Engine[] {
  return engines.toSorted((a, b) => Number(leads(b)) - Number(leads(a)));
}

function leads(engine: Engine): boolean {
  return engine.replicas.byShard.get(shard)?.isLeader === true;
}

/** Returns the client-initiated commands in a replica's log. */
function commandsIn(engine: Engine): readonly Command[] {
  const { key, log, machine } = defined(engine.replicas.byShard.get(shard), 'replica');
  const { commands } = defined(appliedCommands(engine.deps.kv, key, log.firstIndex(), machine.appliedIndex), 'log');
  return commands.flat().filter((command) => 'dedup' in command || command.type === 'freeParts');
}

/** Writes as two different clients, first over HTTP and then over gRPC. */
async function writeAll({ request, client }: Awaited<ReturnType<typeof serve>>): Promise<void> {
  const url = 'https://example.org/a';
  expect(await request('POST', 'links', apiToken, { url, code: 'a' })).toBe(201);
  expect(await request('PATCH', 'links/a', adminToken, { disabled: true })).toBe(200);
  expect(await request('PUT', 'keys/k', apiToken, { value: 'v' })).toBe(200);
  const put = create(PutRequestSchema, { key: utf8('k'), value: utf8('w') });
  await serviceClient(KvService, client).put(put, asAdmin);
  const streams = [asApp, asAdmin].map((token) => serviceClient(LinksService, client).mutate(token));
  const received = streams.map(collectResponses);
  for (const stream of streams) {
    for (const requestId of [1n, 2n])
      stream.write(create(MutateRequestSchema, { requestId, mutation: { case: 'create', value: { link: { url } } } }));
    stream.end();
  }
  expect(await Promise.all(received.map(async ({ ended }) => ended))).toEqual([undefined, undefined]);
  expect(received.flatMap(({ replies }) => replies.map(({ outcome }) => outcome.case))).toEqual(
    Array(4).fill('create'),
  );
}

/** Returns the actor name recorded for each link or write in a command. */
function actorsIn(command: Command): readonly (string | undefined)[] {
  const count = command.type === 'createLinks' ? command.count : 1;
  return Array.from({ length: count }, (_, place) => actorAt(command, place)?.name);
}

async function levelOfShard(cluster: TestCluster, level: number): Promise<void> {
  await cluster.until('the shard to reach the feature level', () =>
    cluster.engines.every((engine) => {
      const machine = engine.replicas.byShard.get(shard)?.machine;
      return machine instanceof ShardMachine && machine.level === level;
    }),
  );
}

it('records the token name of each write in the replicated log, even if a follower received the request', async () => {
  const cluster = await formedCluster(3);
  await levelOfShard(cluster, newestLevel);
  const [, contacted, other] = rolesIn(cluster);
  const apis = await serve(defined(contacted, 'follower'));
  await settled(cluster, writeAll(apis));
  const change = [{ createLink: { url: 'https://example.org/', code: 'b' } }, { putKey: { key: 'b', value: '' } }];
  expect(await settled(cluster, apis.request('POST', 'changes', adminToken, change))).toBe(200);
  await cluster.run(5);
  const commands = commandsIn(defined(other, 'follower'));
  expect(commands.slice(0, 4).map((command) => [command.type, ...actorsIn(command)])).toEqual([
    ['createLink', 'app'],
    ['updateLink', 'root'],
    ['kvPut', 'app'],
    ['kvPut', 'root'],
  ]);
  expect(commands.slice(4, -1).flatMap(actorsIn).toSorted()).toEqual(['app', 'app', 'root', 'root']);
  expect(commands.slice(-1).map((command) => [command.type, ...actorsIn(command)])).toEqual([['atomicChange', 'root']]);
});

it('records the actor when the parts of a large message are appended and when they are freed', async () => {
  const cluster = await formedCluster(3);
  await levelOfShard(cluster, newestLevel);
  const leader = defined(rolesIn(cluster)[0], 'leader');
  const { client } = await serve(leader);
  const { call, response } = serviceClient(StreamService, client).appendLarge(asApp);
  const piece = new Uint8Array(600_000);
  const append = create(AppendRequestSchema, { stream: 's', create: {}, messages: [{}], expectedNumber: 5n });
  call.write(create(AppendLargeRequestSchema, { part: { case: 'append', value: append } }));
  for (let i = 0; i < 2; i++) call.write(create(AppendLargeRequestSchema, { part: { case: 'piece', value: piece } }));
  call.end(create(AppendLargeRequestSchema, { part: { case: 'size', value: BigInt(2 * piece.length) } }));
  await settled(cluster, Promise.allSettled([response]));
  await cluster.until('the parts to be freed', () => commandsIn(leader).at(-1)?.type === 'freeParts');
  const commands = commandsIn(leader);
  expect(commands.map(({ type }) => type)).toEqual([...Array(6).fill('appendStream'), 'changeStream', 'freeParts']);
  expect(commands.flatMap(actorsIn)).toEqual(commands.map(() => 'app'));
});

it("records the reader as the actor when a read renews a stream's TTL", async () => {
  const cluster = await formedCluster(3);
  await levelOfShard(cluster, newestLevel);
  const leader = defined(rolesIn(cluster)[0], 'leader');
  const { request, client } = await serve(leader);
  const streams = serviceClient(StreamService, client);
  const append = create(AppendRequestSchema, { stream: 's', create: { ttlSeconds: 10n }, messages: [{}] });
  await settled(cluster, streams.append(append, asApp));
  const reads = [
    async () => streams.read(create(ReadRequestSchema, { stream: 's' }), asAdmin),
    async () => request('GET', 'streams/s/messages', apiToken),
    async () => request('GET', 'streams/s/messages/1', adminToken),
  ];
  for (const [i, read] of reads.entries()) {
    const dueMs = leader.deps.clock.nowMs() + 2000;
    await cluster.until('a fifth of the TTL to pass', () => leader.deps.clock.nowMs() > dueMs);
    await settled<unknown>(cluster, read());
    await cluster.until('the TTL to be renewed', () => commandsIn(leader).length > i + 1);
  }
  expect(commandsIn(leader).flatMap(actorsIn)).toEqual(['app', 'root', 'app', 'root']);
});

/** Returns the commands in the meta group's log that have an actor. */
function namedMetaCommandsIn(engine: Engine): readonly string[] {
  const { log } = defined(engine.replicas.byShard.get(metaShardId), 'replica');
  const entries = log.entries(log.firstIndex(), log.lastIndex() + 1, Number.MAX_SAFE_INTEGER);
  if (typeof entries === 'string') return expect.fail(entries);
  return entries
    .filter(({ type, data }) => type === 'normal' && data.length > 0)
    .flatMap(({ data }) => (decodeJson(data) as { readonly commands: readonly MetaCommand[] }).commands)
    .flatMap(({ type, actor }) => (actor === undefined ? [] : `${type} ${actor}`));
}

it("the meta group's log records the administrator of each command", async () => {
  const cluster = await formedCluster(4);
  const named = ['takeOperatorEpoch', 'order', 'takeOperatorEpoch', 'order', 'setNodeState', 'setNodeState'];
  const engine = defined(
    cluster.engines.find(({ replicas }) => replicas.byShard.has(metaShardId)),
    'member',
  );
  const { request, client } = await serve(engine);
  const admin = serviceClient(AdminService, client);
  const nodeId = defined(cluster.engines.find((other) => other !== engine)?.nodeId, 'id');
  const administer = async (): Promise<readonly number[]> => {
    const { operatorEpoch } = await admin.takeOperatorEpoch(create(TakeOperatorEpochRequestSchema), asAdmin);
    await admin.holdNode(create(HoldNodeRequestSchema, { nodeId, operatorEpoch, durationMs: 60_000n }), asAdmin);
    return [
      await request('POST', 'admin/operator:takeEpoch', adminToken),
      await request('POST', `admin/nodes/${nodeId}:release`, adminToken, {
        operatorEpoch: Number(operatorEpoch) + 1,
      }),
      await request('POST', `admin/nodes/${nodeId}:remove`, adminToken),
      await request('POST', `admin/nodes/${nodeId}:cancelRemove`, adminToken),
    ];
  };
  expect(await settled(cluster, administer())).toEqual([200, 202, 202, 202]);
  await cluster.run(5);
  expect(namedMetaCommandsIn(engine)).toEqual(named.map((type) => `${type} root`));
});

it('records who raised the feature level', async () => {
  const levelSoakMs = 3_600_000;
  const cluster = await formedCluster(3, { supportedLevel: minimumLevel, levelSoakMs });
  await levelOfShard(cluster, minimumLevel);
  for (const i of [0, 1, 2]) {
    await cluster.stop(i);
    cluster.start(i, { supportedLevel: newestLevel, levelSoakMs });
    await cluster.run(60);
  }
  const engine = defined(cluster.engines[0], 'node');
  const { request } = await serve(engine);
  expect(await settled(cluster, request('POST', 'admin/level:raise', adminToken, { level: newestLevel }))).toBe(202);
  await cluster.run(5);
  expect(namedMetaCommandsIn(engine)).toEqual(['raiseLevel root']);
});
