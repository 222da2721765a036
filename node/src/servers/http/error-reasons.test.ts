// SPDX-License-Identifier: Apache-2.0
// Clients distinguish these errors by their reason and field.
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Problem } from '../shared/error-body.ts';
import { startApi } from '../testing/api-fixture.ts';
import type { ApiFixture } from '../testing/api-fixture.ts';
import { signedIn } from '../testing/signed-in.ts';

const url = 'https://example.org/';
const ownUrl = 'https://go.example.com/a';
let api: ApiFixture;
beforeEach(async () => {
  api = await startApi();
});
afterEach(async () => api.server.close());

test.each([
  ['POST', 'links', { url, future: true }, 'unknownField', 'future'],
  ['GET', 'clicks?future=1', undefined, 'unknownField', 'future'],
  ['POST', 'links', { url: ownUrl }, 'ownHost', 'url'],
])('%s %s with %j fails with the reason %s', async (method, path, body, reason, field) => {
  const problem = (await api.request(method, `/api/v1/${path}`, { body })).body as Problem;
  expect(problem).toMatchObject({ reason, field });
});

test('an import for another creator names the link', async () => {
  api.shards.nowMs = Date.now();
  const { session } = await signedIn(api, 'ann', ['members']);
  const body = { links: [{ url }, { url, creatorId: 'bob' }] };
  const problem = (await api.request('POST', '/api/v1/links:import', { ...session, body })).body as Problem;
  expect(problem).toMatchObject({ reason: 'missingGrant', field: 'links[1].creatorId' });
});

test('a rejected import row names its field', async () => {
  const links = [{ url: ownUrl }, { url, urlTemplate: 'no URL' }];
  const { body } = await api.request('POST', '/api/v1/links:import', { body: { links } });
  const { results } = body as { results: readonly unknown[] };
  expect(results).toMatchObject([{ field: 'url', reason: 'ownHost' }, { field: 'urlTemplate' }]);
});
