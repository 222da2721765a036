// SPDX-License-Identifier: Apache-2.0
// Returns all volumes to an earlier state, as restoring snapshots does. The discarded history runs on copies of the
// disks, and the original disks then resume, so that the checkers observe a single history.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { heldObjects } from '../../src/core/lifecycle/plan-holdings.ts';
import { callWithin } from '../../src/ports/deadline.ts';
import { Violations } from '../checkers/violations.ts';
import type { SimNode } from '../process/sim-node.ts';
import { isServing } from './cluster-state.ts';
import { Cluster } from './cluster.ts';
import type { ClusterOptions } from './cluster.ts';
import type { Workload } from './workload.ts';

const second = 1_000_000;
const startUs = 120 * second;
/** Requests of a crashed process can still reach the object store during this time. */
const lateRequestsUs = 30 * second;
const discardedLinks = 4;
/** Enough for the log to overtake that of the discarded history in many runs. */
const keptLinks = 40;
const attemptsMax = 20;
const timeoutMs = 30_000;

/** Rolls the volumes back, checks that the cluster leaves the other history untouched, and then keeps its own. */
export async function rollBackVolumes(
  cluster: Cluster,
  options: ClusterOptions,
  workload: Pick<Workload, 'createOne'>,
): Promise<void> {
  const { world, bucket } = cluster;
  const members = defined(cluster.newestMap(), 'the cluster map').nodes;
  const live = cluster.live.filter(({ lastNodeId }) => members.some(({ id }) => id === lastNodeId));
  const { violations, profile } = options;
  const random = world.random('rollback');
  const intervalUs = defined(profile.chunks, 'the chunk settings').settings.checkpointEveryMs * 1000;
  for (const node of cluster.live) node.crash();
  refreshCopies(cluster);
  await runDiscardedHistory(cluster, options, live, 2 * intervalUs + random.between(5, 30) * second);
  world.note('phase', 'all volumes return to an earlier state');
  cluster.isRolledBack = true;
  const names = (): string[] => bucket.list({ prefix: '', limit: 100_000 }).objects.map(({ name }) => name);
  const before = new Set(names());
  await start(cluster, live);
  for (let i = 0; i < keptLinks; i++) await workload.createOne(random.pick(live), random);
  await world.sleep(2 * intervalUs);
  const after = new Set(names());
  for (const name of before)
    if (!after.has(name)) violations.add('one history', `${name} was deleted from the other history`);
  for (const name of after)
    if (!before.has(name) && name.endsWith('.json') && !name.includes('/history/fork/'))
      violations.add('one history', `${name} was added to the other history`);
  const problem = await keep(random.pick(live));
  if (problem !== undefined) violations.add('one history', `the running history cannot be kept: ${problem}`);
  await world.sleep(2 * intervalUs + 10 * second);
}

/** Undoes earlier faults of the chunk copies, which are all that remains of a chunk that the other history deletes. */
function refreshCopies({ chunks, bucket, nodes }: Cluster): void {
  for (const { object, holders } of [...chunks.liveRecords().values()].flatMap(heldObjects)) {
    const bytes = bucket.get(object.name);
    for (const { lastNodeId, copies } of nodes)
      if (bytes !== undefined && holders.some((id) => id === lastNodeId)) copies.files.set(object.name, bytes.slice());
  }
}

async function runDiscardedHistory(
  cluster: Cluster,
  options: ClusterOptions,
  live: readonly SimNode[],
  durationUs: number,
): Promise<void> {
  const { world, bucket } = cluster;
  const { onDelete } = bucket;
  // New checkers would misjudge disks whose past they have not observed.
  const violations = new Violations(() => {});
  const other = new Cluster({ ...options, violations, successor: { of: cluster, clusterId: undefined, platters: [] } });
  const twins = live.map((node) => {
    const twin = defined(other.nodes[cluster.nodes.indexOf(node)], 'the copy of a node');
    twin.restoreSnapshotOf(node);
    return twin;
  });
  await start(other, twins);
  const gateway = defined(other.gatewayOf(defined(other.live[0], 'a node')), 'a gateway');
  for (let i = 0; i < discardedLinks; i++)
    await gateway.create({ url: `https://example.com/discarded/${i}` }, `discarded-${i}`).catch(() => undefined);
  await world.sleep(durationUs);
  for (const twin of twins) twin.crash();
  await world.sleep(lateRequestsUs);
  bucket.onDelete = onDelete;
}

async function start(cluster: Cluster, nodes: readonly SimNode[]): Promise<void> {
  const { world } = cluster;
  cluster.network.isHealed = true;
  for (const node of nodes) node.start();
  for (const endUs = world.nowUs + startUs; !isServing(cluster) && world.nowUs < endUs;) await world.sleep(second / 4);
}

/** Returns the last problem if every attempt fails. */
async function keep({ process }: SimNode): Promise<string | undefined> {
  const { clock } = defined(process, 'the process of a live node');
  const backups = defined(process?.backups, 'the backup service of a node');
  let problem = 'the command did not finish';
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    try {
      const { state } = await backups.keepHistory(
        { skipDamaged: false, discardChanges: true },
        callWithin(clock, timeoutMs),
      );
      if (state === 'unchanged' && attempt === 0) return 'the cluster has not noticed the rollback';
      if (state !== 'running') return undefined;
    } catch (error) {
      if (!(error instanceof ServiceError)) throw error;
      problem = error.message;
    }
  }
  return problem;
}
