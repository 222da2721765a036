// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { eventMessages } from './watch-message.ts';

it('a scan sends its resume token even if it has found no matches yet', () => {
  expect([...eventMessages({ type: 'changes', changes: [], token: 'here' })]).toMatchObject([
    { case: 'changes', value: { changes: [], token: 'here' } },
  ]);
});
