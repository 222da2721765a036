// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { adminToken, pageToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

const body = { source: 'podcast', medium: 'audio' };
const design = {
  color: '#0a705a',
  background: '#ffffff',
  transparent: false,
  pixels: 1024,
  millimeters: 30,
  correction: 'M',
  logo: '',
} as const;
let api: ApiFixture;
let admin: Api.Methods;

beforeEach(async () => {
  api = await startApi({ eventsKeepMs: 86_400_000 });
  admin = as(adminToken);
  await admin.setTeam({ name: 'ops', body: { members: ['ann', 'bob'] } });
  await admin.setTeam({ name: 'ops2', body: { members: ['eve'] } });
});
afterEach(async () => api.server.close());

const as = (token: string, team?: string): Api.Methods => connect({ nodes: [api.origin], token, team }).api;
const member = async (name: string, team?: string) =>
  as((await admin.createApiKey({ body: { name: `${name} ${team}`, creatorId: name, role: 'member' } })).token, team);
const namesOf = async (client: Api.Methods) => (await client.listUtmPresets()).presets.map(({ name }) => name);

test("a team's members share its presets and design, and others see only those of everyone", async () => {
  const ann = await member('ann', 'ops');
  const bob = await member('bob', 'ops');
  const eve = await member('eve', 'ops2');
  await admin.setUtmPreset({ name: 'All', body });
  await admin.setQrDesign({ body: design });
  await ann.setUtmPreset({ name: 'Show', body });
  await ann.setQrDesign({ body: { ...design, pixels: 512, logo: 'iVBORw0KGg'.padEnd(60_000, 'A') } });
  await eve.setUtmPreset({ name: 'Theirs', body });
  expect((await bob.listUtmPresets()).presets).toMatchObject([{ name: 'Show', team: 'ops', ...body }, { name: 'All' }]);
  expect(await bob.getQrDesign()).toMatchObject({ design: { pixels: 512 }, team: 'ops' });
  expect([await namesOf(eve), await namesOf(await member('ann'))]).toEqual([['Theirs', 'All'], ['All']]);
  expect(await eve.getQrDesign()).toEqual({ design });
  for (const name of ['Show', 'All'])
    await expect(eve.deleteUtmPreset({ name })).rejects.toMatchObject({ status: 404 });
});

test('a member without a team, and a token for single links, cannot change the presets of everyone', async () => {
  await expect((await member('ann')).setUtmPreset({ name: 'a', body })).rejects.toThrow('select a team');
  await expect(as(pageToken).listUtmPresets()).rejects.toMatchObject({ status: 403 });
  expect(await namesOf(admin)).toEqual([]);
});

test('a name may contain punctuation, and replaces a name that differs only in case or normalization', async () => {
  const { revision } = await admin.setUtmPreset({ name: 'Été: 50% a/b?', body });
  const name = 'éTÉ: 50% A/B?'.normalize('NFD');
  await admin.setUtmPreset({ name: ` ${name}`, body: { term: ' x ' } });
  expect((await admin.listUtmPresets()).presets).toEqual([{ name, term: 'x', revision: expect.any(Number) as number }]);
  await expect(admin.setUtmPreset({ name, body, ifRevision: revision })).rejects.toMatchObject({ status: 412 });
  await admin.deleteUtmPreset({ name });
  expect(await namesOf(admin)).toEqual([]);
});

test.each([
  ['utm-presets/a', {}, 'at least one'],
  ['utm-presets/a%00b', body, 'control characters'],
  ['utm-presets/---', body, 'letter or digit'],
  ['utm-presets/a', { source: 'x'.repeat(257) }, 'source'],
  ['qr-design', { ...design, color: '"/><script>' }, 'color'],
  ['qr-design', { ...design, logo: 'iVBORw0KGg"/><script>' }, 'PNG'],
])('rejects PUT %s with invalid input (%#)', async (path, sent, problem) => {
  const response = await api.request('PUT', `/api/v1/${path}`, { body: sent });
  expect([response.status, JSON.stringify(response.body)]).toEqual([422, expect.stringContaining(problem)]);
});

test('at the limit, a preset can be replaced but not added', async () => {
  for (let i = 0; i < 100; i++) await api.presets.put(undefined, { name: `p${i}`, ...body }, { deadlineMs: Infinity });
  await expect(admin.setUtmPreset({ name: 'more', body })).rejects.toThrow('at most 100 presets');
  expect(await admin.setUtmPreset({ name: 'P1', body })).toMatchObject({ name: 'P1' });
});

test('a new team does not inherit the presets of a deleted team with the same name', async () => {
  const ann = await member('ann', 'ops');
  const { token } = await admin.createApiKey({ body: { name: 'app', creatorId: 'team:ops', role: 'member' } });
  await ann.setUtmPreset({ name: 'Show', body });
  await ann.setQrDesign({ body: design });
  await admin.deleteTeam({ name: 'ops' });
  await expect(as(token).setUtmPreset({ name: 'Late', body })).rejects.toThrow('team ops does not exist');
  await admin.setTeam({ name: 'ops', body: { members: ['ann'], adopt: true } });
  expect([await namesOf(ann), await ann.getQrDesign()]).toEqual([[], {}]);
});

test('the logo of each domain is shared, and other designs keep their fields', async () => {
  await admin.setQrDesign({ body: { ...design, domainLogo: false } });
  expect(await admin.getQrDesign()).toStrictEqual({ design });
  await admin.setQrDesign({ body: { ...design, domainLogo: true } });
  expect(await admin.getQrDesign()).toEqual({ design: { ...design, domainLogo: true } });
});

test('the audit log records whose preset or design changed, and its values', async () => {
  const ann = await member('ann', 'ops');
  await ann.setUtmPreset({ name: 'Show', body });
  await admin.setUtmPreset({ name: 'Show', body: { source: 'all' } });
  await ann.deleteUtmPreset({ name: 'Show' });
  await ann.setQrDesign({ body: design });
  const events = async () => (await admin.listEvents({ type: ['admin.request'] })).events;
  const event = (subject: string, target: string, details: object): unknown =>
    expect.objectContaining({ subject, target, details: expect.objectContaining(details) });
  await expect
    .poll(events)
    .toEqual(
      expect.arrayContaining([
        event('PUT /api/v1/utm-presets/Show', 'team:ops', { preset: 'Show', ...body }),
        event('PUT /api/v1/utm-presets/Show', 'everyone', { preset: 'Show', source: 'all' }),
        event('DELETE /api/v1/utm-presets/Show', 'team:ops', { preset: 'Show' }),
        event('PUT /api/v1/qr-design', 'team:ops', { color: design.color, hasLogo: false }),
      ]),
    );
});
