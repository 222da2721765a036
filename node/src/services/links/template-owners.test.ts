// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { newChangeService } from '../changes/changes.ts';
import { newImportLinks } from '../import-export/import-links.ts';
import { FakeShards, fakeDependencies } from '../testing/fake-shards.ts';
import { newLinksService } from './links.ts';

const url = 'https://example.org/';
const timeoutMs = 1000;
const asOwner = (id: string) => ({ timeoutMs, actor: { name: id, creatorId: id, writeOwner: id } });
const forbidden = { kind: 'forbidden', field: 'code' };

async function withTemplates(goLinkDomains: readonly string[] = []) {
  const dependencies = fakeDependencies(new FakeShards());
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const policy = { destinations, codeLength: 8, goLinkDomains: new Set(goLinkDomains) };
  const links = newLinksService(dependencies, policy);
  await links.create({ url, code: 'jira/old' }, asOwner('bob'));
  await links.create({ url, code: 'jira', urlTemplate: `${url}{1}` }, asOwner('ann'));
  await links.create({ url, code: 'docs', forwardPath: true }, asOwner('ann'));
  await links.create({ url, code: 'plain' }, asOwner('ann'));
  const importLinks = newImportLinks({ ...dependencies, policy });
  return { links, importLinks, changes: newChangeService(dependencies, policy) };
}

it('rejects a code under the path of another owner’s template link, regardless of how the code is created', async () => {
  const { links, changes, importLinks } = await withTemplates();
  const [link, other, bob] = [{ url, code: 'jira/a/b' }, { url, code: 'plain/a' }, asOwner('bob')];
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
  await expect(links.create({ url, code: 'jira/b' }, { timeoutMs, actor: { name: 'eve' } })).resolves.toBeDefined();
});

it.each(['JIRA/a', 'Jira'])(
  'rejects %s only on go-link domains, which match another owner’s template regardless of case',
  async (code) => {
    const [plain, go] = [await withTemplates(), await withTemplates(['default'])];
    await expect(plain.links.create({ url, code }, asOwner('bob'))).resolves.toMatchObject({ code });
    await expect(go.links.create({ url, code }, asOwner('bob'))).rejects.toMatchObject(forbidden);
  },
);
