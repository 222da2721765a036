// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { EventWriter } from './event-text.ts';

it('a search that has found nothing yet is an event with its place', () => {
  const pieces = new EventWriter(undefined, undefined).write({ type: 'changes', changes: [], token: 'here' });
  expect(Buffer.concat(pieces).toString()).toBe('event: progress\nid: here\ndata: {}\n\n');
});
