// SPDX-License-Identifier: Apache-2.0

/** Like `flatMap`, which V8 does not optimize. Use it for work that is done for every row of a file. */
export function flatMapped<T, R>(items: readonly T[], map: (item: T) => readonly R[]): R[] {
  const results: R[] = [];
  for (const item of items) for (const result of map(item)) results.push(result);
  return results;
}
