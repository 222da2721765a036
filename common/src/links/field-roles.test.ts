// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { fieldsWith } from './field-roles.ts';

test('every field that holds a URL is compared, identifies a row, and is erased', () => {
  const addresses = fieldsWith('address', 'destination', 'resource');
  expect(addresses).toContain('cardImageUrl');
  const lists = [
    fieldsWith('compared', 'always'),
    fieldsWith('rowIdentity', 'content', 'variant'),
    fieldsWith('isErased', true),
  ];
  for (const names of lists) expect(names).toEqual(expect.arrayContaining([...addresses]));
});

test('rows that a comparison can tell apart can have different codes', () => {
  const identifying = fieldsWith('rowIdentity', 'content', 'variant');
  expect(identifying).toEqual(expect.arrayContaining([...fieldsWith('compared', 'always', 'ifStated')]));
});
