// SPDX-License-Identifier: Apache-2.0
import { domainSiteOperations } from '@shortlink/api/resources/domain-sites.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { translations } from '../../../services/links/domains/site/page-translations.ts';
import { sampleSite as site } from '../../../services/links/domains/site/testing/sample-site.ts';
import { renderSample } from '../../redirect/sample-pages.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';

const path = 'domains/default/site';

async function start() {
  const api = await startApi({ eventsKeepMs: 60_000 });
  onTestFinished(async () => {
    await api.server.close();
    expect(api.errors).toEqual([]);
  });
  const call = async (method: string, target: string, body?: object) =>
    api.request(method, `/api/v1/${target}`, { token: adminToken, body });
  return { ...api, call };
}

test.each(['default', 'a.example'])(
  'other writes to the domain %s keep its site, and do not return it',
  async (name) => {
    const { call } = await start();
    await call('PUT', `domains/${name}`, {});
    await call('PATCH', `domains/${name}/site`, site);
    const responses = [
      await call('PUT', `domains/${name}`, { aliases: ['www.example'] }),
      await call('POST', `domains/${name}:rename`, { primaryHost: 'new.example' }),
      await call('GET', 'domains'),
    ];
    expect(responses.map(({ status }) => status)).toEqual([200, 200, 200]);
    expect(JSON.stringify(responses)).not.toContain(site.organization);
    expect((await call('GET', 'domains/new.example/site')).body).toEqual(site);
  },
);

test('concurrent changes of different settings are all kept, and an empty string removes a setting', async () => {
  const { call } = await start();
  await Promise.all(Object.entries(site).map(async ([field, value]) => call('PATCH', path, { [field]: value })));
  expect((await call('PATCH', path, { logo: '' })).body).toEqual({ ...site, logo: undefined });
});

test('a change needs an administrator and an existing domain', async () => {
  const { call, request } = await start();
  expect((await request('PATCH', `/api/v1/${path}`, { body: site })).status).toBe(403);
  expect((await call('PATCH', 'domains/a.example/site', site)).status).toBe(404);
  expect((await call('GET', path)).body).toEqual({});
});

test('all sites share one size limit, and removing a domain frees its share', async () => {
  const { call } = await start();
  const large = { assetLinks: `[${' '.repeat(127_000)}]` };
  for (let i = 0; i < 8; i++) {
    await call('PUT', `domains/d${i}.example`, {});
    await call('PATCH', `domains/d${i}.example/site`, large);
  }
  expect((await call('PATCH', path, large)).status).toBe(409);
  await call('DELETE', 'domains/d0.example');
  expect((await call('PATCH', path, large)).status).toBe(200);
});

test('a change is audited, and a preview is neither audited nor stored', async () => {
  const { call, events } = await start();
  const record = vi.spyOn(events, 'record');
  const preview = await call('POST', 'visitor-pages:preview', { site, page: 'confirm', language: 'pt_br' });
  expect(preview.body).toMatchObject({ html: expect.stringMatching(/lang="pt-BR".*Second.*>Vai</) });
  expect((await call('PATCH', path, { logo: site.logo, texts: '' })).body).toEqual({ logo: site.logo });
  const details = { logo: expect.stringMatching(/^sha256:\w{16}$/), texts: '' };
  expect(record.mock.calls).toMatchObject([[{ target: 'domain:default', details }]]);
});

test('every text appears in a preview, so that the console can edit it', () => {
  const pages = domainSiteOperations.previewVisitorPage.body?.shape.page.options ?? [];
  const texts = [site, { contactUrl: site.contactUrl }].flatMap((one) =>
    pages.flatMap((page) => renderSample({}, { page, site: one, language: 'en' }).texts),
  );
  expect(Object.fromEntries(texts.map(({ name, text }) => [name, text]))).toEqual(translations.en);
});
