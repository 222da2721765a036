// SPDX-License-Identifier: Apache-2.0
// Test data with import marks and an alias.
import assert from 'node:assert/strict';
import type { Api } from '@shortlink/client';

const url = 'https://example.com/imported';
const alias = { code: 'improted', url: 'alias-of:imported' };
// A row without a creation time or a click total leaves no trace of its import except the mark.
const rows = ['imported', 'imported-edited'].map((code) => ({ code, url }));

export async function writeImportedLinks(api: Api.Methods): Promise<void> {
  await api.importLinks({ body: { links: rows } });
  await api.updateLink({ code: 'imported-edited', body: { url: `${url}/edited` } });
  await api.createLink({ body: alias });
}

/** No response includes the mark, but it decides which links an import may update. */
export async function expectImportedLinks(api: Api.Methods): Promise<void> {
  const links = rows.map((row) => ({ ...row, url: `${url}/new` }));
  const { results } = await api.importLinks({ body: { links, onConflict: 'update', dryRun: true } });
  assert.deepEqual(
    results.map(({ status }) => status),
    ['updated', 'conflict'],
  );
  assert.partialDeepStrictEqual(await api.getLink({ code: alias.code }), alias);
}
