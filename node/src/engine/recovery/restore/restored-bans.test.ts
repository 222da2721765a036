// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { timeout } from '../../resharding/testing/resharding-cluster.ts';
import { restore, start } from './testing/restored-cluster.ts';

it('a restored ban stops its links if it did so in the backup or in a newer state (M-I23)', async () => {
  const old = await start();
  const ban = async (flags: Readonly<Record<string, boolean>>): Promise<void> => {
    for (const [value, stopsLinks] of Object.entries(flags))
      await old.run(old.bans.add({ kind: 'owner', value, stopsLinks }, timeout));
  };
  await ban({ kept: false, tightened: false, loosened: true });
  await old.backUp('first');
  await ban({ tightened: true, loosened: false, later: true });
  await old.settle();
  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  expect(restored.cluster.map?.bans).toEqual([
    { kind: 'owner', value: 'kept' },
    ...['loosened', 'tightened', 'later'].map((value) => ({ kind: 'owner', value, stopsLinks: true })),
  ]);
  expect(restored.report.withdrawn?.lists.bans?.items).toEqual(['owner tightened', 'owner later']);
});

it('a link that the restored state has kept despite a ban is not blocked', async () => {
  const old = await start();
  const codes = ['deleted', 'disabled'];
  for (const code of codes) await old.create(code, { url: 'https://kept.test/' });
  await old.run(old.bans.add({ kind: 'host', value: 'kept.test' }, timeout));
  await old.backUp('first');
  await old.run(old.links.delete('deleted', timeout));
  await old.run(old.links.update('disabled', { disabled: true }, timeout));
  await old.settle();
  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  for (const code of codes) expect(await restored.link(code)).toMatchObject({ disabled: false });
});
