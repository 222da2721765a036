// SPDX-License-Identifier: Apache-2.0
import { posix } from 'node:path';
import { importsOf } from './imports.ts';

/**
 * Returns the pairs of directories that import each other, with an example import in each direction. Type imports count
 * too. A subdirectory and its parent are treated as separate directories.
 */
export function directoryCycles(files: ReadonlyMap<string, string>): string[] {
  const examples = new Map<string, string>();
  for (const [file, text] of files) {
    const from = posix.dirname(file);
    for (const { target, isInside } of importsOf(file, text)) {
      const to = posix.dirname(target);
      if (isInside && to !== from) examples.set(`${from} → ${to}`, `${file} → ${target}`);
    }
  }
  return [...examples].flatMap(([pair, example]) => {
    const [from = '', to = ''] = pair.split(' → ');
    const back = examples.get(`${to} → ${from}`);
    return back === undefined || from > to ? [] : [`${example}, and ${back}`];
  });
}
