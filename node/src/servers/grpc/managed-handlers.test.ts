// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import type { MessageInitShape } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { ManagedService } from '@shortlink/proto/managed.ts';
import type { DomainSchema } from '@shortlink/proto/managed.ts';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { sampleSite } from '../../services/links/domains/site/testing/sample-site.ts';
import { ManagedKeys } from '../../services/people/managed-keys.ts';
import { fakeDependencies } from '../../services/testing/fake-shards.ts';
import { newAuthenticator } from '../auth/authenticator.ts';
import { fakeServices } from '../testing/api-fixture.ts';
import { asAdmin, asApp, startGrpc } from './testing/grpc-fixture.ts';
import type { FixtureOptions } from './testing/grpc-fixture.ts';

const { method } = ManagedService;
const call = { deadlineMs: Infinity };
const creatorId = 'k8s-key:web/shop';

async function start(options: FixtureOptions = {}) {
  const services = fakeServices(true, 60_000);
  const grpc = await startGrpc({ ...services, ...options });
  onTestFinished(async () => grpc.close());
  const client = serviceClient(ManagedService, grpc.client);
  const recorded = vi.spyOn(services.events, 'record');
  return {
    ...services,
    client,
    audited: () => recorded.mock.calls.map(([event]) => event),
    createKey: async (region = '', role = 'member', caller = asAdmin) =>
      client.createKey(create(method.createKey.input, { region, creatorId, settings: { role } }), caller),
    listKeys: async (region: string) =>
      (await client.listKeys(create(method.listKeys.input, { region }), asAdmin)).keys.map(({ id }) => id).toSorted(),
    sync: async (...domains: MessageInitShape<typeof DomainSchema>[]) =>
      (await client.syncDomains(create(method.syncDomains.input, { domains }), asAdmin)).rejected,
    stored: async () => (await services.domains.list(call)).domains.slice(1),
  };
}

describe('managed keys', () => {
  it('need the admin scope and authentication, and never get the role admin', async () => {
    const { createKey } = await start();
    await expect(createKey('', 'member', asApp)).rejects.toMatchObject({ code: status.PERMISSION_DENIED });
    for (const role of ['admin', 'custom', ''])
      await expect(createKey('', role)).rejects.toThrow('role must be one of');
    const open = await start({ authenticator: newAuthenticator(undefined) });
    await expect(open.createKey()).rejects.toThrow('authentication');
  });

  it('exclude keys that were created by hand', async () => {
    const { apiKeys, client, listKeys } = await start();
    const { key } = await apiKeys.create({ name: creatorId, role: 'viewer', creatorId }, call);
    const update = create(method.updateKey.input, { id: key.id, settings: { role: 'editor' } });
    await expect(client.updateKey(update, asAdmin)).rejects.toThrow('not a managed key');
    await expect(client.revokeKey(create(method.revokeKey.input, { id: key.id }), asAdmin)).rejects.toThrow('not a');
    expect(await listKeys('')).toEqual([]);
  });

  it('belong to one region, and pass to the first region if theirs has no nodes', async () => {
    const { createKey, listKeys, shards } = await start();
    const first = await createKey('');
    const us = await createKey('us');
    expect(await listKeys('')).toEqual([first.id, us.id].toSorted());
    const map = shards.map() ?? expect.unreachable();
    const nodes = [...map.nodes, ...map.nodes.map((node) => ({ ...node, id: 'b'.repeat(16), region: 'us' }))];
    vi.spyOn(shards, 'map').mockReturnValue({ ...map, nodes, regions: { homes: ['eu'], readers: 1 } });
    expect([await listKeys(''), await listKeys('us')]).toEqual([[first.id], [us.id]]);
  });

  it.each([
    ['stay with a joined region that becomes the first home', 'eu', ['us', 'eu'], ['']],
    ['all pass to a joined region that is restored as a new cluster', 'us', undefined, ['', 'us']],
  ])('%s', async (_title, region, homes, expected) => {
    const { createKey, apiKeys, shards } = await start();
    for (const each of ['', 'us']) await createKey(each);
    const map = shards.map() ?? expect.unreachable();
    const nodes = (homes ?? [region]).flatMap((name) => map.nodes.map((node) => ({ ...node, region: name })));
    vi.spyOn(shards, 'map').mockReturnValue({ ...map, nodes, ...(homes && { regions: { homes, readers: 1 } }) });
    const keys = new ManagedKeys({ ...fakeDependencies(shards), region }, apiKeys);
    const listed = await keys.list({ region: '', creatorId: '' }, call);
    expect(listed.map(({ managedRegion = 'none' }) => managedRegion).toSorted()).toEqual(expected);
  });

  it('are audited with their access, but without their token', async () => {
    const { createKey, audited } = await start();
    const { id, token } = await createKey();
    expect(audited()).toMatchObject([{ outcome: 'ok', target: `key:${id}`, details: { role: 'member', creatorId } }]);
    expect(JSON.stringify(audited())).not.toContain(token);
  });
});

describe('managed domains', () => {
  const untidy = {
    name: 'Bücher.example.',
    aliases: ['WWW.b.example'],
    rootUrl: 'HTTPS://Example.com',
    reservedCodes: ['/Login'],
    caseInsensitive: true,
  };
  const name = 'xn--bcher-kva.example';

  it('are written and audited only when they differ, and edits and deletions are reverted', async () => {
    const { sync, stored, domains, audited } = await start();
    expect(await sync(untidy)).toEqual([]);
    const expected = await stored();
    expect(expected).toMatchObject([
      { name, rootUrl: 'https://example.com/', reservedCodes: ['login'], caseInsensitive: true, managed: true },
    ]);
    await sync(untidy);
    expect(audited()).toMatchObject([{ target: `domain:${name}` }]);
    await domains.put({ name, aliases: [], creators: ['ann'], caseInsensitive: false, previewPage: true }, call);
    await sync(untidy);
    expect(await stored()).toEqual(expected);
    await domains.remove(name, call);
    await sync(untidy);
    expect(await stored()).toEqual(expected);
  });

  it('keep an omitted site, and replace a declared one only when it differs', async () => {
    const { sync, stored, audited } = await start();
    const site = async () => (await stored())[0]?.site;
    for (const declared of [{ name, site: sampleSite }, { name, site: sampleSite }, { name }]) await sync(declared);
    expect(audited()).toMatchObject([{ details: { organization: 'Second' } }]);
    await sync(untidy);
    await sync({ name });
    await sync();
    expect(await sync({ name, site: { assetLinks: '{}' } })).toMatchObject([{ name }]);
    expect(await site()).toEqual(sampleSite);
    await sync({ name, site: { accentColor: 'F00' } });
    expect(await site()).toEqual({ accentColor: '#ff0000' });
    await sync({ name, site: {} });
    expect(await site()).toBeUndefined();
  });

  const existing = {
    aliases: ['www.brand.example'],
    primaryHost: 'new.example',
    rootUrl: 'https://example.com/',
    notFoundUrl: 'https://example.com/missing',
    creators: ['k8s:marketing/*'],
    reservedCodes: ['login'],
    caseInsensitive: true,
    previewPage: true,
  };

  it.each(Object.entries(existing))('do not adopt a domain whose %s they would clear', async (field, value) => {
    const { sync, stored, domains } = await start();
    const brand = { name: 'brand.example', ...existing };
    await domains.put(brand, call);
    const before = await stored();
    const rejection = [{ name: brand.name, reason: expect.stringContaining(`${field}: ${JSON.stringify(value)}`) }];
    expect(await sync({ name: brand.name })).toMatchObject(rejection);
    expect(await sync({ ...brand, [field]: undefined })).toMatchObject(rejection);
    expect(await stored()).toEqual(before);
    expect(await sync(brand)).toEqual([]);
    expect(await stored()).toEqual([{ ...before[0], managed: true }]);
    expect(await sync({ ...brand, [field]: undefined })).toEqual([]);
  });

  it.each(['aliases', 'reservedCodes'])('do not adopt a domain if their %s lack an entry', async (field) => {
    const { sync, domains } = await start();
    await domains.put({ name, aliases: [], [field]: ['a.example', 'b.example'] }, call);
    expect(await sync({ name, [field]: ['a.example'] })).toMatchObject([
      { reason: expect.stringContaining('b.example') },
    ]);
  });

  it('report once how many links a dropped alias strands', async () => {
    const { sync, client, links } = await start();
    await sync(untidy);
    await links.create({ url: 'https://example.com/', code: `menu@${name}` }, call);
    const request = create(method.syncDomains.input, { domains: [{ name }] });
    const warnings = async () => (await client.syncDomains(request, asAdmin)).warnings;
    expect(await warnings()).toEqual([expect.stringMatching(/^1 link .* www\.b\.example/)]);
    expect(await warnings()).toEqual([]);
  });

  it('stay in place when they are no longer declared, and other domains are left alone', async () => {
    const { sync, stored, domains } = await start();
    const manual = await domains.put({ name: 'manual.example', aliases: [] }, call);
    await sync(untidy);
    const [, declared] = await stored();
    await sync();
    expect(await stored()).toEqual([manual, { ...declared, managed: undefined }]);
  });

  it('are renamed by their primary host, and keep every earlier one', async () => {
    const { sync, stored, audited } = await start();
    for (const primaryHost of ['b.example', 'C.example', 'c.example']) await sync({ name: 'a.example', primaryHost });
    expect(await stored()).toMatchObject([{ primaryHost: 'c.example', formerHosts: ['b.example'], managed: true }]);
    await sync({ name: 'a.example' });
    await sync({ name: 'a.example', primaryHost: 'a.example' });
    expect(await stored()).toMatchObject([{ primaryHost: undefined, formerHosts: ['b.example', 'c.example'] }]);
    expect(audited()).toHaveLength(3);
  });

  it('can exchange an alias in any order, and a rejected one does not affect the others', async () => {
    const { sync, stored } = await start();
    await sync({ name: 'a.example' }, { name: 'b.example', aliases: ['www.example'] }, { name: 'c.example' });
    const rejected = await sync(
      { name: 'c.example', rootUrl: 'nowhere' },
      { name: 'a.example', aliases: ['www.example'] },
      { name: 'b.example' },
      { name: 'd.example' },
      { name: 'D.example' },
    );
    expect(rejected.map((one) => one.name)).toEqual(['c.example', 'd.example', 'D.example']);
    expect((await stored()).map((one) => [one.name, one.aliases, one.managed])).toEqual([
      ['a.example', ['www.example'], true],
      ['b.example', [], true],
      ['c.example', [], true],
    ]);
  });
});
