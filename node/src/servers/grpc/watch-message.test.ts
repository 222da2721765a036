// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { eventMessages } from './watch-message.ts';

it('a search that has found nothing yet is a message with its place', () => {
  expect([...eventMessages({ type: 'changes', changes: [], token: 'here' })]).toMatchObject([
    { case: 'changes', value: { changes: [], token: 'here' } },
  ]);
});
