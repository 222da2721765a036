// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { newChangeService } from '../../data/transactions/transactions.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { HostLists } from '../fields/host-lists.ts';
import { newImportLinks } from '../import-export/import-links.ts';
import { newLinksService } from '../links.ts';
import type { SavedLink } from './link-warnings.ts';

const url = 'https://example.org/';
const deadlineMs = Infinity;
const asOwner = (id: string) => ({ deadlineMs, actor: { name: id, creatorId: id, writeOwner: id } });
const ann = asOwner('ann');
const bob = asOwner('bob');
const admin = { deadlineMs, actor: { name: 'root', isAdmin: true } };
const forbidden = { kind: 'forbidden', field: 'code' };

async function withTemplates(caseInsensitiveDomains: readonly string[] = []) {
  const shards = new FakeShards(['i']);
  const dependencies = fakeDependencies(shards);
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const policy = { destinations, codeLength: 8, caseInsensitiveDomains: new Set(caseInsensitiveDomains) };
  const links = newLinksService(dependencies, policy);
  await links.create({ url, code: 'jira/old' }, asOwner('bob'));
  await links.create({ url, code: 'jira', urlTemplate: `${url}{1}` }, asOwner('ann'));
  await links.create({ url, code: 'docs', forwardPath: true }, asOwner('ann'));
  await links.create({ url, code: 'plain' }, asOwner('ann'));
  const importLinks = newImportLinks({ ...dependencies, policy });
  return { shards, policy, links, importLinks, changes: newChangeService(dependencies, policy) };
}

it('rejects a code under the path of another owner’s template link, regardless of how the code is created', async () => {
  const { links, changes, importLinks } = await withTemplates();
  const link = { url, code: 'jira/a/b' };
  const other = { url, code: 'plain/a' };
  await expect(links.create(link, bob)).rejects.toMatchObject(forbidden);
  await expect(links.create({ url, code: 'docs/a', password: 'p' }, bob)).rejects.toMatchObject(forbidden);
  await expect(changes.change([{ type: 'createLink', link }], bob)).rejects.toMatchObject({ kind: 'forbidden' });
  expect(await links.createBatch([link, other], bob)).toMatchObject([{ error: forbidden }, { ok: true }]);
  const tombstone = { code: 'jira/gone', removalReason: 'deleted', removedAtMs: 1 } as const;
  const results = await importLinks([link, tombstone, { url, code: 'jira/old' }], { ...bob, ifCreator: 'bob' });
  expect(results.map(({ status }) => status)).toEqual(['invalid', 'invalid', 'exists']);
  expect(results[0]?.message).toContain('"jira" has another owner');
});

it('allows a code under the path of a template link if the caller owns the template or may change any link', async () => {
  const { links } = await withTemplates();
  await expect(links.create({ url, code: 'jira/a' }, asOwner('ann'))).resolves.toBeDefined();
  await expect(links.create({ url, code: 'jira/b' }, { deadlineMs, actor: { name: 'eve' } })).resolves.toBeDefined();
});

it.each(['JIRA/a', 'Jira'])(
  'rejects %s only on go-link domains, which match another owner’s template regardless of case',
  async (code) => {
    const plain = await withTemplates();
    const go = await withTemplates(['default']);
    await expect(plain.links.create({ url, code }, asOwner('bob'))).resolves.toMatchObject({ code });
    await expect(go.links.create({ url, code }, asOwner('bob'))).rejects.toMatchObject(forbidden);
  },
);

it.each(['Plain', 'plain.', 'PLAIN...', 'Inc', 'hr/x', 'team/x'])(
  'rejects %s, which would take a spelling from another owner’s link',
  async (code) => {
    const { links } = await withTemplates(['default']);
    await links.create({ url, code: 'inc.' }, ann);
    for (const name of ['HR', 'Team'])
      await links.create({ url, code: name, forwardPath: true, creatorId: 'ann' }, admin);
    await expect(links.create({ url, code }, bob)).rejects.toMatchObject(forbidden);
    await expect(links.create({ url, code }, ann)).resolves.toMatchObject({ code });
  },
);

it('protects the paths of a disabled or removed link, but not those beneath a plain one', async () => {
  const { links } = await withTemplates(['default']);
  await links.update('jira', { disabled: true }, ann);
  for (const code of ['docs', 'plain']) await links.delete(code, ann);
  for (const code of ['jira/a', 'docs/a', 'Plain'])
    await expect(links.create({ url, code }, bob)).rejects.toMatchObject(forbidden);
  await expect(links.create({ url, code: 'plain/a' }, bob)).resolves.toBeDefined();
  await expect(links.create({ url, code: 'jira' }, bob)).rejects.toMatchObject({ kind: 'conflict' });
});

it.each(['live', 'deleted', 'deleted long ago'])(
  'keeps the owner of a blocked, %s link off its paths',
  async (state) => {
    const { links, shards } = await withTemplates(['default']);
    await links.create({ url, code: 'pay', urlTemplate: `${url}{path}` }, bob);
    if (state !== 'live') await links.delete('pay', bob);
    await links.setBlocked('pay', true, admin);
    if (state === 'deleted long ago') shards.nowMs += 365 * 86_400_000;
    for (const code of ['pay/invoice', 'pay.', 'PAY', 'Pay/x'])
      await expect(links.create({ url, code }, bob)).rejects.toThrow('"pay" is blocked');
  },
);

it('with reusable codes, frees the paths of a removed link unless it still redirects', async () => {
  const { links, shards } = await withTemplates(['default']);
  const map = defined(shards.map(), 'map');
  shards.map = () => ({ ...map, policy: { ...map.policy, reuseDeadCodes: true } });
  await links.create({ url, code: 'sale', expiredUrl: url, expiresAtMs: shards.nowMs + 1000 }, ann);
  await links.delete('plain', ann);
  shards.nowMs += 2000;
  await expect(links.create({ url, code: 'Sale' }, bob)).rejects.toMatchObject(forbidden);
  await expect(links.create({ url, code: 'Plain' }, bob)).resolves.toBeDefined();
});

it('rejects enabling a code whose visitors now reach a blocked link', async () => {
  const { links } = await withTemplates();
  for (const code of ['pay', 'pay.']) await links.create({ url, code }, bob);
  await links.update('pay.', { disabled: true }, bob);
  await links.setBlocked('pay', true, admin);
  await expect(links.update('pay.', { disabled: false }, bob)).rejects.toMatchObject(forbidden);
  await expect(links.restore('pay.', bob)).rejects.toMatchObject(forbidden);
});

it('keeps a disabled code from becoming gone while its visitors reach another owner’s link', async () => {
  const { links, changes, shards } = await withTemplates();
  const expiresAtMs = shards.nowMs + 1000;
  for (const code of ['wiki.', 'own', 'own.', 'live.']) await links.create({ url, code }, bob);
  const { revision } = await links.update('wiki.', { disabled: true, expiresAtMs }, bob);
  await links.update('wiki.', { expiresAtMs: null }, bob);
  await links.update('own.', { disabled: true }, bob);
  for (const code of ['wiki', 'live']) await links.create({ url, code }, ann);
  await expect(links.delete('wiki.', bob)).rejects.toThrow('removing "wiki." would divert its visitors');
  await expect(links.update('wiki.', { expiresAtMs: 0, allowsPastExpiry: true }, bob)).rejects.toMatchObject(forbidden);
  await expect(changes.change([{ type: 'deleteLink', code: 'wiki.' }], bob)).rejects.toMatchObject(forbidden);
  await expect(links.update('wiki.', { expiresAtMs }, bob)).rejects.toMatchObject(forbidden);
  await expect(links.restore('wiki.', { ...bob, revision })).rejects.toMatchObject(forbidden);
  await expect(links.delete('wiki.', { ...asOwner('eve'), ifCreator: 'eve' })).rejects.not.toThrow('divert');
  for (const code of ['own.', 'live.']) await links.delete(code, bob);
  await links.delete('wiki.', admin);
});

it('checks a fallback URL that makes an expired link redirect again like a revival', async () => {
  const { links, shards } = await withTemplates();
  const expiresAtMs = shards.nowMs + 1000;
  for (const code of ['login', 'sale']) await links.create({ url, code, expiresAtMs }, bob);
  shards.nowMs += 2000;
  const map = defined(shards.map(), 'map');
  shards.map = () => ({ ...map, domains: [{ name: 'default', aliases: [], reservedCodes: ['login'] }] });
  await expect(links.update('login', { expiredUrl: url }, bob)).rejects.toThrow('is reserved');
  await links.update('login', { title: 'Old' }, bob);
  await links.update('sale', { expiredUrl: url }, bob);
  await links.update('login', { expiredUrl: url }, admin);
});

it('lets an owner revive a code that predates another owner’s template', async () => {
  const { links } = await withTemplates();
  await links.update('jira/old', { disabled: true }, bob);
  await links.update('jira/old', { disabled: false }, bob);
  await links.delete('jira/old', bob);
  await expect(links.restore('jira/old', bob)).resolves.toMatchObject({ disabled: false });
});

it('rejects a template on a code with capitals on a case-insensitive domain, in every kind of write', async () => {
  const { links, changes, importLinks } = await withTemplates(['default']);
  const rejected = 'forwardPath requires a custom code in lower case';
  const forwardPath = true;
  await expect(links.create({ url, code: 'Ops', forwardPath }, bob)).rejects.toThrow(rejected);
  await expect(links.create({ url, forwardPath }, bob)).resolves.toMatchObject({
    code: expect.stringMatching(/^[a-z\d]+$/),
  });
  expect((await importLinks([{ url, code: 'Ops', forwardPath }], bob))[0]?.message).toContain(rejected);
  const update = { type: 'updateLink', code: 'Ops', changes: { forwardPath } } as const;
  const create = { type: 'createLink', link: { url, code: 'Ops' } } as const;
  await expect(changes.change([create, update], bob)).rejects.toThrow(rejected);
  await links.create(create.link, bob);
  await expect(changes.change([update], bob)).rejects.toThrow(rejected);
  await expect(links.update('Ops', { forwardPath }, bob)).rejects.toThrow(rejected);
  await links.update('Ops', { forwardPath }, admin);
  await links.update('Ops', { urlTemplate: `${url}{1}` }, bob);
  await links.update('Ops', { forwardPath: false, urlTemplate: null }, bob);
  await expect(links.restore('Ops', bob)).rejects.toThrow('requires a custom code in lower case');
});

it('warns of a link whose code differs only in case, regardless of how the code is created', async () => {
  const { links, changes, importLinks } = await withTemplates(['default']);
  const warning = (code: string) => ({ warnings: [expect.stringContaining(`"${code}" is a different link`)] });
  for (const code of ['Menu', 'SUMMER', 'Black-Friday']) await links.create({ url, code }, ann);
  expect(await links.create({ url, code: 'menu' }, bob)).toMatchObject(warning('Menu'));
  const { results } = await changes.change([{ type: 'createLink', link: { url, code: 'summer' } }], bob);
  expect(results).toMatchObject([{ link: warning('SUMMER') }]);
  expect((await importLinks([{ url, code: 'black-friday' }], bob))[0]?.message).toContain('"Black-Friday"');
  expect(await links.create({ url, code: 'winter' }, bob)).not.toHaveProperty('warnings');
});

it('confines the links of ShortLink resources to their namespace', async () => {
  const { links } = await withTemplates(['default']);
  await links.create({ url, code: 'wiki', creatorId: 'k8s:web/wiki' }, admin);
  await expect(links.create({ url, code: 'Wiki', creatorId: 'k8s:shop/a' }, admin)).rejects.toMatchObject(forbidden);
  await expect(links.create({ url, code: 'Wiki', creatorId: 'k8s:web/a' }, admin)).resolves.toBeDefined();
});

it('reads only the other spellings of a new lower-case code, if the write cannot divert a path or is unrestricted', async () => {
  const { links, shards } = await withTemplates(['default']);
  shards.calls.length = 0;
  await links.create({ url }, bob);
  await links.create({ url, code: 'Jira/a' }, admin);
  await links.create({ url, code: 'lunch' }, bob);
  await links.update('lunch', { title: 'Lunch' }, bob);
  expect(shards.calls.map(({ type }) => type)).toEqual(['write', 'write', 'read', 'write', 'write']);
});

describe('a link whose destination was added to the block list', () => {
  async function withBlockedRule() {
    const { links, changes, policy, shards } = await withTemplates();
    const rules = [{ devices: ['ios'], url: 'https://bad.example/' }] as const;
    const timeMs = shards.nowMs + 1000;
    await links.create({ url, code: 'off', rules }, bob);
    await links.update('off', { disabled: true }, bob);
    await links.create({ url, code: 'limited', rules, maxVisits: 1 }, bob);
    await links.create({ url, code: 'early', rules, validFromMs: timeMs }, bob);
    await links.create({ url, code: 'expiring', rules, expiresAtMs: timeMs }, bob);
    Object.assign(policy.destinations, { hostLists: new HostLists({ allowed: [], blocked: ['bad.example'] }) });
    return { links, changes, shards };
  }
  const rejection = { kind: 'invalid', field: 'rules[0].url' };

  it.each([
    ['off', { disabled: false }],
    ['limited', { maxVisits: 2 }],
    ['limited', { maxVisits: null }],
    ['early', { validFromMs: null }],
  ])('is not revived: %s with %j', async (code, change) => {
    const { links, changes } = await withBlockedRule();
    await expect(links.update(code, change, bob)).rejects.toMatchObject(rejection);
    await expect(changes.change([{ type: 'updateLink', code, changes: change }], admin)).rejects.toMatchObject(
      rejection,
    );
    await expect(links.update(code, change, { ...ann, ifCreator: 'ann' })).rejects.not.toMatchObject(rejection);
    await expect(links.update(code, { ...change, rules: null }, bob)).resolves.toBeDefined();
  });

  it('is not revived by a new expiry time', async () => {
    const { links, shards } = await withBlockedRule();
    shards.nowMs += 2000;
    await expect(links.update('expiring', { expiresAtMs: null }, bob)).rejects.toMatchObject(rejection);
  });

  it('is reported as gone once it is deleted', async () => {
    const { links } = await withBlockedRule();
    await links.delete('off', bob);
    await expect(links.update('off', { disabled: false }, bob)).rejects.toMatchObject({ kind: 'gone' });
  });

  it('can be unblocked, with a warning', async () => {
    const { links } = await withBlockedRule();
    expect(await links.setBlocked('limited', true, admin)).toEqual([]);
    expect(await links.setBlocked('limited', false, admin)).toEqual([expect.stringContaining('bad.example')]);
  });
});

it('warns about options and codes that will not work as written', async () => {
  const { links, changes, importLinks } = await withTemplates(['default']);
  const capitals = { warnings: [expect.stringMatching(/matches only in that spelling/)] };
  expect(await links.create({ url, code: 'eng/bug' }, bob)).not.toHaveProperty('warnings');
  expect(await links.create({ url, code: 'OnCall' }, bob)).toMatchObject({ ...capitals });
  expect(await links.create({ url, title: 'Generated' }, bob)).not.toHaveProperty('warnings');
  const { results } = await changes.change([{ type: 'createLink', link: { url, code: 'Menu' } }], bob);
  expect(results).toMatchObject([{ link: capitals }]);
  const [imported] = await importLinks([{ url, code: 'a/b', forwardPath: true }], bob);
  expect(imported).toMatchObject({ status: 'created', message: expect.stringContaining('no effect') });
  expect(await links.update('a/b', { title: 'Still editable' }, bob)).toHaveProperty('warnings');
  expect(await links.update('a/b', { forwardPath: false }, bob)).not.toHaveProperty('warnings');
});

it('rejects a rule that cannot match, unless the link already has it', async () => {
  const { links, importLinks } = await withTemplates(['default']);
  const [europe, ios] = [
    { countries: ['EU'], url },
    { devices: ['ios'], url },
  ];
  await expect(links.create({ url, rules: [ios, ios] }, bob)).rejects.toThrow('rule 2 never matches');
  await importLinks([{ url, code: 'old', rules: [europe] }], bob);
  const moved = { ...europe, url: `${url}/new` };
  expect(await links.update('old', { rules: [moved] }, bob)).toMatchObject({ rules: [moved] });
  await expect(links.update('old', { rules: [moved, ios, ios] }, bob)).rejects.toThrow('rule 3 never matches');
});

it.each([{ forwardPath: true }, { urlTemplate: `${url}/{1}` }])('rejects %j on a code with a slash', async (option) => {
  const { links } = await withTemplates(['default']);
  await expect(links.create({ url, code: 'eng/bug', ...option }, bob)).rejects.toThrow(/no effect.*"eng-bug"/);
  await links.create({ url, code: 'eng/bug' }, bob);
  await expect(links.update('eng/bug', option, bob)).rejects.toThrow(/no effect.*"eng-bug"/);
});

it.each([
  [{ url: `${url}/{path}` }, 'only urlTemplate has placeholders'],
  [{ url: `${url}?q={1}` }, 'only urlTemplate has placeholders'],
  [{ url: `${url}/%s` }, 'only urlTemplate has placeholders'],
  [{ url, rules: [{ countries: ['NZ'], url: `${url}/{path}` }] }, 'only urlTemplate has placeholders'],
  [{ url, urlTemplate: `${url}/$1` }, 'write {1}'],
  [{ url: `${url}/a%20s?price=$5&filter={a}` }, undefined],
  [{ url, urlTemplate: `${url}/{1}?price=$5` }, undefined],
])('warns about placeholders that are sent literally: %j', async (link, warning) => {
  const { links } = await withTemplates(['default']);
  const saved: SavedLink = await links.create({ ...link, code: 'ticket' }, bob);
  expect(saved.warnings).toEqual(warning && [expect.stringContaining(warning)]);
});
