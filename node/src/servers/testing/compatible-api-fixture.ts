// SPDX-License-Identifier: Apache-2.0
// A test API that also serves the APIs of YOURLS and Shlink.
import { expect, onTestFinished } from 'vitest';
import { compatibleApis } from '../http/compatibility/compatible-apis.ts';
import { adminToken, apiToken, startApi } from './api-fixture.ts';

export async function startCompatibleApi(options: Parameters<typeof startApi>[0] = {}) {
  const api = await startApi({
    compatibility: compatibleApis(['yourls', 'shlink']),
    shortUrlBase: 'https://go.example.com',
    ...options,
  });
  api.shards.nowMs = Date.parse('2030-03-10T12:00:00Z');
  onTestFinished(async () => {
    await api.server.close();
    expect(api.errors).toEqual([]);
  });
  const send = async (path: string, init?: RequestInit) => {
    const response = await fetch(api.origin + path, init);
    const { status, headers } = response;
    const text = await response.text();
    const body: unknown =
      text !== '' && headers.get('content-type')?.includes('json') === true ? JSON.parse(text) : text;
    return { status, headers, body };
  };
  const admin = async (method: string, path: string, body?: object): Promise<unknown> => {
    const response = await api.request(method, `/api/v1/${path}`, { body, token: adminToken });
    expect(response.status, JSON.stringify(response.body)).toBeLessThan(300);
    return response.body;
  };
  return {
    api,
    send,
    admin,
    newKey: async (fields: object) =>
      ((await admin('POST', 'api-keys', { name: 'ann', ...fields })) as { token: string }).token,
    /** Creates a link one second after the previous one. */
    seed: async (code: string, clicks = 0, fields: object = {}) => {
      api.shards.nowMs += 1000;
      await admin('POST', 'links', { code, url: `https://example.org/${code}`, ...fields });
      if (clicks > 0) await admin('POST', 'clicks:import', { code, visits: [{ at: '2030-03-10', count: clicks }] });
    },
    yourls: async (fields: Readonly<Record<string, string>>, signature = apiToken) =>
      send(`/yourls-api.php?${new URLSearchParams({ format: 'json', signature, ...fields }).toString()}`),
    shlink: async (method: string, path: string, body?: unknown, key = apiToken) =>
      send(`/rest/v3${path}`, {
        method,
        headers: { 'x-api-key': key, 'content-type': 'application/json' },
        body: body === undefined ? null : JSON.stringify(body),
      }),
  };
}
