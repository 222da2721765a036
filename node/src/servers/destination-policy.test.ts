// SPDX-License-Identifier: Apache-2.0
// Checks that the destination policy is enforced by every API that can set a destination.
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { LinksService, MutateRequestSchema, UpdateLinkRequestSchema } from '@shortlink/proto/links.ts';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { newChangeService } from '../services/data/transactions/transactions.ts';
import { DomainService } from '../services/links/domains/domains.ts';
import { HostLists } from '../services/links/fields/host-lists.ts';
import { newImportExportService } from '../services/links/import-export/import-export.ts';
import { newLinksService } from '../services/links/links.ts';
import { FakeShards, fakeDependencies } from '../services/testing/fake-shards.ts';
import { asApp, collectResponses, startGrpc } from './grpc/testing/grpc-fixture.ts';
import type { GrpcFixture } from './grpc/testing/grpc-fixture.ts';
import { adminToken, startApi } from './testing/api-fixture.ts';
import type { ApiFixture } from './testing/api-fixture.ts';

const patterns = { allowed: ['*.corp.example'], blocked: ['bücher.corp.example'] };
const open = { codeLength: 8, destinations: { schemes: new Set(['http', 'https']), ownHosts: new Set<string>() } };
const policy = { ...open, destinations: { ...open.destinations, hostLists: new HostLists(patterns) } };
const dependencies = fakeDependencies(new FakeShards(['i']));
/**
 * Writes links without checking the lists of allowed and blocked hosts. This simulates links that were created before
 * the lists were configured.
 */
const unrestricted = newLinksService(dependencies, open);
const options = { deadlineMs: Infinity };
const good = 'https://wiki.corp.example/';

let api: ApiFixture;
let grpc: GrpcFixture;
beforeAll(async () => {
  const services = {
    links: newLinksService(dependencies, policy),
    changes: newChangeService(dependencies, policy),
    importExport: newImportExportService(dependencies, policy),
    domains: new DomainService(dependencies, policy.destinations),
  };
  [api, grpc] = await Promise.all([startApi(services), startGrpc(services)]);
  await services.links.create({ code: 'kept', url: good }, options);
});
afterAll(async () => void (await Promise.all([api.server.close(), grpc.close()])));

async function responseText(method: string, path: string, body?: unknown): Promise<string> {
  return JSON.stringify((await api.request(method, `/api/v1/${path}`, { body, token: adminToken })).body);
}

describe.each([
  ['https://BÜCHER.corp.example./', 'xn--bcher-kva.corp.example, which is blocked by links.blockedDestinations'],
  ['https://corp.example.org/', 'corp.example.org, which is not in links.allowedDestinations'],
])('the destination %s', (bad, reason) => {
  const settings = Object.entries({
    url: { url: bad },
    expiredUrl: { url: good, expiredUrl: bad },
    urlTemplate: { url: good, urlTemplate: `${bad}{path}` },
    rules: { url: good, rules: [{ devices: ['ios'], url: bad }] },
  });

  test.each(settings)('is rejected in the %s field over HTTP', async (_, fields) => {
    for (const [method, path, body] of [
      ['POST', 'links', fields],
      ['PATCH', 'links/kept', fields],
      ['POST', 'links:batch', { links: [fields] }],
      ['POST', 'changes', [{ createLink: { code: 'new', ...fields } }]],
      ['POST', 'changes', [{ updateLink: { code: 'kept', ...fields } }]],
      ['POST', 'links:import', { links: [fields] }],
    ] as const)
      expect(await responseText(method, path, body), path).toContain(reason);
  });

  test.each(settings)('is rejected in the %s field over gRPC', async (_, fields) => {
    const client = serviceClient(LinksService, grpc.client);
    await expect(
      client.updateLink(create(UpdateLinkRequestSchema, { code: 'kept', ...fields }), asApp),
    ).rejects.toMatchObject({ code: status.INVALID_ARGUMENT, details: expect.stringContaining(reason) });
    const call = client.mutate(asApp);
    const received = collectResponses(call);
    call.end(create(MutateRequestSchema, { mutation: { case: 'create', value: { link: fields } } }));
    await received.ended;
    expect(received.replies[0]?.outcome.value).toMatchObject({ message: expect.stringContaining(reason) });
  });

  test.each(settings)('is rejected in the %s field when a deleted link is restored', async (_, fields) => {
    const { code } = await unrestricted.create(fields, options);
    await unrestricted.delete(code, options);
    expect(await responseText('POST', 'links:restore', { code })).toContain(reason);
  });

  test('is rejected in imported tombstones and histories', async () => {
    const version = { at: '2020-01-01T00:00:00Z', action: 'created', url: bad };
    for (const link of [
      { code: 'old', removalReason: 'expired', expiredUrl: bad },
      { url: good, history: [version] },
    ])
      expect(await responseText('POST', 'links:import', { links: [link], dryRun: true })).toContain(reason);
  });

  test.each(['rootUrl', 'notFoundUrl'])('is rejected as the %s of a domain', async (field) => {
    expect(await responseText('PUT', 'domains/go.example.org', { [field]: bad })).toContain(reason);
  });
});

test('the API returns the lists of allowed and blocked destinations', async () => {
  expect(JSON.parse(await responseText('GET', 'destination-policy'))).toEqual(patterns);
});
