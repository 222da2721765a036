// SPDX-License-Identifier: Apache-2.0
// The attributes that do not affect a person's redirect: click reports, the external ID and the card.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { resolutionOf } from '../../../core/links/reads/resolution.ts';
import { readResolution, writeResolution } from '../../../engine/links/cache/resolution-codec.ts';
import { startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

const url = 'https://example.org/';
const card = { cardTitle: 'Sale', cardDescription: 'Until Sunday', cardImageUrl: `${url}card.png` };
const extras = { reportClicks: true, externalId: '0035g00000AbCdE', ...card };
let api: ApiFixture;

beforeEach(async () => {
  api = await startApi();
});
afterEach(async () => api.server.close());

it('stores, returns and clears the attributes, and allows them with a redirect status', async () => {
  const created = await api.request('POST', '/api/v1/links', {
    body: { url, code: 'a', redirectStatus: 301, ...extras },
  });
  expect(created.body).toMatchObject(extras);
  const nulls = Object.fromEntries(Object.keys(extras).map((name) => [name, null]));
  const cleared = await api.request('PATCH', '/api/v1/links/a', { body: nulls });
  expect(cleared.status).toBe(200);
  for (const name of Object.keys(extras)) expect(cleared.body).not.toHaveProperty(name);
});

it.each(['card.png', 'javascript:alert(1)', 'data:image/png;base64,AA==', 'https://ann:secret@example.org/a.png'])(
  'rejects the image %s',
  async (cardImageUrl) => {
    const response = await api.request('POST', '/api/v1/links', { body: { url, cardImageUrl } });
    expect(response.status).toBe(422);
    expect(JSON.stringify(response.body)).toContain('cardImageUrl must be');
    const links = [{ url, code: 'a', cardImageUrl }];
    const imported = await api.request('POST', '/api/v1/links:import', { body: { links } });
    expect(JSON.stringify(imported.body)).toContain('cardImageUrl must be');
    expect((await api.request('GET', '/api/v1/links/a')).status).toBe(404);
  },
);

it.each([
  ['found', {}],
  ['conditional', { maxVisits: 1 }],
])('a %s resolution has the attributes, also after caching', (kind, options) => {
  const times = { createdAtMs: 1, updatedAtMs: 1, expiresAtMs: undefined, createRevision: 1, revision: 1 };
  const link = { code: 'a', url, creatorId: 'ann', disabled: false, ...times, ...extras, ...options };
  const resolution = resolutionOf({ kind: 'link', link });
  expect(resolution).toMatchObject({ kind, creatorId: 'ann', reportClicks: true, externalId: link.externalId, card });
  const writer = new ByteWriter();
  writeResolution(writer, resolution);
  expect(readResolution(new ByteReader(writer.finish()))).toEqual(resolution);
});
