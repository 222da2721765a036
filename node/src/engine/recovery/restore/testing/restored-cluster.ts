// SPDX-License-Identifier: Apache-2.0
// Starts clusters with their services, and restores them in memory.
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { MemoryBucket } from '../../../../../sim/object-store/memory-bucket.ts';
import type { Report } from '../../../../core/access/stored-report.ts';
import type { Webhook } from '../../../../core/access/stored-webhook.ts';
import { servicesOver } from '../../../../servers/testing/api-fixture.ts';
import { takeVisit } from '../../../../services/links/visit/visit-limits.ts';
import { newRecordStore } from '../../../../services/records/records.ts';
import { asServiceError } from '../../../../services/shared/result-errors.ts';
import type { ChunkClusterOptions } from '../../../cold/testing/chunk-cluster.ts';
import { linearizable, ReshardingCluster, timeout } from '../../../resharding/testing/resharding-cluster.ts';
import { during } from '../../../testing/large-messages.ts';
import { awaitFinalCheckpoints } from '../../backup/final-checkpoints.ts';
import { namesIn } from '../../backup/testing/keys.ts';
import type { RestoreOptions } from '../restore-cluster.ts';
import type { RestoreContext } from '../restore-context.ts';
import { restoreContext, restoreInMemory } from '../testing/restore-in-memory.ts';

export const url = 'https://example.com/';
export const backupPolicy = { intervalMs: 0, verifyIntervalMs: 0, keepMs: dayMs };

/** A cluster with its services, whose calls run while the cluster does. */
export async function start(options: Partial<ChunkClusterOptions> = {}) {
  const backups = options.backups?.bucket ?? new MemoryBucket();
  const cluster = await ReshardingCluster.start({
    config: { maxHotBytes: 2 ** 30, eventsKeepMs: 90 * dayMs, historyMs: 30 * dayMs },
    sealAfterBytes: 2 ** 30,
    work: { window: { lengthMs: dayMs, graceMs: 0, sweepEveryMs: dayMs } },
    backups: { bucket: backups, policy: backupPolicy },
    ...options,
  });
  return servicesOf(cluster, backups);
}

/** Binds the services to the first node. Call it again after that node has restarted. */
export function servicesOf(cluster: ReshardingCluster, backups = new MemoryBucket()) {
  const { chunks } = cluster;
  const services = servicesOver(cluster.dependencies, undefined, 90 * dayMs);
  const run = async <T>(work: Promise<T>): Promise<T> => chunks.atRest(work);
  const settle = async (durationMs = 2500): Promise<number> => {
    const untilMs = chunks.cluster.nowMs + durationMs;
    chunks.cluster.nowMs = untilMs - 2500;
    await chunks.until('a checkpoint', () => chunks.cluster.nowMs > untilMs);
    return chunks.cluster.nowMs;
  };
  const records = (kind: 'sharedReport' | 'webhook' | 'seriesHead' | 'clickRow' | 'linkPurge' | 'externalId') =>
    newRecordStore(cluster.dependencies, { kind, encode: utf8, decode: (bytes) => Buffer.from(bytes).toString() });
  return {
    ...services,
    cluster,
    backups,
    run,
    settle,
    records,
    /** Does what the first nodes do in a clean stop. */
    stop: async (nodes = chunks.nodes.length): Promise<void> => {
      for (const { context } of chunks.nodes.slice(0, nodes)) {
        const failure = await during(chunks, awaitFinalCheckpoints(context, 5000));
        if (failure !== undefined) throw new Error(failure);
      }
    },
    create: async (code: string, fields: { readonly url?: string; readonly maxVisits?: number } = {}) =>
      run(services.links.create({ code, url, ...fields }, timeout)),
    link: async (code: string) => run(services.links.get(code, linearizable).catch(asServiceError)),
    visit: async (code: string) =>
      run(takeVisit(cluster.dependencies, await run(services.links.get(code, linearizable)), timeout)),
    newKey: async (name: string) =>
      (await run(services.apiKeys.create({ name, role: 'admin', creatorId: name }, timeout))).key.id,
    key: async (id: string) => run(services.apiKeys.find(id, linearizable)),
    signIn: async (id: string) => run(services.sessions.create({ id, token: '', role: 'admin' }, timeout)),
    sessionCount: async (id: string) => (await run(services.sessions.list([id], timeout))).length,
    backUp: async (backup: string): Promise<void> => {
      await during(chunks, cluster.node.backups.submit({ kind: 'create', backup }, timeout));
      await chunks.until('the backup', () => namesIn(backups, `backups/${backup}`).length > 0);
    },
  };
}

export type Started = Awaited<ReturnType<typeof start>>;

/** Returns a stored report with these fields. */
export function storedReport(fields: Partial<Report> = {}): Report {
  return { hash: '', issuerId: '', createdBy: '', createdAtMs: 0, ...fields };
}

/** Returns a stored webhook with these fields. */
export function storedWebhook(id: string, fields: Partial<Webhook> = {}): Webhook {
  const events = { url: 'https://a.test/', types: ['link.created', 'link.deleted'], key: 'old' } as const;
  return { id, ...events, createdAtMs: 0, createdBy: '', rebuilds: 0, version: 0, ...fields };
}

export function copyOf(bucket: MemoryBucket): MemoryBucket {
  const copy = new MemoryBucket();
  for (const name of namesIn(bucket))
    copy.put(name, defined(bucket.get(name), name), bucket.head(name)?.modifiedMs ?? 0);
  return copy;
}

export function contextOf({ cluster }: Started, from: MemoryBucket, to: MemoryBucket, seed = 1) {
  const target = restoreContext(to, cluster.chunks.cluster.nowMs, seed);
  return from === to ? target : { ...target, from: restoreContext(from, 0).from };
}

let seed = 100;

/** Restores into the object store `to`, and starts the result. */
export async function restore(
  old: Started,
  from: MemoryBucket,
  to: MemoryBucket,
  options: Partial<RestoreOptions> & { readonly places?: Partial<RestoreContext> },
  settings: Partial<ChunkClusterOptions> = {},
) {
  const context = { ...contextOf(old, from, to, ++seed), ...options.places };
  const { report, platters } = await restoreInMemory(context, 1, { historyMs: 30 * dayMs, ...options });
  const restored = await start({ bucket: to, platters, seed, ...settings });
  restored.cluster.chunks.cluster.nowMs = old.cluster.chunks.cluster.nowMs;
  return { ...restored, report };
}
