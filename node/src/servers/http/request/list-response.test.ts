// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { listResponse } from './list-response.ts';

test.each([0, 1, 100, 101, 250])('a list of %i items is serialized as a whole object is', (length) => {
  const links = Array.from({ length }, (_, i) => ({ code: `é–${i}` }));
  for (const others of [{}, { absent: undefined, nextCursor: '[a]' }]) {
    const { bytes } = listResponse('links', links, others);
    expect(new TextDecoder().decode(bytes)).toBe(JSON.stringify({ links, ...others }));
  }
});
