// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { afterAll, expect, test } from 'vitest';
import { supersededName } from '../../node/src/core/backup/backup-names.ts';
import { useSite } from './testing/site.ts';
import { expectAccessible, expectText } from './testing/steps.ts';

const store = mkdtempSync(join(tmpdir(), 'shortlink-health-'));
afterAll(() => rmSync(store, { recursive: true, force: true }));
const set = [`objectStore.url=file://${store}`, 'chunks.checkpointEveryMs=2000', `streams.minFreeBytes=${2 ** 40}`];
const site = useSite({ authentication: false, nodes: 1, set });

test('the console shows held clicks and a superseded cluster, and no longer calls it healthy', async () => {
  await site.api.createLink({ body: { url: 'https://example.com/', code: 'held' } });
  const page = await site.open('/cluster');
  await expectText(page, 'Healthy.');

  await site.visit('held');
  await expectText(page, 'a node’s disk is nearly full');
  const { clusterId } = await site.api.getCluster();
  writeFileSync(join(store, supersededName(defined(clusterId ?? undefined, 'the cluster ID'))), 'a damaged marker');
  await expectText(page, 'Another cluster was restored from this cluster’s objects, so this one rejects writes.');
  expect(await page.getByText('Healthy.').count()).toBe(0);
  await expectAccessible(page);

  const link = await site.open('/links/held');
  await expectText(link, 'A restored cluster has replaced this one.');
  await expectText(link, 'Recent clicks are missing until the server can store them.');
  await expectAccessible(link);
});
