// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { EventWriter } from './event-text.ts';

it('a scan that has found no matches yet sends a progress event with its resume token', () => {
  const pieces = new EventWriter(undefined, undefined).write({ type: 'changes', changes: [], token: 'here' });
  expect(Buffer.concat(pieces).toString()).toBe('event: progress\nid: here\ndata: {}\n\n');
});
