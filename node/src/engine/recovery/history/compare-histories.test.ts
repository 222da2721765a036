// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { inspect } from 'node:util';
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import { describe, expect, it } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { createLink, kvPut } from '../../../core/statemachine/testing/commands.ts';
import { callWithin } from '../../../ports/deadline.ts';
import { splitAt, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { namesIn } from '../backup/testing/keys.ts';
import { restore, start, url } from '../restore/testing/restored-cluster.ts';
import type { Started } from '../restore/testing/restored-cluster.ts';
import { awaitFirstCheck } from './first-check.ts';
import { keep, runFor } from './testing/two-histories.ts';

/** Passes the findings to the engine, as the chunk thread does. */
function report({ cluster }: Started): void {
  const { engine, context } = cluster.node;
  engine.member.problems.report('chunk', problemIf('HistoryDiverged', context.history.divergence), true);
}

/** Returns a cluster whose object store has another history, in which `change` was made. */
async function rolledBack(change: (other: Started, key: string) => Promise<unknown>, settings = {}) {
  const other = await start();
  const { chunks } = other.cluster;
  const key = await other.newKey('ci');
  for (const code of ['cold', 'purged']) await other.create(code);
  await other.cluster.upload();
  await other.create('hot');
  await other.signIn('ann');
  await other.create('freed');
  await other.run(other.links.setBlocked('freed', true, timeout));
  await other.create('last');
  await other.settle();
  const platters = chunks.cluster.platters.map((platter) => platter.fork());
  await change(other, key);
  await other.settle();
  const running = await start({ platters, bucket: chunks.bucket, seed: 1000, ...settings });
  running.cluster.chunks.cluster.nowMs = chunks.cluster.nowMs;
  return { running, key, chunks: running.cluster.chunks };
}

describe('a cluster with another history (M-I26)', () => {
  it('takes no code by any route, but withdraws access and serves its links', async () => {
    const { running, key, chunks } = await rolledBack(async (other) => other.create('poster'));
    const { run, links } = running;
    await runFor(chunks);
    report(running);
    const failureOf = async (write: Promise<unknown>): Promise<string> =>
      run(write.then((result) => inspect(result, { depth: 4 }), String));
    for (const write of [
      async () => links.create({ code: 'poster', url }, timeout),
      async () => links.create({ url }, timeout),
      async () => links.create({ url, externalId: 'order' }, timeout),
      async () => links.createBatch([{ url }, { url }], timeout),
      async () => running.changes.change([{ type: 'createLink', link: { code: 'poster', url } }], timeout),
      async () => running.importExport.import([{ code: 'poster', url }], { ...timeout, defaultCreatorId: 'ann' }),
    ])
      expect(await failureOf(write())).toContain('another history');
    await run(running.apiKeys.revoke(key, timeout));
    await run(links.setBlocked('hot', true, timeout));
    await run(links.purge('purged', timeout));
    await running.cluster.write(kvPut('key', 'value'));
    expect(await running.link('cold')).toMatchObject({ url });

    await keep(chunks, { discardChanges: true });
    report(running);
    expect(await running.create('new')).toMatchObject({ code: 'new' });
  });

  it('lists what only the other history has, and discards nothing until that is accepted', async () => {
    const { chunks, key } = await rolledBack(async (other, id) => {
      await other.run(other.apiKeys.revoke(id, timeout));
      await other.run(other.links.purge('purged', timeout));
      await other.cluster.complete(splitAt(1, 'i'));
      await other.run(other.links.setBlocked('hot', true, timeout));
      for (let i = 0; i < 10; i++) await other.create(`poster${i}`);
    });
    await runFor(chunks);
    const before = namesIn(chunks.bucket);
    const message = await keep(chunks).then(JSON.stringify, String);
    for (const line of [`keys: ${key} (ci) is revoked\n`, 'blocks: hot\n', 'purges: purged\n', 'poster7; and 2 more\n'])
      expect(message).toContain(line);
    expect(message).toContain('codes: poster0; ');
    expect(namesIn(chunks.bucket)).toEqual(before);
    expect(await keep(chunks, { discardChanges: true })).toMatchObject({ state: 'kept' });
  });

  it('needs no consent once it has withdrawn the same access', async () => {
    const withdraw = async ({ run, apiKeys, links }: Started, key: string): Promise<void> => {
      await run(apiKeys.revoke(key, timeout));
      await run(links.setBlocked('cold', true, timeout));
    };
    const { running, key, chunks } = await rolledBack(withdraw);
    await runFor(chunks);
    await expect(keep(chunks)).rejects.toThrow('--yes');
    await withdraw(running, key);
    expect(await keep(chunks)).toMatchObject({ state: 'kept' });
  });

  it('lists a withdrawal even if it has since rewritten the same record more often', async () => {
    const { running, key, chunks } = await rolledBack(async ({ run, links, apiKeys, sessions }, id) => {
      await run(links.setBlocked('hot', true, timeout));
      await run(apiKeys.delete(id, timeout));
      await run(sessions.deleteAll('ann', timeout));
    });
    await runFor(chunks);
    for (let i = 0; i < 10; i++) await running.run(running.links.update('hot', { url: `${url}${i}` }, timeout));
    await running.run(running.apiKeys.update(key, { requestsPerMinute: 60 }, timeout));
    await expect(keep(chunks)).rejects.toThrow(/keys: .* is revoked\n.*sessions: .* of ann\n.*blocks: hot\n/);
  });

  it('needs no consent for its own later sessions, or for a block that it has lifted', async () => {
    const { running, chunks } = await rolledBack(async (other) => other.cluster.write(kvPut('key', 'value')));
    await runFor(chunks);
    await running.signIn('bob');
    await running.run(running.links.setBlocked('freed', false, timeout));
    expect(await keep(chunks)).toMatchObject({ state: 'kept' });
  });

  it('needs consent if the other history is unreadable', async () => {
    let own: readonly string[] = [];
    const { chunks } = await rolledBack(async (other) => {
      own = namesIn(other.cluster.chunks.bucket);
      await other.create('poster');
      await other.cluster.upload();
    });
    await runFor(chunks);
    for (const name of namesIn(chunks.bucket, '/chunks/')) if (!own.includes(name)) chunks.bucket.delete(name);
    await expect(keep(chunks)).rejects.toThrow(/cannot be compared.*--yes/s);
    expect(await keep(chunks, { discardChanges: true })).toMatchObject({ state: 'kept' });
  });

  it('accepts no link between its start and its first look at the object store', async () => {
    const { running } = await rolledBack(async (other) => other.create('poster'), {
      config: { awaitsHistoryCheck: true },
    });
    const { context } = running.cluster.node;
    const { shards } = context;
    const create = async () => running.run(shards.write(1, [createLink('poster')], callWithin(context.clock, 1000)));
    // The engine thread makes this report on behalf of the chunk thread, which starts later.
    running.cluster.node.engine.member.problems.report('chunk', problemIf('ObjectStoreUnchecked', 'starting'));
    await expect(create()).rejects.toThrow('is checking the object store');
    await running.run(awaitFirstCheck(context));
    report(running);
    await expect(create()).rejects.toThrow('keep-history');
  });
});

it.for([
  { store: 'the same', expected: 'codes: poster' },
  { store: 'another', expected: 'uses another object store' },
])('a superseded cluster is compared with a successor in $store object store', async ({ store, expected }) => {
  const old = await start();
  const { chunks } = old.cluster;
  await old.settle();
  const places = store === 'another' ? { toUrl: 'file:///other' } : {};
  const to = store === 'another' ? new MemoryBucket() : chunks.bucket;
  const successor = await restore(old, chunks.bucket, to, { takeOver: true, places });
  await successor.create('poster');
  await successor.settle();
  await expect(keep(chunks)).rejects.toThrow(expected);
  expect(await keep(chunks, { discardChanges: true })).toMatchObject({ successor: successor.report.clusterId });
});

it('a superseded cluster needs no consent for the sessions that the restore has ended or never had', async () => {
  const old = await start();
  const { chunks } = old.cluster;
  await old.signIn('ann');
  await old.settle();
  const successor = await restore(old, chunks.bucket, chunks.bucket, { takeOver: true });
  await successor.settle();
  await old.signIn('bob');
  expect(await keep(chunks)).toMatchObject({ successor: successor.report.clusterId });
});
