// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://example.com/';
const limited = { url, maxVisits: 1 };

async function start() {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  return {
    post: async (path: string, body: object, headers: Record<string, string> = {}) =>
      api.request('POST', `/api/v1/${path}`, { body, headers, token: adminToken }),
    cli: async (...argv: string[]) => runCli(argv, { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken }),
    confirms: async (...codes: string[]) =>
      Promise.all(
        codes.map(
          async (code) =>
            (await api.links.get(code, { deadlineMs: Infinity, consistency: 'linearizable' })).confirmVisit === true,
        ),
      ),
  };
}

test('a new link with a visit limit asks for confirmation, on every route that creates links', async () => {
  const { post, cli, confirms } = await start();
  await post('links', { ...limited, code: 'single' });
  await post('links', { ...limited, code: 'null', confirmVisit: null });
  await post('links:batch', { links: [{ ...limited, code: 'batch' }] });
  await post('changes', [{ createLink: { ...limited, code: 'transaction' } }]);
  await cli('link', 'create', url, '--code=cli', '--max-visits=1');
  expect(await confirms('single', 'null', 'batch', 'transaction', 'cli')).toEqual(Array(5).fill(true));
});

test('the confirmation stays off if it is declined, and in imports and updates', async () => {
  const { post, cli, confirms } = await start();
  await post('links', { ...limited, code: 'declined', confirmVisit: false });
  await cli('link', 'create', url, '--code=cli', '--max-visits=1', '--no-confirm-visit');
  await post('links:import', { links: [{ ...limited, code: 'imported' }] });
  await post('links', { url, code: 'updated', maxVisits: null });
  await cli('link', 'update', 'updated', '--max-visits=1');
  expect(await confirms('declined', 'cli', 'imported', 'updated')).toEqual(Array(4).fill(false));
});

test('the default is not part of the fingerprint, so a retry finds a link that was created without it', async () => {
  const { post } = await start();
  const key = { 'idempotency-key': 'message-1' };
  const first = await post('links', { ...limited, confirmVisit: false }, key);
  expect(await post('links', limited, key)).toMatchObject({ status: 201, body: first.body });
});
