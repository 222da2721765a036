// SPDX-License-Identifier: Apache-2.0
// Checks that an object store's listings are current, complete and sorted.
import { limits } from '@shortlink/common/limits.ts';
import { failed, passed } from './bench.ts';
import type { Bench, Finding } from './bench.ts';

const body = Uint8Array.of(1);

/** Checks that listings reflect each put and delete as soon as the call returns. */
export async function checkLists(bench: Bench): Promise<Finding> {
  const directory = bench.newDirectory();
  const names = Array.from({ length: bench.effort.rounds * 2 }, (_, i) => String(i).padStart(4, '0'));
  for (const [i, name] of names.entries()) {
    await bench.store.put(`${directory}/${name}`, body, bench.call);
    if (!isEqual(await bench.list(directory), names.slice(0, i + 1)))
      return failed('a new object was missing from a listing');
  }
  for (const [i, name] of names.entries()) {
    await bench.store.delete(`${directory}/${name}`, bench.call);
    if (!isEqual(await bench.list(directory), names.slice(i + 1))) return failed('a deleted object was still listed');
  }
  return passed(`${names.length} objects listed immediately after creation and deletion`);
}

/**
 * Checks that a paginated listing returns every name once, in order. These names have the same order whether a store
 * compares whole names or sorts each directory, as do the names that nodes use (docs/spec/object-names.md).
 */
export async function checkPages(bench: Bench): Promise<Finding> {
  const directory = bench.newDirectory();
  const names = ['a-b/x', 'ab/01/09.json', 'ab/01/10.json', 'ab/02/1-f.x', 'ab/c/1', 'b/1', 'b/10', 'c'];
  for (const name of names) await bench.store.put(`${directory}/${name}`, body, bench.call);
  for (const size of [1, 3, names.length]) {
    const found = await bench.list(directory, size);
    if (!isEqual(found, names)) {
      return failed(`with page size ${size}, expected ${names.join(' ')} but got ${found.join(' ')}`);
    }
  }
  return passed(`${names.length} names in pages of 1, 3 and ${names.length}`);
}

/** Checks that listings preserve every kind of character in a name, including its case. */
export async function checkNames(bench: Bench): Promise<Finding> {
  return checkListed(bench, ['A-Z_a-z=0.9'], 'all allowed characters');
}

/** Checks names that are valid, but that nodes do not generate. The default file system of macOS ignores case. */
export async function checkUnusualNames(bench: Bench): Promise<Finding> {
  const names = ['A', 'a', 'x'.repeat(limits.objectSegmentMaxBytes)];
  return checkListed(bench, names, 'names that differ only in case, and a 255-byte segment');
}

async function checkListed(bench: Bench, names: readonly string[], description: string): Promise<Finding> {
  const directory = bench.newDirectory();
  for (const name of names) {
    const outcome = await bench.store.put(`${directory}/${name}`, bench.newBody(16), bench.call);
    if (outcome !== 'created') return failed('object names are not case-sensitive');
  }
  const found = await bench.list(directory);
  return isEqual(found, names) ? passed(description) : failed(`listed as ${found.join(' ')}`);
}

function isEqual(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((text, i) => text === b[i]);
}
