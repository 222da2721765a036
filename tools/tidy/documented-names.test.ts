// SPDX-License-Identifier: Apache-2.0
// Checks two things about the docs: every make target, npm script, option and metric that they mention exists, and
// their example resources are valid.
import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { readCluster } from '../../operator/src/crd/read-cluster.ts';
import { isGeneratedPage } from '../gen/base/markdown.ts';
import { readCrd } from '../gen/crd-source.ts';
import { hasField } from './crd-fields.ts';
import { readSource, root, sourceFiles } from './tree.ts';

const pages = sourceFiles()
  .filter((path) => path.endsWith('.md'))
  .filter((path) => !(path.startsWith('docs/reference/') && isGeneratedPage(readSource(path))));
const crd = readCrd(root);

interface Mention {
  readonly page: string;
  readonly name: string;
}

/** Returns the first capture group of each match in the docs, with its page. */
function mentions(pattern: RegExp): Mention[] {
  return pages.flatMap((page) => [...readSource(page).matchAll(pattern)].map(([, name = '']) => ({ page, name })));
}

/** Returns the first capture group of each match in a file. */
function namesIn(path: string, pattern: RegExp): ReadonlySet<string> {
  return new Set([...readSource(path).matchAll(pattern)].map(([, name = '']) => name));
}

/**
 * Returns the mentions whose name is not in `known`. Fails if `found` has fewer than three mentions, which suggests
 * that the search pattern is out of date.
 */
function unknown(found: readonly Mention[], known: ReadonlySet<string>): string[] {
  expect(found.length).toBeGreaterThan(2);
  return found.filter(({ name }) => !known.has(name)).map(({ page, name }) => `${page}: ${name}`);
}

describe('names in the docs', () => {
  it('every make target mentioned exists', () => {
    const targets = namesIn('Makefile', /^([a-z0-9-]+):/gm);
    expect(unknown(mentions(/(?:^|`)make ([a-z0-9-]+)/gm), targets)).toEqual([]);
  });

  it('every npm script mentioned exists', () => {
    const scripts = namesIn('package.json', /^ {4}"([\w:-]+)": "tools/gm);
    expect(unknown(mentions(/npm run\s+(?:-s\s+)?([\w:-]+)/g), scripts)).toEqual([]);
  });

  it('every setting mentioned is a node option or a spec field', () => {
    const options = namesIn('docs/reference/configuration.md', /^\| `([\w.]+)`/gm);
    const groups = [...namesIn('docs/reference/configuration.md', /^## (\w+)$/gm)].join('|');
    const found = mentions(new RegExp(`\`((?:${groups})(?:\\.[a-z][A-Za-z]+)+)(?=[\`= ])`, 'g'));
    const isOther = ({ name }: Mention): boolean =>
      /\.(?:crt|key|json|yaml|ts|proto)$/.test(name) ||
      name === 'events.missed' ||
      hasField(crd, ['spec', ...name.split('.')]);
    const others = found.filter((mention) => !isOther(mention));
    expect(unknown(others, options)).toEqual([]);
  });

  it('every metric mentioned exists', () => {
    const metrics = new Set(
      ['metrics', 'operator-metrics'].flatMap((page) => [
        ...namesIn(`docs/reference/${page}.md`, /^\| `(shortlink_\w+)`/gm),
      ]),
    );
    const found = mentions(/\b(shortlink_(?:node|operator)_\w+?)(?:_bucket|_sum|_count)?\b(?!…)/g);
    // An upgrade step names the metric that was removed.
    const current = found.filter(({ page }) => page !== 'CHANGELOG.md');
    expect(unknown(current, metrics)).toEqual([]);
  });
});

/** Returns the ShortLinkClusters in a page's YAML blocks and shell heredocs. */
function clustersOn(page: string): unknown[] {
  const code = [...readSource(page).matchAll(/(?:^```yaml|<<'YAML')\n([\s\S]*?)^(?:```|YAML)$/gm)];
  return code
    .filter(([, text = '']) => /^kind: ShortLinkCluster$/m.test(text))
    .flatMap(([, text = '']) => parseAllDocuments(text).map((document): unknown => document.toJS()));
}

it('the example ShortLinkClusters in the docs are valid', () => {
  const examples = pages.flatMap((page) => clustersOn(page).map((cluster) => ({ page, cluster })));
  expect(examples.length).toBeGreaterThan(2);
  const problems = examples.flatMap(({ page, cluster }) => {
    const read = readCluster(cluster);
    return 'problems' in read ? [{ page, problems: read.problems }] : [];
  });
  expect(problems).toEqual([]);
});
