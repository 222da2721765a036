// SPDX-License-Identifier: Apache-2.0
// Counts the loop iterations of the code under test, and aborts that code when the count reaches a limit. Unlike a
// timeout, the limit is deterministic.
import { readFileSync } from 'node:fs';
import { registerHooks, stripTypeScriptTypes } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { countedLoops } from './counted-loops.ts';

let stepsLeft = Infinity;

/** Instrumented loops call this before each iteration. */
function step(): true {
  if (--stepsLeft < 0) throw new Error('too many steps');
  return true;
}

/** Resets the step budget to `count`. */
export function allowSteps(count: number): void {
  stepsLeft = count;
}

/**
 * Returns whether the step budget ran out. The thrown error is not reliable evidence, because a parser may catch it and
 * throw a different error.
 */
export function ranOutOfSteps(): boolean {
  return stepsLeft < 0;
}

const root = pathToFileURL(`${dirname(import.meta.dirname)}/`).href;
const product = /^(?:node|common|operator)\/src\//;

/** A text replacement in a production file. `from` must occur exactly once. */
export interface PlantedFault {
  readonly name: string;
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/**
 * Instruments the loops in every production module that is loaded after this call. Importing a module with
 * `?fault=NAME` loads separate copies of that module and its dependencies, and injects the named fault into the copies.
 */
export function countSteps(faults: readonly PlantedFault[]): void {
  Object.assign(globalThis, { fuzzStep: step });
  registerHooks({
    resolve: (specifier, context, next) => {
      const found = next(specifier, context);
      const query = context.parentURL === undefined ? '' : new URL(context.parentURL).search;
      const isOurs = found.url.startsWith(root) && !found.url.includes('/node_modules/') && !found.url.includes('?');
      return isOurs && query !== '' ? { ...found, url: `${found.url}${query}` } : found;
    },
    load: (url, context, next) => {
      const { pathname, searchParams } = new URL(url);
      const path = url.startsWith(root) ? url.slice(root.length).replace(/\?.*/, '') : '';
      if (!product.test(path) || !pathname.endsWith('.ts')) return next(url, context);
      const source = readFileSync(fileURLToPath(new URL(pathname, root)), 'utf8');
      const fault = faults.find(({ name, file }) => name === searchParams.get('fault') && file === path);
      const planted = fault === undefined ? source : withFault(source, fault);
      return { format: 'module', source: countedLoops(stripTypeScriptTypes(planted)), shortCircuit: true };
    },
  });
}

function withFault(source: string, { name, file, from, to }: PlantedFault): string {
  if (source.split(from).length !== 2) throw new Error(`${name}: ${file} must contain this text exactly once: ${from}`);
  return source.replace(from, () => to);
}
