// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { registerHooks, stripTypeScriptTypes } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { SourceChange } from '../../run/mutant.ts';
import type { simulate } from '../../run/simulation.ts';

interface Simulator {
  readonly simulate: typeof simulate;
}

const project = new URL('../../../../', import.meta.url).href;
const simulation = new URL('../../run/simulation.ts', import.meta.url);
const parameter = 'mutant';

let graphs = 0;

export async function simulatorWith(changes: readonly SourceChange[]): Promise<Simulator> {
  return (await importChanged(simulation, changes)) as Simulator;
}

/**
 * Loads a second copy of a module and the production code, with a bug injected. A loader hook patches the source
 * in memory, so the files stay unchanged and production code needs no test switch.
 */
export async function importChanged(entry: URL, changes: readonly SourceChange[]): Promise<unknown> {
  // A different query string creates a separate module instance. The hook propagates the query string to all imports.
  const query = `?${parameter}=${++graphs}`;
  const sources = new Map<string, string>();
  for (const change of changes) {
    const url = urlOf(change);
    sources.set(url, changedText(change, sources.get(url)));
  }
  const hooks = registerHooks({
    resolve: (specifier, context, next) => {
      const resolved = next(specifier, context);
      const isOurs = context.parentURL?.endsWith(query) === true && resolved.url.startsWith(project);
      return isOurs && !resolved.url.includes('/node_modules/') ? { ...resolved, url: resolved.url + query } : resolved;
    },
    load: (url, context, next) => {
      const source = url.endsWith(query) ? sources.get(url.slice(0, -query.length)) : undefined;
      if (source === undefined) return next(url, context);
      return { format: 'module', shortCircuit: true, source: stripTypeScriptTypes(source) };
    },
  });
  try {
    return (await import(entry.href + query)) as unknown;
  } finally {
    hooks.deregister();
  }
}

/**
 * Returns a file's text with the change applied. If an earlier change has already modified the file, pass the result as
 * `text`.
 */
export function changedText(change: SourceChange, text = readFileSync(fileURLToPath(urlOf(change)), 'utf8')): string {
  const [before, after, ...more] = text.split(change.from);
  if (before === undefined || after === undefined || more.length > 0)
    throw new Error(
      `${change.file} must contain this text once, not ${more.length + (after === undefined ? 0 : 1)} times: ${change.from}`,
    );
  return before + change.to + after;
}

function urlOf({ file }: SourceChange): string {
  return new URL(`node/src/${file}`, project).href;
}
