// SPDX-License-Identifier: Apache-2.0
// Restores the data of every release a century later, and a backup of the result after another century.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { connect } from '@shortlink/client';
import { expect, it, onTestFinished } from 'vitest';
import { visitWithRetry } from '../e2e/harness/links-api.ts';
import { metric } from '../e2e/harness/metric.ts';
import { shortlink } from '../e2e/harness/program.ts';
import type { TestCluster } from '../e2e/harness/test-cluster.ts';
import { eventually } from '../e2e/harness/wait.ts';
import { releasedBuild } from './testing/released-build.ts';
import { adminToken } from './tools/admin-token.ts';
import { backupEnv, backupName, backupSource, restore } from './tools/backup.ts';
import { raiseLevel } from './tools/levels.ts';
import { openVolumes } from './tools/open-volumes.ts';
import { unpackVolumes } from './tools/recorded-volumes.ts';
import { releasedVersions } from './tools/releases.ts';

const options = { timeout: 10 * 60_000 };
const centuryMs = 36_525 * 86_400_000;
const foldLag = 'shortlink_node_click_fold_lag_seconds';

function apiOf(cluster: TestCluster) {
  return connect({ nodes: [cluster.node(0).api], token: adminToken, timeoutMs: 60_000 }).api;
}

/** Restores with `program`, and starts the result with the current release. */
async function restoreAt(clockMs: number, source: readonly string[], program = shortlink): Promise<TestCluster> {
  const restored = await restore(source, clockMs, program);
  const env = { ...backupEnv(restored.data), SHORTLINK_CLICKS_FOLD_MS: '1000' };
  return openVolumes({ ...restored, env }, clockMs);
}

/** Adds a click to the link, waits until no segment remains, and returns the link's clicks. */
async function clickAndFold(cluster: TestCluster, code: string, clockMs: number): Promise<number> {
  const api = apiOf(cluster);
  await api.importClicks({ body: { code, visits: [{ at: new Date(clockMs).toISOString() }] } });
  // The lag is measured every second, so a single reading could predate the click.
  let lastLagMs = performance.now();
  await eventually('the click to be folded', async () => {
    if ((await metric(cluster.node(0), foldLag)) !== 0) lastLagMs = performance.now();
    return performance.now() - lastLagMs > 4000;
  });
  expect(cluster.node(0).log).not.toContain('InvariantError');
  return (await api.getClicks({ code })).total;
}

async function expectRepeatedRestores(source: readonly string[], recordedMs: number, program?: string): Promise<void> {
  await using first = await restoreAt(recordedMs + centuryMs, source, program);
  await raiseLevel(first.nodes);
  const api = apiOf(first);
  await eventually('recorded links', async () => (await api.searchLinks({})).links.length > 0);
  const { code } = await api.createLink({ body: { url: 'https://example.com/' } });
  expect(await clickAndFold(first, code, recordedMs + centuryMs)).toBe(1);
  await api.createBackup({ body: { name: backupName } });
  await eventually('the backup', async () =>
    (await api.listBackups({})).backups.some(({ name }) => name === backupName),
  );
  await first.kill();

  await using second = await restoreAt(recordedMs + 2 * centuryMs, backupSource(first.data));
  expect(await clickAndFold(second, code, recordedMs + 2 * centuryMs)).toBe(2);
  expect((await visitWithRetry(second.node(0), code)).status).toBe(302);
}

it.each(releasedVersions)(
  'the data of release %s can be restored after centuries, and folds clicks',
  options,
  async (version) => {
    const { data, clockMs, restored } = unpackVolumes(version);
    onTestFinished(() => rmSync(data, { recursive: true }));
    const objectStore = ['--from', pathToFileURL(join(data, 'objects')).href];
    await expectRepeatedRestores(restored === undefined ? objectStore : backupSource(data), clockMs);
  },
);

it(
  'a cluster that release 0.7 restored after a century folds clicks once it is upgraded',
  options,
  async ({ skip }) => {
    const { program } = await releasedBuild('0.7.0', skip);
    const { data, clockMs } = unpackVolumes('0.7.0');
    onTestFinished(() => rmSync(data, { recursive: true }));
    await expectRepeatedRestores(backupSource(data), clockMs, program);
  },
);
