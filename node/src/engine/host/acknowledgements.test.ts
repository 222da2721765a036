// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { Message } from '../../core/raft/model/types.ts';
import { Acknowledgements } from './acknowledgements.ts';

function response(index: number, more: Partial<Message> = {}): Message {
  return { type: 'MsgAppResp', from: 2, to: 1, term: 3, index, reject: false, ...more } as Message;
}

it('suppresses acknowledgements of an already acknowledged index until the next tick', () => {
  const acknowledgements = new Acknowledgements();
  expect(acknowledgements.admit(response(7))).toBe(true);
  expect(acknowledgements.admit(response(7))).toBe(false);
  expect(acknowledgements.admit(response(6))).toBe(false);
  expect(acknowledgements.admit(response(8))).toBe(true);
  acknowledgements.tick();
  expect(acknowledgements.admit(response(8))).toBe(true);
});

it('admits rejections, messages of other types, and messages for another leader or term', () => {
  const acknowledgements = new Acknowledgements();
  expect(acknowledgements.admit(response(7))).toBe(true);
  expect(acknowledgements.admit(response(7, { reject: true }))).toBe(true);
  expect(acknowledgements.admit(response(7, { type: 'MsgHeartbeatResp' }))).toBe(true);
  expect(acknowledgements.admit(response(7, { to: 4 }))).toBe(true);
  expect(acknowledgements.admit(response(7, { to: 4, term: 4 }))).toBe(true);
  expect(acknowledgements.admit(response(7))).toBe(true);
});
