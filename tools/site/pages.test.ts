// SPDX-License-Identifier: Apache-2.0
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { readSource, sourceFiles } from '../tidy/tree.ts';
import { siteOf } from './pages.ts';
import type { Site } from './pages.ts';
import { searchWeightOf } from './search-weight.ts';
import { sidebarOf } from './sidebar.ts';

function siteWith(text: string): Site {
  const files: Record<string, string> = {
    'docs/a.md': text,
    'README.md': '# Project\n## Limits',
    'deploy/compose.yaml': '',
    'docs/reference/http-api.md': '# API\n## Links\n### Get a link\n[Link](#link)\n## Schemas\n### Link\n',
  };
  return siteOf(Object.keys(files), (file) => files[file] ?? '');
}

test.each([
  ['[a](../README.md#limits)', '[a](./project/index.md#limits)'],
  ['[`a[0]`](../deploy/compose.yaml)', '[`a[0]`](./source/deploy/compose.yaml.txt)'],
  ['[a](reference/http-api.md#get-a-link)', '[a](./reference/http-api/links.md#get-a-link)'],
  ['[a](../deploy)', 'a'],
  ['[a](https://example.com/a.md)', '[a](https://example.com/a.md)'],
  ['`[a](b.md)`\n```\n[a](b.md)\n```', '`[a](b.md)`\n```\n[a](b.md)\n```'],
])('%j becomes %j', (text, expected) => {
  expect(siteWith(text).pages[0]?.text).toBe(expected);
});

test.each(['b.md', '../README.md#missing', '#missing', '../deploy/missing.yaml'])('the link %s is broken', (link) => {
  expect(() => siteWith(`[a](${link})`)).toThrow(`docs/a.md: ${link}`);
});

test('each section of the HTTP reference is a page, and links between sections work', () => {
  const page = siteWith('').pages.find(({ path }) => path === 'reference/http-api/links.md');
  expect(page?.text).toBe('# Links\n## Get a link\n[Link](./schemas.md#link)\n');
});

test('the navigation lists every page except the runbooks, which have their own index', () => {
  const { pages } = siteOf(sourceFiles(), readSource);
  const sidebar = JSON.stringify(sidebarOf(pages));
  const unlisted = pages.filter(({ path }) => !sidebar.includes(`"/${path}"`) && !path.includes('/runbooks/'));
  expect(unlisted.map(({ source }) => source)).toEqual(['docs/README.md']);
});

test.each(['/', '/shortlink/'])('search ranks guides, then the reference, then the rest on a site at %s', (base) => {
  const { pages } = siteOf(sourceFiles(), readSource);
  // The browser gets only the function's source.
  const inBrowser = runInNewContext(`(${searchWeightOf.toString()})`) as typeof searchWeightOf;
  const weightsOf = (sources: RegExp) => [
    ...new Set(pages.filter(({ source }) => sources.test(source)).map(({ path }) => inBrowser(base + path))),
  ];
  expect(weightsOf(/^docs\/(?:operations\/|(?!behaviours)[a-z-]+\.md)/)).toEqual([1]);
  expect(weightsOf(/^docs\/reference\//)).toEqual([0.2]);
  expect(weightsOf(/^(?:docs\/(?:spec\/|adr\/|ARCHITECTURE|behaviours)|CHANGELOG)/)).toEqual([0.05]);
});
