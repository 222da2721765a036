// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, it } from 'vitest';
import { startApi } from '../../testing/api-fixture.ts';
import { liveLocation } from './live-location.ts';

const plain = { port: 8084, isTls: false };
const headers: Readonly<Record<string, string>> = { host: 'a.example:8443', 'x-forwarded-proto': 'https' };
const proxied = { isTls: false, header: (name: string) => headers[name] };

it('an HTTPS client is never redirected to a plain HTTP live listener', () => {
  expect(() => liveLocation(plain, proxied)).toThrow('route /api/v1/watch and /streams/');
  expect(() => liveLocation({ ...plain, publicUrl: 'http://b.example' }, proxied)).toThrow('HTTPS URL');
  expect(liveLocation({ ...plain, isTls: true }, proxied)).toBe('https://a.example:8084');
});

it('the redirect to the live listener uses live.publicUrl if it is set', () => {
  expect(liveLocation({ ...plain, publicUrl: 'https://b.example/sl/' }, proxied)).toBe('https://b.example/sl');
});

it.each([
  ['GET', 'events'],
  ['POST', 'messages'],
  ['GET', 'members'],
])('%s rooms/%s redirects to the live listener', async (method, name) => {
  const api = await startApi({ live: { port: 8084, isTls: false } });
  onTestFinished(async () => api.server.close());
  const path = `/api/v1/rooms/${name}?room=r`;
  const response = await api.request(method, path, { body: method === 'POST' ? 'hello' : undefined });
  expect([response.status, response.headers.get('location')]).toEqual([307, `http://127.0.0.1:8084${path}`]);
});
