// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import * as proto from '@shortlink/proto/links.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { asAdmin, asApp, collectResponses, startGrpc, withToken } from './testing/grpc-fixture.ts';

test('single, batched and pipelined creates reuse a link, and responses have its short URL', async () => {
  const grpc = await startGrpc({ linksUrl: 'https://s.example' });
  onTestFinished(async () => grpc.close());
  const client = serviceClient(proto.LinksService, grpc.client);
  const link = { url: 'https://example.org/', creatorId: 'ann', reuse: true };
  const request = create(proto.CreateLinkRequestSchema, { link });
  const first = (await client.createLink(request, asApp)).link ?? expect.fail('no link');
  expect(first).toMatchObject({ reused: false, shortUrl: `https://s.example/${first.code}` });
  const reused = { ...first, reused: true };
  expect((await client.createLink(request, asApp)).link).toEqual(reused);
  const batch = await client.batchCreateLinks(create(proto.BatchCreateLinksRequestSchema, { links: [link] }), asApp);
  expect(batch.results[0]?.outcome.value).toEqual(reused);
  const call = client.mutate(asApp);
  const received = collectResponses(call);
  call.end(create(proto.MutateRequestSchema, { mutation: { case: 'create', value: request } }));
  await received.ended;
  expect(received.replies[0]?.outcome.value).toMatchObject({ link: reused });
  expect((await client.getLink(create(proto.GetLinkRequestSchema, { code: first.code }), asApp)).link).toEqual(first);
  expect((await client.listLinks(create(proto.ListLinksRequestSchema, { creatorId: 'ann' }), asApp)).links).toEqual([
    first,
  ]);
  const key = { name: 'writer', role: 'custom', creatorId: 'ann', grants: ['write creatorId=ann'] } as const;
  const { token } = await grpc.apiKeys.create(key, { deadlineMs: Infinity });
  await expect(client.createLink(request, withToken(token))).rejects.toThrow('read creatorId=ann');
});

test('creates and lists resolve a person to their owner ID', async () => {
  const grpc = await startGrpc();
  onTestFinished(async () => grpc.close());
  const client = serviceClient(proto.LinksService, grpc.client);
  const email = 'ann@example.com';
  const user = grpc.users.newInvited('a'.repeat(24), email, 'Ann', 'member');
  await grpc.users.add({ ...user, creatorId: email }, { deadlineMs: Infinity });
  const link = { url: 'https://example.com/', creatorId: `person:${email}` };
  await client.createLink(create(proto.CreateLinkRequestSchema, { link }), asAdmin);
  await client.batchCreateLinks(create(proto.BatchCreateLinksRequestSchema, { links: [link] }), asAdmin);
  const call = client.mutate(asAdmin);
  const { ended } = collectResponses(call);
  call.end(create(proto.MutateRequestSchema, { mutation: { case: 'create', value: { link } } }));
  await ended;
  const { links } = await client.listLinks(
    create(proto.ListLinksRequestSchema, { creatorId: `user:${user.id}` }),
    asApp,
  );
  expect(links.map(({ creatorId }) => creatorId)).toEqual([email, email, email]);

  const reads = vi.spyOn(grpc.users, 'find');
  const batch = Array.from({ length: 20 }, () => ({ ...link, creatorId: `user:${user.id}` }));
  await client.batchCreateLinks(create(proto.BatchCreateLinksRequestSchema, { links: batch }), asApp);
  expect(reads).toHaveBeenCalledOnce();
});
