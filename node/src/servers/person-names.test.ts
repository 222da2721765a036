// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import type { StatusObject } from '@grpc/grpc-js';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { LinksService, ListLinksRequestSchema } from '@shortlink/proto/links.ts';
import { ManagedService, SyncDomainsRequestSchema } from '@shortlink/proto/managed.ts';
import { WatchRequestSchema, WatchService } from '@shortlink/proto/watch.ts';
import { expect, onTestFinished, test } from 'vitest';
import { encodeMessage } from './grpc/raw-service.ts';
import { asAdmin, collectResponses, startGrpc } from './grpc/testing/grpc-fixture.ts';
import type { GrpcFixture } from './grpc/testing/grpc-fixture.ts';
import { startLive } from './live/testing/live-fixture.ts';

const call = { deadlineMs: Infinity };
const id = 'a'.repeat(24);
const nobody = 'person:nobody@example.com';
const creators = ['person:ann@example.com', nobody];
const warning = `"${nobody}" matches no person, so it is a literal creator ID`;

async function addAnn({ users, links }: Pick<GrpcFixture, 'users' | 'links'>): Promise<void> {
  await users.add(users.newInvited(id, 'ann@example.com', 'Ann', 'member'), call);
  await links.create({ code: 'literal', url: 'https://example.com/', creatorId: nobody }, call);
  await links.create({ code: 'hers', url: 'https://example.com/', creatorId: `user:${id}` }, call);
}

async function start(): Promise<GrpcFixture> {
  const grpc = await startGrpc();
  onTestFinished(async () => grpc.close());
  await addAnn(grpc);
  return grpc;
}

test.each([
  ['read links=all', ['change', 'mark']],
  [`watch creatorId=person:${id}`, ['mark']],
])('an HTTP watch with the grant "%s" resolves a person or warns', async (grant, types) => {
  const live = await startLive();
  onTestFinished(async () => live.server.close());
  await addAnn(live);
  const { token } = await live.apiKeys.create({ name: 'app', creatorId: 'app', role: 'custom', grants: [grant] }, call);
  using reader = await live.watch(`creatorId=person:${id}`, { authorization: `Bearer ${token}` });
  expect((await reader.untilMark()).map(({ type }) => type)).toEqual(types);
  expect(reader.text.includes('literal creator ID')).toBe(!types.includes('change'));
});

test('a gRPC watch resolves people in the order of its requests, and warns once', async () => {
  const stream = serviceClient(WatchService, (await start()).client).watch(asAdmin);
  const { replies } = collectResponses(stream);
  stream.write(create(WatchRequestSchema, { request: { case: 'add', value: { creators: [`person:${id}`] } } }));
  stream.write(create(WatchRequestSchema, { request: { case: 'remove', value: {} } }));
  stream.end(create(WatchRequestSchema, { request: { case: 'add', value: { creators } } }));
  const events = () =>
    replies.slice(replies.findIndex(({ warnings }) => warnings.length > 0)).map(({ event }) => event);
  await expect.poll(() => replies.flatMap(({ warnings }) => warnings)).toEqual([warning]);
  await expect
    .poll(() => events().flatMap((event) => (event.case === 'changes' ? event.value.changes : [])))
    .toMatchObject(['literal', 'hers'].map((code) => ({ change: { value: { code } } })));
  stream.cancel();
});

test('a unary gRPC call returns its warnings in a trailer', async () => {
  const { client } = await start();
  const request = encodeMessage(ListLinksRequestSchema, create(ListLinksRequestSchema, { creatorId: nobody }));
  const { metadata } = await new Promise<StatusObject>((resolve) => {
    client
      .makeUnaryRequest(
        `/${LinksService.typeName}/ListLinks`,
        () => request,
        String,
        request,
        asAdmin.metadata,
        () => undefined,
      )
      .on('status', resolve);
  });
  expect(metadata.get('x-shortlink-warning')).toEqual([warning]);
});

test('the creators of a managed domain can name people', async () => {
  const { client, domains } = await start();
  const request = create(SyncDomainsRequestSchema, { domains: [{ name: 'brand.example', creators }] });
  const { creatorWarnings } = await serviceClient(ManagedService, client).syncDomains(request, asAdmin);
  expect(creatorWarnings).toEqual([`in the creators of brand.example, ${warning}`]);
  expect((await domains.list(call)).domains.at(-1)).toMatchObject({ creators: [`user:${id}`, nobody] });
});
