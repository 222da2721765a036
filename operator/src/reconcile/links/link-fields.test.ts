// SPDX-License-Identifier: Apache-2.0
import { declaredLinkFields } from '@shortlink/common/admin/managed-resources.ts';
import { expect, it } from 'vitest';
import type { ShortLinkSpec } from '../../crd/shortlink.gen.ts';
import { changedFields, desiredFields } from './link-fields.ts';

const url = 'https://example.com/';
const plain = {
  url,
  disabled: false,
  title: '',
  tags: [],
  notes: '',
  forwardQuery: false,
  forwardPath: false,
  rules: [],
  redirectStatus: 0,
};

it.each(['%s', ':splat'])('a template with %s matches the one that a node has converted', (placeholder) => {
  const desired = { ...plain, urlTemplate: url + placeholder };
  expect(changedFields(desired, { ...plain, urlTemplate: `${url}{path}` })).toEqual({});
  // An existing link may have it in this form.
  expect(changedFields(desired, desired)).toEqual({});
});

it('the nodes protect exactly the fields that a resource declares', () => {
  const spec = { clusterRef: { name: 'links' }, code: 'docs', url } as ShortLinkSpec;
  expect(Object.keys(desiredFields(spec)).toSorted()).toEqual(declaredLinkFields.toSorted());
});
