// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test } from 'vitest';
import { startApi } from '../testing/api-fixture.ts';

test.each([
  ['/console/%23/join/sli_1', '#/join/sli_1'],
  ['/console%23/join/sli_1', '#/join/sli_1'],
  ['/console/%2523/join/sli_1', '#/join/sli_1'],
  ['/console/%23%2Fshared%2fslr_1%3Fdays%3D7', '#/shared/slr_1?days=7'],
  ['/console/%23/shared/slr_1?days=7&tz=Europe/Berlin', '#/shared/slr_1?days=7&tz=Europe/Berlin'],
  ['/console/%23/links/a%2Fb', '#/links/a%2Fb'],
  ['/console/%23//other.example/%0D%0A', '#//other.example/%0D%0A'],
])('%s redirects to %s, under the prefix of a proxy', async (path, fragment) => {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const { status, headers } = await fetch(api.origin + path, { redirect: 'manual' });
  const base = 'https://example.com/apps';
  expect(status).toBe(302);
  expect(new URL(headers.get('location') ?? '', base + path).href).toBe(`${base}/console/${fragment}`);
});
