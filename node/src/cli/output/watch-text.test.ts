// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { ChangesSchema } from '@shortlink/proto/watch.ts';
import { expect, it } from 'vitest';
import { eventJsonLines } from './watch-text.ts';

it('prints only the link attributes that are set, as the HTTP API does', () => {
  const link = { code: 'hello', title: 'Hello', tags: ['docs'] };
  const value = create(ChangesSchema, { changes: [{ change: { case: 'link', value: link } }] });
  const [line = ''] = eventJsonLines({ case: 'changes', value });
  expect(JSON.parse(line)).toMatchObject({ value: link });
  expect(line).not.toContain('notes');
});
