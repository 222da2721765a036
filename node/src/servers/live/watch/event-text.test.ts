// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { EventWriter } from './event-text.ts';

it('a scan sends its resume token in a progress event even if it has found no matches yet', () => {
  const pieces = new EventWriter(undefined, undefined).write({ type: 'changes', changes: [], token: 'here' });
  expect(Buffer.concat(pieces).toString()).toBe('event: progress\nid: here\ndata: {}\n\n');
});
