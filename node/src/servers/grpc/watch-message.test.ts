// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { eventMessages } from './watch-message.ts';

it('a scan that has found no matches yet still sends its resume token', () => {
  expect([...eventMessages({ type: 'changes', changes: [], token: 'here' })]).toMatchObject([
    { case: 'changes', value: { changes: [], token: 'here' } },
  ]);
});
