// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { afterPurge } from '../../../core/statemachine/rows/event-row.ts';
import { createLink, dedup } from '../../../core/statemachine/testing/commands.ts';
import { timeout } from '../../resharding/testing/resharding-cluster.ts';
import { restore, start, url } from './testing/restored-cluster.ts';
import type { Started } from './testing/restored-cluster.ts';

async function creations({ run, events }: Started, code?: string) {
  return (await run(events.list({ types: ['link.created'], code, limit: 100 }, timeout))).events;
}

it('the credentials of creates show whether the old cluster had authentication', async () => {
  const old = await start();
  const hadAuthentication = async (credential: string): Promise<boolean> => {
    const actors = [{ name: 'ann', from: 0, credential, isRestricted: false }];
    await old.run(old.cluster.shards.write(1, [{ ...createLink(credential.slice(0, 3)), actors }], timeout));
    await old.settle();
    const { report } = await restore(old, old.cluster.chunks.bucket, new MemoryBucket(), { copy: true });
    return report.hadAuthentication;
  };
  expect([await hadAuthentication('anonymous'), await hadAuthentication('token:ci')]).toEqual([false, true]);
});

it.each(['hot', 'cold'])(
  'a restore that rewrites %s links keeps the events of their creation, without the fields of purged links',
  async (tier) => {
    const old = await start();
    const codes = ['blocked', 'edited', 'edited-purged', 'kept', 'purged'];
    for (const code of codes) await old.run(old.links.create({ code, url, externalId: code }, timeout));
    const before = await creations(old);
    expect(before).toMatchObject(codes.map((code) => ({ subject: code, url, externalId: code })));
    await old.settle();
    // Without an upload, the origins are in an incremental checkpoint.
    for (const code of ['edited', 'edited-purged'])
      await old.run(old.links.update(code, { url: `${url}edited` }, timeout));
    if (tier === 'cold') await old.cluster.upload();
    const atMs = await old.settle();
    await old.settle();
    await old.cluster.write({ type: 'blockLink', dedup: dedup(), code: 'blocked', blocked: true });
    for (const code of ['purged', 'edited-purged']) await old.run(old.links.purge(code, timeout));
    const expected = before.map((event) => (event.subject.endsWith('purged') ? afterPurge(event) : event));
    expect(await creations(old)).toEqual(expected);
    await old.settle();

    const { bucket } = old.cluster.chunks;
    const restored = await restore(old, bucket, new MemoryBucket(), { copy: true, atMs });
    expect(await restored.link('blocked')).toMatchObject({ block: expect.anything() });
    expect(await creations(restored)).toEqual(expected);
    for (const [i, code] of codes.entries()) expect(await creations(restored, code)).toEqual([expected[i]]);
    await restored.run(restored.links.delete('kept', timeout));
    expect(await creations(restored)).toEqual(expected);
  },
);
