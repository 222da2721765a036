// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { createHash } from 'node:crypto';
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { utf8 } from '@shortlink/common/bytes.ts';
import { CacheService } from '@shortlink/proto/caches.ts';
import { ChangeService } from '@shortlink/proto/changes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { KvService } from '@shortlink/proto/kv.ts';
import { LinksService } from '@shortlink/proto/links.ts';
import { SeriesService } from '@shortlink/proto/series.ts';
import { StreamService } from '@shortlink/proto/streams.ts';
import { TopicService } from '@shortlink/proto/topics.ts';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newAuthenticator } from './auth/authenticator.ts';
import { identityOf } from './auth/tokens-file.ts';
import { startGrpc, withToken } from './grpc/testing/grpc-fixture.ts';
import type { GrpcFixture } from './grpc/testing/grpc-fixture.ts';
import { pageEntry, startApi } from './testing/api-fixture.ts';
import type { ApiFixture } from './testing/api-fixture.ts';

const [url, code, cache, stream, series, topic, group] = ['https://example.com/', 'a', 'c', 's', 'n', 't', 'g'];
const key = utf8('k');
const both = 'read cache=c, write cache=c';
const allowedBy = {
  readLink: ['read code=a', 'read links=all'],
  writeLink: ['write code=a', 'write links=all'],
  readKey: ['read key=k', 'read prefix=k'],
  writeKey: ['write key=k', 'write prefix=k'],
  readCache: ['read cache=c', both],
  writeCache: ['write cache=c', both],
  readStream: ['read stream=s', 'read stream=>'],
  writeStream: ['write stream=s'],
  readGroup: ['read group=t.g'],
  writeGroup: ['write group=t.g'],
};

/** Each row contains an HTTP request, its body, the equivalent gRPC call, and every grant that allows the operation. */
const operations = [
  ['POST links', { url }, LinksService.method.createLink, { link: { url } }, ['write links=all']],
  ['POST links', { url, code }, LinksService.method.createLink, { link: { url, code } }, allowedBy.writeLink],
  [
    'POST links:batch',
    { links: [{ url, creatorId: 'ann' }] },
    LinksService.method.batchCreateLinks,
    { links: [{ url, creatorId: 'ann' }] },
    ['write creatorId=ann', 'write links=all'],
  ],
  [
    'GET links?creatorId=ann',
    undefined,
    LinksService.method.listLinks,
    { creatorId: 'ann' },
    ['read creatorId=ann', 'read links=all'],
  ],
  [
    'GET links:find?externalId=a&creatorId=ann',
    undefined,
    LinksService.method.findLink,
    { externalId: 'a', creatorId: 'ann' },
    ['read links=all'],
  ],
  ['GET links/a', undefined, LinksService.method.getLink, { code }, allowedBy.readLink],
  ['PATCH links/a', { url }, LinksService.method.updateLink, { code, url }, allowedBy.writeLink],
  ['DELETE links/a', undefined, LinksService.method.deleteLink, { code }, allowedBy.writeLink],
  ['GET keys/k', undefined, KvService.method.get, { key }, allowedBy.readKey],
  ['PUT keys/k', { value: 'v' }, KvService.method.put, { key }, allowedBy.writeKey],
  ['DELETE keys/k', undefined, KvService.method.delete, { key }, allowedBy.writeKey],
  ['GET keys?prefix=k', undefined, KvService.method.range, { gte: key, lt: utf8('l') }, ['read prefix=k']],
  ['GET caches/c/keys', undefined, CacheService.method.scan, { cache }, allowedBy.readCache],
  ['GET caches/c/keys/k', undefined, CacheService.method.get, { cache }, allowedBy.readCache],
  ['PUT caches/c/keys/k', { value: 'v' }, CacheService.method.set, { cache }, allowedBy.writeCache],
  ['DELETE caches/c/keys/k', undefined, CacheService.method.delete, { cache }, allowedBy.writeCache],
  ['POST caches/c:increment', { key: 'k' }, CacheService.method.increment, { cache }, [both]],
  ['GET streams', undefined, StreamService.method.listStreams, {}, ['read stream=>']],
  ['GET streams/s', undefined, StreamService.method.getStream, { stream }, allowedBy.readStream],
  ['GET streams/s/messages', undefined, StreamService.method.read, { stream }, allowedBy.readStream],
  ['PATCH streams/s', { keepMessages: 1 }, StreamService.method.setRetention, { stream }, allowedBy.writeStream],
  ['DELETE streams/s', undefined, StreamService.method.deleteStream, { stream }, allowedBy.writeStream],
  ['DELETE streams/s/messages?before=2', undefined, StreamService.method.trim, { stream }, allowedBy.writeStream],
  ['DELETE streams/s/messages/1', undefined, StreamService.method.deleteMessage, { stream }, allowedBy.writeStream],
  ['POST series/n', { sums: { a: 1 } }, SeriesService.method.add, { series }, ['append series=n', 'write series=n']],
  ['GET series/n', undefined, SeriesService.method.getSeries, { series }, ['read series=n']],
  ['PATCH series/n', { keepSeconds: 1 }, SeriesService.method.setRetention, { series }, ['write series=n']],
  ['GET topics', undefined, TopicService.method.listTopics, {}, ['read stream=>']],
  ['PUT topics/t', { partitions: 1 }, TopicService.method.createTopic, { topic }, ['write stream=t.*']],
  ['GET topics/t', undefined, TopicService.method.getTopic, { topic }, ['read stream=t.*', 'read stream=>']],
  ['DELETE topics/t', undefined, TopicService.method.deleteTopic, { topic }, ['write stream=t.*']],
  [
    'POST topics/t/messages',
    { messages: [1] },
    TopicService.method.append,
    { topic },
    ['append stream=t.*', 'write stream=t.*'],
  ],
  ['GET topics/t/groups/g', undefined, TopicService.method.getGroup, { topic, group }, allowedBy.readGroup],
  ['DELETE topics/t/groups/g', undefined, TopicService.method.deleteGroup, { topic, group }, allowedBy.writeGroup],
  [
    'POST topics/t/groups/g:reset',
    { to: 'latest' },
    TopicService.method.resetOffsets,
    { topic, group },
    allowedBy.writeGroup,
  ],
  [
    'POST topics/t/groups/g:commit',
    { partition: 0, epoch: 1, offset: 1 },
    TopicService.method.commitOffset,
    { topic, group },
    allowedBy.writeGroup,
  ],
  ['PUT topics/t/groups/g/members/m', {}, TopicService.method.heartbeat, { topic, group }, allowedBy.writeGroup],
  [
    'DELETE topics/t/groups/g/members/m',
    undefined,
    TopicService.method.leaveGroup,
    { topic, group },
    allowedBy.writeGroup,
  ],
  [
    'POST changes',
    [{ appendStream: { stream, messages: [1] } }],
    StreamService.method.append,
    { stream },
    ['append stream=s', 'write stream=s'],
  ],
  [
    'POST changes',
    [{ setFence: { stream, fence: 'f' } }],
    StreamService.method.setFence,
    { stream },
    allowedBy.writeStream,
  ],
  [
    'POST changes',
    [{ deleteKey: { key: 'k' } }],
    KvService.method.batch,
    { operations: [{ key }] },
    allowedBy.writeKey,
  ],
  transaction('deleteLink', { code }, { code }, allowedBy.writeLink),
  transaction('deleteKey', { key: 'k' }, { key }, allowedBy.writeKey),
  transaction('appendStream', { stream, messages: [1] }, { stream }, ['append stream=s', 'write stream=s']),
  transaction('appendStream', { stream, messages: [1], close: true }, { stream, close: true }, allowedBy.writeStream),
  transaction('deleteStream', { stream }, { stream }, allowedBy.writeStream),
] as const;

function transaction(type: string, fields: object, value: object, grants: readonly string[]) {
  const request = { parts: [{ part: { case: type, value } }] };
  return ['POST changes', [{ [type]: fields }], ChangeService.method.change, request, grants] as const;
}

const grants = [...new Set([...operations.flatMap((row) => row[4]), 'watch code=a', 'read code=b', 'write key=j'])];
const tokenOf = (grant: string) => Buffer.from(grant).toString('hex');
const tokens = grants.map((grant, i) => ({
  ...pageEntry(grant),
  ...identityOf(`token-${i}`),
  hash: createHash('sha256').update(tokenOf(grant)).digest(),
}));

let api: ApiFixture;
let grpc: GrpcFixture;
beforeAll(async () => {
  const authenticator = newAuthenticator(() => tokens, false);
  [api, grpc] = await Promise.all([startApi({ authenticator }), startGrpc({ authenticator })]);
});
afterAll(async () => Promise.all([api.server.close(), grpc.close()]));

test.each(operations)(
  '%s %j requires the same grant over HTTP and gRPC',
  async (line, body, rpc, request, expected) => {
    const [method = '', path] = line.split(' ');
    const client = serviceClient(rpc.parent, grpc.client) as Record<string, (...args: unknown[]) => Promise<unknown>>;
    const allowed = { http: new Set(), grpc: new Set() };
    for (const grant of grants) {
      const token = tokenOf(grant);
      const response = await api.request(method, `/api/v1/${path}`, { body, token });
      if (response.status !== 403) allowed.http.add(grant);
      const result = await client[rpc.localName]?.(create(rpc.input, request as never), withToken(token)).catch(
        (error: unknown) => (error as { readonly code: status }).code,
      );
      if (result !== status.PERMISSION_DENIED) allowed.grpc.add(grant);
    }
    expect(allowed).toEqual({ http: new Set(expected), grpc: new Set(expected) });
  },
);

test('the operations table covers every unary method of the data services', () => {
  const services = [LinksService, KvService, CacheService, StreamService, SeriesService, TopicService, ChangeService];
  const covered = new Set<object>(operations.map((row) => row[2]));
  const missing = services.flatMap(({ methods }) =>
    methods.filter((one) => one.methodKind === 'unary' && !covered.has(one)),
  );
  // GetRoutingHint is not in the table because it requires no permission.
  expect(missing.map(({ name }) => name)).toEqual(['GetRoutingHint']);
});
