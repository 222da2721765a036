// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { NodeChannel } from '../../ports/node-channel.ts';
import { queueMaxBytes } from './session-channel.ts';
import { windowBytes } from './session.ts';
import { ChannelNetwork } from './testing/channel-network.ts';

interface End {
  readonly channel: NodeChannel;
  readonly events: string[];
  readonly responders: ((payload: Uint8Array) => void)[];
}

function open(network: ChannelNetwork, node: string): End {
  const end: End = { channel: network.open(node), events: [], responders: [] };
  end.channel.listen({
    onUp: () => end.events.push('up'),
    onDown: () => end.events.push('down'),
    onDrain: () => end.events.push('drain'),
    onMessage: (_, payload) => end.events.push(payload.length > 100 ? 'large' : Buffer.from(payload).toString()),
    onRequest: (_, payload, respond) => {
      end.events.push(`request ${Buffer.from(payload).toString()}`);
      end.responders.push(respond);
    },
  });
  return end;
}

async function pair(): Promise<{ network: ChannelNetwork; a: End; b: End }> {
  const network = new ChannelNetwork();
  const [a, b] = [open(network, 'a'), open(network, 'b')];
  await network.run(10);
  return { network, a, b };
}

const outcomeOf = async (request: Promise<Uint8Array>): Promise<unknown> => request.catch((error: unknown) => error);

it('delivers messages and requests in the order in which they were sent, and sends nothing when idle', async () => {
  const { network, a, b } = await pair();
  a.channel.send('b', utf8('1'));
  const response = a.channel.request('b', utf8('2'), 1000);
  a.channel.send('b', utf8('3'));
  await network.run(10);
  expect(b.events).toEqual(['up', '1', 'request 2', '3']);
  b.responders[0]?.(utf8('done'));
  await network.run(1000);
  expect(await response).toEqual(utf8('done'));
  let packets = 0;
  network.drops = () => ++packets < 0;
  await network.run(60_000);
  expect(packets).toBe(0);
});

it('restarts the session on both nodes if the last packet is lost, and does not retry the lost request', async () => {
  const { network, a, b } = await pair();
  network.drops = () => true;
  const outcome = outcomeOf(a.channel.request('b', utf8('increment'), 60_000));
  await network.run(1);
  network.drops = () => false;
  await network.run(500);
  expect(await outcome).toMatchObject({ kind: 'timeout' });
  expect(a.events).toEqual(['up', 'down', 'up']);
  expect(b.events).toEqual(['up', 'down', 'up']);
});

it('distinguishes a request that was never sent from a request whose outcome is unknown', async () => {
  const { network, a, b } = await pair();
  const oversized = new Uint8Array(limits.channelMessageMaxBytes + 1);
  const outcomes = [
    a.channel.request('b', utf8('oversized response'), 1000),
    a.channel.request('b', utf8('no response'), 1000),
    a.channel.request('b', oversized, 1000),
    a.channel.request('c', utf8('not connected'), 1000),
  ].map(outcomeOf);
  await network.run(10);
  b.responders[0]?.(oversized);
  await network.run(1200);
  const kinds = ['timeout', 'timeout', 'tooLarge', 'unavailable'];
  expect(await Promise.all(outcomes)).toMatchObject(kinds.map((kind) => ({ kind })));
  expect(a.events).toEqual(['up']);
});

it('limits the bytes in flight, rejects sends while the queue is full, and calls onDrain once it is empty', async () => {
  const { network, a, b } = await pair();
  const payload = new Uint8Array(64 * 1024);
  let sentBytes = 0;
  network.drops = (from, _, packet) => {
    if (from === 'a') sentBytes += packet.length;
    return from === 'b';
  };
  let accepted = 0;
  while (a.channel.send('b', payload)) accepted++;
  expect(accepted).toBe(queueMaxBytes / payload.length);
  await expect(a.channel.request('b', payload, 1000)).rejects.toMatchObject({ kind: 'overloaded' });
  await network.run(1000);
  expect(Math.round(sentBytes / windowBytes)).toBe(1);
  network.drops = () => false;
  await network.run(1000);
  expect(a.events).toEqual(['up', 'drain']);
  expect(b.events).toHaveLength(1 + accepted);
});

it('ends the session if the peer stops acknowledging packets', async () => {
  const { network, a } = await pair();
  network.drops = (from) => from === 'b';
  a.channel.send('b', utf8('1'));
  await network.run(6000);
  expect(a.events).toEqual(['up', 'down']);
});

it('NC-I1: never skips a message without reporting the session as down, and reconnects after any faults', async () => {
  const step = fc.constantFrom('send', 'send', 'send', 'wait', 'tick', 'dropA', 'dropB', 'stopDrops', 'cut', 'heal');
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 30, maxLength: 60 }), async (steps) => {
      const { network, a, b } = await pair();
      let sent = 0;
      const send = (): void => void (a.channel.send('b', utf8(String(sent + 1))) && sent++);
      for (const one of steps) {
        if (one === 'send') send();
        else if (one === 'cut' || one === 'heal') network[one]('a', 'b');
        else if (one === 'wait' || one === 'tick') await network.run(one === 'wait' ? 1 : 100);
        else network.drops = (from) => one === `drop${from.toUpperCase()}`;
      }
      network.drops = () => false;
      network.heal('a', 'b');
      await network.run(500);
      send();
      await network.run(500);
      expect(b.events.at(-1)).toBe(String(sent));
      const numbers = b.events.map(Number);
      const gaps = numbers.filter((number, i) => number - (numbers[i - 1] ?? 0) > 1 || number <= (numbers[i - 1] ?? 0));
      expect(gaps).toEqual([]);
    }),
    { numRuns: 100 },
  );
});
