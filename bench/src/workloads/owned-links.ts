// SPDX-License-Identifier: Apache-2.0
// The data set of `bench screens`: varied links of 1,000 owners, one of whom has a tenth of them. Stores that were
// loaded earlier become unusable if it changes.
import { variedCsv } from './bulk-work.ts';

export const largeOwner = 'owner-0';
export const smallOwner = 'owner-1';
const owners = 1000;

/** It has neither a tag nor a UTM value, so an index that reaches its limit evicts it first. */
export const oldestLink = {
  code: 'oldest',
  url: 'https://archive.example/minutes',
  title: 'Founding charter',
} as const;

/** Yields the lines of a CSV file. Codes and dates are random, so the order of the rows affects neither. */
export function* ownedCsv(links: number): Generator<string> {
  const lines = variedCsv(links - 1);
  yield `creatorId,${lines.next().value}`;
  yield `${largeOwner},${oldestLink.code},${oldestLink.url},${oldestLink.title},,2010-01-01T00:00:00Z,0\n`;
  let number = 1;
  for (const line of lines) {
    const isOfLarge = number % 2 === 0 && number < links / 5;
    yield `${isOfLarge ? largeOwner : `owner-${1 + (number % (owners - 1))}`},${line}`;
    number++;
  }
}
