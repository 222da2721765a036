// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { directoryCycles } from './folders.ts';
import { importsOf } from './imports.ts';
import { allowed, layerProblem, layerOf } from './layers.ts';
import { crossesLinkBoundary, linkImporters } from './link-boundary.ts';
import { isGenerated, isTest, readSource, sourceFiles } from './tree.ts';

const sources = sourceFiles().filter((path) => /\.tsx?$/.test(path) && !isGenerated(path));

function problemsOf(file: string, text: string): string[] {
  return importsOf(file, text).flatMap((one) => layerProblem(file, one) ?? []);
}

describe('layering', () => {
  test('the layer table allows every import in non-test code, including type imports', () => {
    const problems = sources
      .filter((path) => !isTest(path))
      .flatMap((path) => problemsOf(path, readSource(path)).map((problem) => `${path} ${problem}`));
    expect(problems).toEqual([]);
  });

  test('every source directory has a layering rule', () => {
    const layers = new Set(sources.flatMap((path) => layerOf(path) ?? []));
    expect([...layers].filter((layer) => allowed[layer] === undefined)).toEqual([]);
  });
});

describe('the boundary between the store and links', () => {
  test('exactly the listed files of the store import link code', () => {
    const importers = sources.filter((path) => !isTest(path) && crossesLinkBoundary(path, readSource(path)));
    const listed = Object.keys(linkImporters).map((path) => `node/src/${path}`);
    expect(importers).toEqual(listed.toSorted());
  });

  test.each([
    ['node/src/core/raft/log.ts', `import type { Link } from '../links/rows/link.ts';`, true],
    ['node/src/engine/host/turn.ts', `import { x } from '../../core/links/changed-links.ts';`, true],
    ['node/src/engine/host/turn.ts', `import { x } from '../links/cache/link-cache.ts';`, true],
    ['node/src/engine/links/cache/link-cache.ts', `import { x } from '../../../core/links/rows/link.ts';`, false],
    ['node/src/services/links/links.ts', `import { x } from '../../core/links/rows/link.ts';`, false],
  ])('%s with %s crosses it: %s', (file, text, isCrossing) => {
    expect(crossesLinkBoundary(file, text)).toBe(isCrossing);
  });
});

describe('directory cycles', () => {
  test('no two directories import each other', () => {
    // Tests and their helpers are exempt, because they may import anything that they test.
    const code = sources.filter((path) => !/\.(?:test|e2e|k8s)\.ts$|\/testing\/|^histories\//.test(path));
    expect(directoryCycles(new Map(code.map((path) => [path, readSource(path)])))).toEqual([]);
  });

  test('a cycle between a directory and its parent is reported, even if one import is type-only', () => {
    const files = new Map([
      ['a/x.ts', `import { y } from './b/y.ts';\nimport { z } from '../c/z.ts';`],
      ['a/b/y.ts', `import type { X } from '../x.ts';`],
      ['c/z.ts', ''],
    ]);
    expect(directoryCycles(files)).toEqual(['a/x.ts → a/b/y.ts, and a/b/y.ts → a/x.ts']);
  });
});

describe('the layering check', () => {
  test.each([
    ['node/src/core/raft/log.ts', `import { x } from '../../engine/turn.ts';`],
    ['node/src/core/raft/log.ts', `import type { X } from '../../ports/clock.ts';`],
    ['node/src/ports/shards.ts', `import { x } from '../core/cluster/map.ts';`],
    ['node/src/servers/http/api.ts', `import { Store } from '../../adapters/rocksdb/store.ts';`],
    ['node/src/servers/http/api.ts', `import { shardOf } from '../../core/cluster/cluster-map.ts';`],
    ['node/src/cli/main.ts', `const x = await import('../adapters/rocksdb/store.ts');`],
    ['node/src/services/links.ts', `import type { X } from '../engine/host.ts';`],
    ['node/src/engine/host.ts', `export * from '../services/links.ts';`],
    ['node/src/engine/host.ts', `export type { X } from '../config/options.ts';`],
    ['node/src/engine/host.ts', `import { Server } from '@shortlink/proto/peer.ts';`],
    ['node/src/engine/host.ts', `new Worker(new URL('../adapters/x.ts', import.meta.url));`],
    ['node/src/core/a.ts', `import {\n  a,\n  type B,\n} from '../engine/b.ts';`],
    ['common/src/a.ts', `import '../../node/src/config/load.ts';`],
    ['node/src/main.ts', `import { fake } from './ports/testing/fake.ts';`],
    ['e2e/scenarios/a.ts', `import { run } from '../../node/src/main.ts';`],
  ])('rejects this import in %s: %s', (file, text) => {
    expect(problemsOf(file, text)).toHaveLength(1);
  });

  test.each([
    ['node/src/ports/shards.ts', `import type { Map } from '../core/cluster/map.ts';`],
    ['node/src/main.ts', `import { Store } from './adapters/rocksdb/store.ts';`],
    ['node/src/servers/http/api.ts', `import { Links } from '../../services/links.ts';\nimport 'node:http';`],
    ['node/sim/world.ts', `import { Host } from '../src/engine/host.ts';`],
    ['vitest.config.ts', `import { x } from './node/src/main.ts';`],
  ])('allows this import in %s: %s', (file, text) => {
    expect(problemsOf(file, text)).toEqual([]);
  });
});
