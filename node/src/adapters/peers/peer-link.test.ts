// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { PeerLink } from './peer-link.ts';

function newLink() {
  const waiting: (() => void)[] = [];
  const link = new PeerLink('b', { write: (_, written) => waiting.push(written) > 0 }, () => {});
  return { link, send: () => link.write(Buffer.of(1)), leaveOne: () => waiting.shift()?.() };
}

it('a flush does not wait for messages that were already sent', () => {
  const { link, send, leaveOne: completeOneWrite } = newLink();
  send();
  send();
  completeOneWrite();
  expect(link.takeUnflushed()).toBe(1);
});

it('a flush waits only for new messages, not for the backlog of a stalled peer', () => {
  const { link, send } = newLink();
  for (let turn = 0; turn < 10; turn++) {
    send();
    expect(link.takeUnflushed()).toBe(1);
  }
});
