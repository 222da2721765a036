// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { Message, MessageType } from '../../core/raft/model/types.ts';
import type { GroupLease, PeerFrame } from '../../ports/peers.ts';
import { Outbox } from './outbox.ts';

const stamp = { clockMs: 1, mapEpoch: 1 };

function message(type: MessageType, commit: number, index = commit): Message {
  const entries: readonly unknown[] = [{}];
  return { type, from: 1, to: 2, commit, index, entries } as Message;
}

function newOutbox() {
  const frames: { readonly to: string; readonly raft: readonly string[] }[] = [];
  let counted = 0;
  const send = (to: string, frame: PeerFrame): void => {
    frames.push({ to, raft: frame.raft.map(({ shard, message: one }) => `${shard} ${one.type} ${one.commit}`) });
  };
  const time = { nowMs: 100 };
  const outbox = new Outbox({ send }, { monotonicMs: () => time.nowMs }, (count) => (counted += count));
  return { outbox, frames, time, counted: () => counted };
}

describe('commit notices', () => {
  it('are held until another message goes to the same node, and only the newest is kept for each shard', () => {
    const { outbox, frames, counted } = newOutbox();
    outbox.notice('a', { shard: 1, message: message('MsgApp', 5) });
    outbox.notice('a', { shard: 1, message: message('MsgApp', 6) });
    outbox.notice('a', { shard: 2, message: message('MsgApp', 9) });
    outbox.notice('b', { shard: 1, message: message('MsgApp', 6) });
    expect(outbox.hasMessages).toBe(false);
    outbox.reply('a', { id: 1, status: 'ok', payload: new Uint8Array(0) });
    outbox.send(stamp);
    expect(frames).toEqual([{ to: 'a', raft: ['1 MsgApp 6', '2 MsgApp 9'] }]);
    expect(outbox.dueAtMs).toBe(105);
    expect(counted()).toBe(2);
  });

  it('are superseded by an append for the same shard', () => {
    const { outbox, frames } = newOutbox();
    outbox.notice('a', { shard: 1, message: message('MsgApp', 5) });
    outbox.raft('a', { shard: 1, message: message('MsgApp', 6) });
    outbox.send(stamp);
    expect(frames).toEqual([{ to: 'a', raft: ['1 MsgApp 6'] }]);
  });

  it('are sent alongside other messages for the same shard', () => {
    const { outbox, frames } = newOutbox();
    outbox.notice('a', { shard: 1, message: message('MsgApp', 5) });
    outbox.raft('a', { shard: 1, message: message('MsgReadIndexResp', 0) });
    outbox.send(stamp);
    expect(frames).toEqual([{ to: 'a', raft: ['1 MsgReadIndexResp 0', '1 MsgApp 5'] }]);
  });

  it('are flushed once the oldest notice for a node has waited 5 ms', () => {
    const { outbox, frames, time } = newOutbox();
    outbox.notice('a', { shard: 1, message: message('MsgApp', 5) });
    time.nowMs = 103;
    outbox.notice('a', { shard: 1, message: message('MsgApp', 6) });
    outbox.notice('b', { shard: 1, message: message('MsgApp', 6) });
    outbox.release(105);
    outbox.send(stamp);
    expect(frames).toEqual([{ to: 'a', raft: ['1 MsgApp 6'] }]);
    expect(outbox.dueAtMs).toBe(108);
  });
});

it('delayed appends are all sent with the next frame, in order', () => {
  const { outbox, frames } = newOutbox();
  outbox.appendLater('a', { shard: 1, message: message('MsgApp', 1) });
  outbox.notice('a', { shard: 1, message: message('MsgApp', 2) });
  outbox.appendLater('a', { shard: 1, message: message('MsgApp', 3) });
  expect(outbox.hasMessages).toBe(false);
  outbox.raft('a', { shard: 1, message: message('MsgApp', 4) });
  outbox.appendLater('a', { shard: 1, message: message('MsgApp', 5) });
  outbox.send(stamp);
  expect(frames).toEqual([{ to: 'a', raft: ['1 MsgApp 1', '1 MsgApp 3', '1 MsgApp 4', '1 MsgApp 5'] }]);
  expect(outbox.dueAtMs).toBeUndefined();
});

describe('delayed appends', () => {
  it('wait up to 5 ms if their entries are uncommitted, and up to 25 ms in total if they are committed', () => {
    const { outbox, time } = newOutbox();
    outbox.appendLater('a', { shard: 1, message: message('MsgApp', 1) });
    outbox.notice('a', { shard: 2, message: message('MsgApp', 9) });
    time.nowMs = 103;
    outbox.appendLater('a', { shard: 1, message: message('MsgApp', 1, 2) });
    expect(outbox.dueAtMs).toBe(105);
    outbox.notice('a', { shard: 1, message: message('MsgApp', 2) });
    expect(outbox.dueAtMs).toBe(108);
    outbox.notice('a', { shard: 1, message: message('MsgApp', 3) });
    expect(outbox.dueAtMs).toBe(125);
  });

  it('do not postpone a lease message that announces the released index', () => {
    const { outbox } = newOutbox();
    outbox.appendLater('a', { shard: 1, message: message('MsgApp', 1) });
    outbox.notice('a', { shard: 1, message: message('MsgApp', 2) });
    outbox.lease('a', { shard: 1, message: { kind: 'released' } } as GroupLease);
    expect(outbox.dueAtMs).toBe(105);
  });
});
