// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { importsOf } from './imports.ts';
import { readSource, sourceFiles } from './tree.ts';

const cache = new Map<string, readonly string[]>();

/**
 * Returns the modules that a file loads at startup. Type imports, dynamic imports and worker entry points are excluded.
 */
function eagerImports(file: string): readonly string[] {
  const imports =
    cache.get(file) ??
    importsOf(file, readSource(file).replaceAll(/\b(?:import|new URL)\(/g, '('))
      .filter(({ isTypeOnly, isInside, target }) => !isTypeOnly && (isInside || target === 'zod'))
      .map(({ target }) => target)
      // Skip generated protobuf code, because the package's `exports` field maps it to another directory.
      .filter((target) => !target.startsWith('proto/'));
  cache.set(file, imports);
  return imports;
}

function loadsZod(entry: string): boolean {
  const loaded = new Set([entry]);
  for (const file of loaded) if (file.endsWith('.ts')) for (const target of eagerImports(file)) loaded.add(target);
  return loaded.has('zod');
}

test('only the thread that serves the HTTP API loads Zod at startup, and not before it starts the engine', () => {
  const threads = sourceFiles().filter((path) => /^node\/src\/threads\/[^/]+\/[^/]+-thread\.ts$/.test(path));
  expect(threads).toContain('node/src/threads/engine/engine-thread.ts');
  const apis = 'node/src/client-listeners.ts';
  expect([apis, 'node/src/main.ts', 'node/src/cli/commands.ts', ...threads].filter(loadsZod)).toEqual([apis]);
});
