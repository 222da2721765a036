// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { timeout } from '../../resharding/testing/resharding-cluster.ts';
import { restore, start, url } from './testing/restored-cluster.ts';

it('only a later link that no person had deleted can be recovered for its ShortLink resource', async () => {
  const old = await start();
  await old.backUp('first');
  const { creatorId } = await old.run(old.links.create({ url, code: 'live' }, timeout));
  await old.create('deleted');
  await old.run(old.links.delete('deleted', { ...timeout, actor: { name: 'ann' } }));
  await old.settle();
  const { links, run } = await restore(old, old.backups, old.cluster.chunks.bucket, {
    backup: 'first',
    takeOver: true,
  });
  const options = { ...timeout, ifCreator: creatorId };
  expect(await run(links.recover('live', options))).toMatchObject({ url });
  await expect(run(links.recover('deleted', options))).rejects.toMatchObject({ kind: 'notFound' });
  expect(await run(links.restore('deleted', options))).toMatchObject({ url });
});
