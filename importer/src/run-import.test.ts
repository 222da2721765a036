// SPDX-License-Identifier: Apache-2.0
import type { ImportedLink, Methods } from '@shortlink/client/api.gen.ts';
import { ShortlinkError } from '@shortlink/client/errors.ts';
import { expect, test, vi } from 'vitest';
import { openImport } from './open-import.ts';
import { rejectedRowsCsv } from './rejected-rows.ts';
import { Aliases, linkFinder } from './rows/aliases.ts';
import { DomainChoice } from './rows/link-domains.ts';
import type { LinkRow } from './rows/link-rows.ts';
import { runImport } from './run-import.ts';
import type { ImportOptions, RowReport } from './run-import.ts';

const url = 'https://example.com/';
const createdAt = '2020-01-01T00:00:00Z';
const domains = {
  domains: [
    { name: 'default', aliases: ['go.example'] },
    { name: 'brand.example', aliases: [] },
  ],
};
const rowOf = (link: ImportedLink) => ({ line: 1, link, host: undefined, warnings: [] });
const row = rowOf({ code: 'a', url });
const rejection = (field?: string, reason?: string): ShortlinkError =>
  new ShortlinkError('rejected', { status: 400, kind: 'invalid', field, reason, isRetryable: false });

function fakeApi() {
  return {
    listDomains: async () => domains,
    getLink: async () => Promise.reject(new Error('not found')),
    importLinks: vi.fn<Methods['importLinks']>(async ({ body }) => ({
      results: body.links.map(({ code = 'new' }) => ({ status: code === 'taken' ? 'conflict' : 'created', code })),
    })),
  };
}

async function run(rows: readonly LinkRow[], options: Partial<ImportOptions> = {}, api = fakeApi()) {
  async function* batches(): AsyncGenerator<readonly LinkRow[]> {
    yield rows;
  }
  return (
    await runImport(api, batches(), {
      onConflict: 'skip',
      dryRun: false,
      onBatch: () => {},
      wording: { adviceFor: () => '' },
      ...options,
    })
  ).counts;
}

test.each([new TypeError('fetch failed'), rejection(), rejection(undefined, 'missingGrant')])(
  'error %# names no row, so it fails the import',
  async (error) => {
    const api = fakeApi();
    api.importLinks.mockRejectedValueOnce(error);
    await expect(run([row], {}, api)).rejects.toBe(error);
  },
);

test('no batch follows a conflict that stops the import', async () => {
  const api = fakeApi();
  await run([rowOf({ code: 'taken', url, notes: 'a'.repeat(30_000) }), row], { onConflict: 'fail' }, api);
  expect(api.importLinks).toHaveBeenCalledOnce();
});

test('a dry run reports a repeated row as existing', async () => {
  expect(await run([row, { ...row }], { dryRun: true })).toMatchObject({ created: 1, exists: 1 });
});

test('the root of a domain is neither a link nor a destination', async () => {
  expect(await run([{ ...rowOf({ code: '', url }), isRequestPath: true }])).toMatchObject({ skipped: 1 });
  expect(await linkFinder(fakeApi(), new Map(), undefined)('')).toBe('it is the root of its domain');
});

test('the chosen domain must be configured', async () => {
  await expect(run([row], { domain: 'other.example' })).rejects.toThrow('other.example is not configured');
});

test.each([
  ['a handwritten alias', { code: 'new', url: 'alias-of:a' }, 'alias-of:a'],
  ['an exported alias that exists', { code: 'old', url: 'alias-of:a', createdAt }, 'alias-of:a'],
  ['an exported alias without its target', { code: 'new', url: 'alias-of:a', createdAt }, 'has no valid row'],
  ['a link to an alias', { code: 'new', url: 'https://go.example/old' }, 'which is an alias'],
])('resolves %s', async (_, link, expected) => {
  const aliases = new Aliases(new DomainChoice(domains));
  aliases.hold(rowOf(link));
  const find = async (code: string) => (code === 'old' ? { url: 'alias-of:a', isRestricted: false } : 'not found');
  const outcomes: unknown[] = [];
  for await (const rows of aliases.resolved(find))
    outcomes.push(...rows.map((one) => (one.link ? one.link.url : one.message)));
  expect(outcomes).toEqual([expect.stringContaining(expected)]);
});

test.each([
  ['csv', `code,url\na,${url}\nb,${url}\n`, ['code,url,Problem', `a,${url},Line 2: taken`]],
  ['redirects', `/b ${url}\n/a ${url}\n`, ['Line,Code,Problem', '2,a,taken']],
] as const)('lists only the rejected rows of a %s file', async (format, text, lines) => {
  async function* read(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(text);
  }
  const file = { name: 'links', size: text.length, read };
  const unused = async () => Promise.reject(new Error('no parser is needed'));
  const opened = await openImport(file, { format, readWorkbook: unused, loadToml: unused, loadYaml: unused });
  const report: RowReport = { line: 2, status: 'conflict', code: 'a', message: 'taken' };
  expect((await rejectedRowsCsv(file, opened, [report])).trim().split(/\r?\n/)).toEqual(lines);
});

test('an invalid row is not sent to the chosen domain', async () => {
  const invalid = { line: 1, status: 'invalid', message: 'no URL' } as const;
  expect(await run([invalid], { domain: 'brand.example' })).toMatchObject({ invalid: 1, created: 0 });
});

test('a row is repeated without its paths only if they were rejected', async () => {
  const api = fakeApi();
  api.importLinks.mockResolvedValueOnce({ results: [{ status: 'invalid', field: 'url', message: 'banned' }] });
  expect(await run([{ ...row, fallback: 'withoutPaths' }], {}, api)).toMatchObject({ invalid: 1 });
});

test('only a code under the public path loses that prefix', () => {
  const choice = new DomainChoice({ ...domains, defaultPath: '/s' });
  expect(['s/a', 'sale'].map((path) => choice.codeOf(path, undefined))).toEqual(['a', 'sale']);
});

test('a code that an earlier row has taken is not reported as a difference from an existing link', async () => {
  const api = fakeApi();
  api.importLinks.mockResolvedValue({
    results: [
      { status: 'created', code: 'a' },
      { status: 'conflict', code: 'a', message: 'the existing link differs', differences: ['url'] },
    ],
  });
  const onBatch = vi.fn<ImportOptions['onBatch']>();
  await run([row, { ...rowOf({ code: 'a', url: `${url}b` }), line: 9 }], { onBatch }, api);
  const [reports, summary] = onBatch.mock.calls[0] ?? [];
  expect(reports).toMatchObject([{ line: 9, message: 'an earlier row has the same code (line 1)' }]);
  expect(summary?.differing).toBeUndefined();
});
