// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { createLink, deleteLink, updateLink } from '../../../core/statemachine/testing/commands.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { WatchingClient } from './testing/watching-client.ts';
import { newWatchService } from './watches.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;

/** Creates a client that watches the links of creator `ann`. */
async function newWorld() {
  const shards = new FakeShards();
  const time = new ManualClock();
  const watches = newWatchService({ ...fakeDependencies(shards), clock: time, timers: time });
  const client = new WatchingClient();
  const connect = async (): Promise<void> => {
    client.connect(watches, { codes: [], keys: [], ranges: [], creators: ['ann'] });
    await time.advance(30);
  };
  const write = async (command: Command): Promise<void> => {
    await shards.write(1, [command], options);
    await time.advance(30);
  };
  await connect();
  return { shards, client, connect, write };
}

it("if a change to another creator's link is rejected, the watcher receives no event (W-I2)", async () => {
  const { client, write } = await newWorld();
  await write(createLink('secret', { creatorId: 'bob' }));
  await write(createLink('secret', { creatorId: 'ann', generated: true }));
  for (const change of [deleteLink, deleteLink, updateLink]) await write(change('secret'));
  await write(updateLink('never'));
  expect(client.events.map(({ type }) => type)).toEqual(['mark']);
});

it.each(['connected', 'disconnected'])(
  "in a log without owner notes, a deletion resets a %s watcher without revealing other creators' codes (W-I2)",
  async (where) => {
    const { shards, client, connect, write } = await newWorld();
    shards.notesOwners = false;
    for (const code of ['kept', 'lost']) await write(createLink(code, { creatorId: 'ann' }));
    await write(createLink('secret', { creatorId: 'bob' }));
    await write(updateLink('kept', { url: 'https://example.com/new' }));
    expect(client.events).not.toContainEqual({ type: 'reset' });
    if (where === 'disconnected') client.close();
    for (const code of ['secret', 'lost']) await write(deleteLink(code));
    if (where === 'disconnected') await connect();
    expect(JSON.stringify(client.events)).not.toContain('secret');
    expect([...client.known]).toEqual([['/kept', 'https://example.com/new']]);
    expect(client.events.at(-1)?.type).toBe('mark');
  },
);

it("if another creator reuses an expired link's code, the link is removed from the original creator's watch", async () => {
  const { shards, client, write } = await newWorld();
  await write(createLink('a', { creatorId: 'ann', expiresAtMs: shards.nowMs + 5000 }));
  expect(client.known.size).toBe(1);
  shards.nowMs += 5000;
  await write(createLink('a', { creatorId: 'bob', reuseDeadCodes: true }));
  expect(client.known.size).toBe(0);
});

const step = fc.record({
  act: fc.constantFrom('ann', 'bob', 'update', 'delete'),
  code: fc.constantFrom('a', 'b'),
  lifeMs: fc.constantFrom(1, 3, 1000),
});

it("while links expire and codes are reused, a watcher sees exactly the watched creator's links (W-I1)", async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 4 }), async (steps) => {
      const { shards, client, write } = await newWorld();
      for (const { act, code, lifeMs } of steps) {
        const expiresAtMs = ++shards.nowMs + lifeMs;
        if (act === 'delete') await write(deleteLink(code));
        else if (act === 'update') await write(updateLink(code, { expiresAtMs }));
        else await write(createLink(code, { creatorId: act, expiresAtMs, reuseDeadCodes: true }));
        const [found] = await shards.read(1, [{ type: 'link', code }], options);
        expect(client.known.has(`/${code}`)).toBe(found?.kind === 'link' && found.link.creatorId === 'ann');
      }
      expect(client.events).not.toContainEqual({ type: 'reset' });
    }),
  );
});
