// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test } from 'vitest';
import { pageToken, startApi } from '../../testing/api-fixture.ts';

test('reports availability to any authenticated caller, even before the cluster has formed', async () => {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const request = async (token: string | undefined) => api.request('GET', '/api/v1/availability', { token });
  api.shards.formed = false;
  expect((await request(pageToken)).body).toMatchObject({ changes: 'unavailable', redirects: 'unavailable' });
  expect((await request(undefined)).status).toBe(401);
});
