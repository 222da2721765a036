// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { Message } from '../../core/raft/model/types.ts';
import { emptyConfState } from '../../core/statemachine/state/shard-state.ts';
import type { Replica } from './replica.ts';
import { newTurnWork } from './turn-work.ts';
import type { TurnWork } from './turn-work.ts';
import { turn } from './turn.ts';

const self = 1;
const replica = { key: { shard: 1, replicaId: self } } as Replica;

async function orderOf(work: TurnWork): Promise<string[]> {
  const order: string[] = [];
  await turn({
    step: () => ({ active: [], work }),
    sendEarly: () => void order.push('sendEarly'),
    persist: () => order.push('persist'),
    sendDurable: () => order.push('sendDurable'),
    flush: async () => new Promise((resolve) => setImmediate(resolve)).then(() => void order.push('flushed')),
    apply: () => order.push('apply'),
    respond: () => order.push('respond'),
  });
  return order;
}

function appending(message: Partial<Message>): TurnWork {
  const work = newTurnWork();
  work.appends.push({ replica, message: { type: 'MsgStorageAppend', to: 0, from: self, ...message } as Message });
  return work;
}

function responseTo(to: number): Message {
  return { type: 'MsgAppResp', from: self, to } as Message;
}

const persistFirst = ['sendEarly', 'persist', 'sendDurable', 'apply', 'respond'];
const persistLast = ['sendEarly', 'apply', 'respond', 'persist', 'sendDurable'];

it('persists the batch first if a message to another replica depends on the batch', async () => {
  expect(await orderOf(appending({ responses: [responseTo(self), responseTo(2)] }))).toEqual(persistFirst);
});

it.each([
  { bytes: 300, order: ['sendEarly', 'persist', 'sendDurable', 'flushed', 'apply', 'respond'] },
  { bytes: 3000, order: persistFirst },
])(
  'flushes acknowledgements before applying entries only if the entries are small ($bytes bytes)',
  async ({ bytes, order }) => {
    const work = appending({ responses: [responseTo(2)] });
    const entry = { type: 'normal', index: 1, term: 1, data: new Uint8Array(bytes) } as const;
    work.applies.push({ replica, entries: [entry], responses: [] });
    expect(await orderOf(work)).toEqual(order);
  },
);

it('persists first when the batch installs a snapshot', async () => {
  const snapshot = { metadata: { index: 5, term: 1, confState: emptyConfState }, data: new Uint8Array(0) };
  expect(await orderOf(appending({ snapshot }))).toEqual(persistFirst);
});

it('responds to committed writes before the leader calls fsync for later entries', async () => {
  expect(await orderOf(appending({ responses: [responseTo(self)] }))).toEqual(persistLast);
  expect(await orderOf(newTurnWork())).toEqual(persistLast);
});
