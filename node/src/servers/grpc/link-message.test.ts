// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import type { MessageInitShape } from '@bufbuild/protobuf';
import { NewLinkSchema, UpdateLinkRequestSchema } from '@shortlink/proto/links.ts';
import { expect, it } from 'vitest';
import { changesOf, newLinkOf } from './link-message.ts';

const attributes = { title: 't', tags: ['a'], notes: 'n' };
const changed = (fields: MessageInitShape<typeof UpdateLinkRequestSchema>) =>
  changesOf(create(UpdateLinkRequestSchema, fields));

it('converts the title, tags and notes of create and update requests', () => {
  expect(newLinkOf(create(NewLinkSchema, attributes), 'link')).toMatchObject(attributes);
  expect(changed(attributes)).toEqual(attributes);
});

it('leaves attributes unchanged if an update request omits them', () => {
  expect(changed({ disabled: true })).toEqual({ disabled: true });
});

it('clears attributes by name', () => {
  expect(changed({ clearAttributes: ['tags'] })).toEqual({ tags: null });
  expect(() => changed({ clearAttributes: ['url'] })).toThrow('must contain only');
  expect(() => changed({ ...attributes, clearAttributes: ['tags'] })).toThrow('both set and cleared');
});
