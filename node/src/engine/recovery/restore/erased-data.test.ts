// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { generationRange, keySuffix, namespaces } from '../../../core/statemachine/rows/keys.ts';
import { ClickRecorder } from '../../../services/analytics/clicks/record/click-recorder.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { linearizable, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { readReplicaRecord } from '../../storage/directory.ts';
import { ShardSnapshot } from '../backup/shard-snapshot.ts';
import { restore, start, url } from './testing/restored-cluster.ts';
import type { Started } from './testing/restored-cluster.ts';

const eventsKeepMs = 90 * 86_400_000;
const indexes = ['linkByCreator', 'linkByExpiry', 'trash', 'eventByTime'] as const;

async function click(cluster: Started, code: string): Promise<void> {
  const { dependencies, node } = cluster.cluster;
  const tools = { ...dependencies, timers: node.context.timers, metrics: noMetrics, keepDays: 0, eventsKeepMs };
  const recorder = new ClickRecorder({ ...tools, flushMs: 10, maxFlushMs: 0, maxBytes: 2 ** 20 });
  const link = await cluster.run(cluster.links.get(code, linearizable));
  recorder.add(link, { kind: 'person', hasReferrer: false }, dependencies.clock.nowMs());
  expect(await cluster.run(recorder.close(20_000))).toBe(0);
}

async function clicked({ run, events }: Started): Promise<readonly string[]> {
  return (await run(events.list({ types: ['link.clicked'], limit: 100 }, timeout))).events.map(
    ({ subject }) => subject,
  );
}

/** Returns the keys of the index rows in the hot tier. */
function hotIndexKeys({ cluster }: Started): readonly (readonly string[])[] {
  const { reader } = cluster.node.context;
  const scope = { shard: 1, slot: defined(readReplicaRecord(reader, 1), 'a replica').slot };
  const snapshot = defined(ShardSnapshot.open(reader, scope), 'a snapshot');
  const { id } = defined(snapshot.state.generations[0], 'the active generation');
  const keys = indexes.map((name) =>
    [...snapshot.pages(generationRange(namespaces[name], scope, id))].flat().map(({ key }) => toHex(keySuffix(key))),
  );
  snapshot.close();
  return keys;
}

it('a restore hides the index rows of what was erased after an upload, such as the click events of a purged link', async () => {
  const old = await start();
  const fields = { url, reportClicks: true, expiresAtMs: old.cluster.chunks.cluster.nowMs + eventsKeepMs };
  for (const code of ['purged', 'trashed', 'kept']) {
    await old.run(old.links.create({ ...fields, code, externalId: code }, timeout));
    await click(old, code);
  }
  await old.run(old.links.delete('trashed', timeout));
  await old.cluster.upload();
  for (const code of ['purged', 'trashed']) await old.run(old.links.purge(code, timeout));
  expect(await clicked(old)).toEqual(['kept']);
  await old.settle();
  const tombstones = hotIndexKeys(old);
  expect(tombstones).not.toContainEqual([]);

  const { bucket } = old.cluster.chunks;
  const restored = await restore(old, bucket, bucket, {});
  expect(await clicked(restored)).toEqual(['kept']);
  expect(hotIndexKeys(restored)).toEqual(tombstones);
});
