// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import type { ServiceError } from '@grpc/grpc-js';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import {
  CreateLinkRequestSchema,
  DeleteLinkRequestSchema,
  GetLinkRequestSchema,
  LinkAdminService,
  LinksService,
  MutateRequestSchema,
  PurgeLinkRequestSchema,
  ReadRequestSchema,
  UpdateLinkRequestSchema,
} from '@shortlink/proto/links.ts';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { pageToken } from '../testing/api-fixture.ts';
import { asAdmin, asApp, collectResponses, startGrpc, withToken } from './testing/grpc-fixture.ts';
import type { GrpcFixture } from './testing/grpc-fixture.ts';

const url = 'https://example.org/';
const options = { deadlineMs: Infinity };
let grpc: GrpcFixture;

beforeEach(async () => void (grpc = await startGrpc()));
afterEach(async () => grpc.close());

it('an expired link can be changed and deleted over gRPC', async () => {
  const client = serviceClient(LinksService, grpc.client);
  await grpc.links.create({ url, code: 'a', expiresAtMs: grpc.shards.nowMs + 1000 }, options);
  grpc.shards.nowMs += 2000;
  const updated = await client.updateLink(create(UpdateLinkRequestSchema, { code: 'a', expiredUrl: url }), asApp);
  expect(updated.link).toMatchObject({ expiredUrl: url });
  const get = async () => client.getLink(create(GetLinkRequestSchema, { code: 'a' }), asApp);
  await expect(get()).rejects.toThrow('expired');
  await client.deleteLink(create(DeleteLinkRequestSchema, { code: 'a' }), asApp);
  await expect(get()).rejects.toThrow('deleted');
});

it('include_expired returns an expired link only to callers that may read its history', async () => {
  const client = serviceClient(LinksService, grpc.client);
  await grpc.links.create({ url, code: 'hello', creatorId: 'ann', expiresAtMs: grpc.shards.nowMs + 1000 }, options);
  const request = create(GetLinkRequestSchema, { code: 'hello', includeExpired: true });
  const asMember = async (creatorId: string) =>
    withToken((await grpc.apiKeys.create({ name: creatorId, creatorId, role: 'member' }, options)).token);
  expect(await client.getLink(request, asApp)).toMatchObject({ link: { url }, expired: false });
  grpc.shards.nowMs += 2000;
  expect(await client.getLink(request, await asMember('ann'))).toMatchObject({ link: { url }, expired: true });
  await expect(client.getLink(request, await asMember('bob'))).rejects.toThrow('not found');
  await expect(client.getLink(request, withToken(pageToken))).rejects.toMatchObject({ code: status.PERMISSION_DENIED });
  const read = async (caller: typeof asApp) => {
    const call = client.read(caller);
    const received = collectResponses(call);
    call.end(create(ReadRequestSchema, { read: { case: 'get', value: request } }));
    await received.ended;
    return received.replies[0]?.outcome;
  };
  expect(await read(asApp)).toMatchObject({ case: 'get', value: { expired: true } });
  expect((await read(withToken(pageToken)))?.case).not.toBe('get');
  await grpc.links.delete('hello', options);
  await expect(client.getLink(request, asApp)).rejects.toThrow('deleted');
});

it('link options can be set, read and cleared over gRPC', async () => {
  const client = serviceClient(LinksService, grpc.client);
  const shown = {
    validFrom: { seconds: 2_000_000_000n },
    expiredUrl: url,
    maxVisits: 2,
    forwardQuery: true,
    confirmVisit: true,
    forwardPath: true,
    urlTemplate: `${url}{1}?q={path}`,
    rules: [{ devices: ['ios'], languages: [], url }],
  };
  const call = client.mutate(asApp);
  const received = collectResponses(call);
  const link = { ...shown, url, code: 'a', password: 'p' };
  call.end(create(MutateRequestSchema, { mutation: { case: 'create', value: { link } } }));
  await received.ended;
  const got = await client.getLink(create(GetLinkRequestSchema, { code: 'a' }), asApp);
  expect(got.link).toMatchObject({ ...shown, hasPassword: true });
  expect(received.replies[0]?.outcome.value).toMatchObject({ link: got.link });

  const clearAttributes = ['valid_from', 'expired_url', 'password', 'max_visits', 'forward_query', 'rules'];
  clearAttributes.push('forward_path', 'url_template');
  const update = async (fields: object) =>
    client.updateLink(create(UpdateLinkRequestSchema, { code: 'a', clearAttributes, ...fields }), asApp);
  await expect(update({ maxVisits: 1 })).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
  const { link: cleared } = await update({});
  expect(cleared).toMatchObject({ expiredUrl: '', hasPassword: false, maxVisits: 0, forwardQuery: false, rules: [] });
  expect(cleared).toMatchObject({ forwardPath: false, urlTemplate: '' });
  expect(cleared?.validFrom).toBeUndefined();
});

it('a redirect status can be set, read and exchanged for another option over gRPC', async () => {
  const client = serviceClient(LinksService, grpc.client);
  const request = create(LinksService.method.createLink.input, { link: { url, code: 'a', redirectStatus: 308 } });
  expect((await client.createLink(request, asApp)).link).toMatchObject({ redirectStatus: 308 });
  const update = async (...clearAttributes: string[]) =>
    client.updateLink(create(UpdateLinkRequestSchema, { code: 'a', maxVisits: 1, clearAttributes }), asApp);
  await expect(update()).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
  expect((await update('redirect_status')).link).toMatchObject({ redirectStatus: 0, maxVisits: 1 });
});

it('only administrators can purge a link', async () => {
  await grpc.links.create({ url, code: 'a' }, options);
  const client = serviceClient(LinkAdminService, grpc.client);
  const request = create(PurgeLinkRequestSchema, { code: 'a' });
  await expect(client.purgeLink(request, asApp)).rejects.toMatchObject({ code: status.PERMISSION_DENIED });
  expect((await client.purgeLink(request, asAdmin)).backupsUntil).toBeDefined();
});

it('counts each call and each pipelined request against the rate limit of an API key', async () => {
  await grpc.links.create({ url, code: 'a' }, options);
  const { token } = await grpc.apiKeys.create(
    { name: 'k', creatorId: 'k', role: 'viewer', requestsPerMinute: 3 },
    options,
  );
  const client = serviceClient(LinksService, grpc.client);
  const call = client.read(withToken(token));
  const received = collectResponses(call);
  for (const requestId of [1n, 2n, 3n])
    call.write(create(ReadRequestSchema, { requestId, read: { case: 'get', value: { code: 'a' } } }));
  call.end();
  expect(await received.ended).toBeUndefined();
  const errors = received.replies.filter(({ outcome }) => outcome.case === 'error');
  expect(errors).toMatchObject([{ requestId: 3n, outcome: { value: { kind: 'rateLimited' } } }]);
  await expect(client.getLink(create(GetLinkRequestSchema, { code: 'a' }), withToken(token))).rejects.toMatchObject({
    code: status.RESOURCE_EXHAUSTED,
  });
});

it('a rule has a percent only if one was set, and 0 is rejected', async () => {
  const client = serviceClient(LinksService, grpc.client);
  await grpc.links.create({ url, code: 'a' }, options);
  const update = async (percent: number) => {
    const rules = [
      { devices: ['ios'], url },
      { percent, url },
    ];
    return client.updateLink(create(UpdateLinkRequestSchema, { code: 'a', rules }), asApp);
  };
  expect((await update(30)).link?.rules.map(({ percent }) => percent)).toEqual([undefined, 30]);
  await expect(update(0)).rejects.toThrow('from 1 to 100');
});

it('a conflict of external IDs has the code of the link, and the confirmation follows the limit', async () => {
  const client = serviceClient(LinksService, grpc.client);
  const link = { url, code: 'menü', externalId: 'order-1' };
  await client.createLink(create(CreateLinkRequestSchema, { link }), asApp);
  const limited = await client.updateLink(create(UpdateLinkRequestSchema, { code: 'menü', maxVisits: 1 }), asApp);
  expect(limited.link?.confirmVisit).toBe(true);
  const error = (await client
    .createLink(create(CreateLinkRequestSchema, { link }), asApp)
    .catch((thrown: unknown) => thrown)) as ServiceError;
  expect([error.code, error.metadata.get('shortlink-link-code')]).toEqual([status.ALREADY_EXISTS, ['men%C3%BC']]);
  const clear = create(UpdateLinkRequestSchema, { code: 'menü', clearAttributes: ['max_visits'] });
  expect((await client.updateLink(clear, asApp)).link?.confirmVisit).toBe(false);
});
