// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test } from 'vitest';
import { startApi } from '../testing/api-fixture.ts';

test('the bare host leads browsers to the console under any prefix, and is unknown to other clients', async () => {
  const { origin, server } = await startApi();
  onTestFinished(async () => server.close());
  const { status, headers } = await fetch(origin, { headers: { accept: 'text/html,*/*;q=0.8' }, redirect: 'manual' });
  expect([status, headers.get('location')]).toEqual([302, 'console/']);
  expect((await fetch(origin, { redirect: 'manual' })).status).toBe(404);
});
