// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { checkpointPrefix, sequenceOfName } from '../../src/core/backup/backup-names.ts';
import { shardOf } from '../../src/core/cluster/cluster-map.ts';
import { restoreCluster } from '../../src/engine/recovery/restore/restore-cluster.ts';
import { FakeDisk, FakePlatter } from '../disk/disk.ts';
import { simulatedObjects } from '../process/process-objects.ts';
import { simCodec } from '../process/sim-codec.ts';
import { SimClock, SimTimers } from '../world/sim-clock.ts';
import { makeBackups } from './backups.ts';
import { Cluster } from './cluster.ts';
import type { ClusterOptions } from './cluster.ts';
import { rollBackVolumes } from './rollback.ts';
import { canBeSalvaged, loseMajorityAndSalvage } from './salvage.ts';
import type { Workload } from './workload.ts';

/**
 * Creates the final links of a run. These links survive the loss of all machines only if they reach the object store.
 */
type LastWriter = Pick<Workload, 'generated' | 'createOne'>;

const second = 1_000_000;
const listMax = 100_000;
/** Long enough for empty nodes to form a cluster if the formation guard failed. */
const formationUs = 20 * second;

/** Number of links that are created in each round before the machines are lost. */
const lastLinks = 6;
const lastRounds = 2;

/**
 * Destroys all machines at once, and restores the cluster from the object store onto new disks. Before the restore, the
 * function starts empty machines with the same names and checks that they do not form a new cluster. `beforeLoss`
 * writes data that might not reach the object store in time.
 * @returns the new cluster, whose nodes have started.
 */
export async function loseAndRebuild(
  cluster: Cluster,
  options: ClusterOptions,
  workload: LastWriter,
  beforeLoss: () => Promise<void>,
): Promise<Cluster | undefined> {
  const { world, founders, nodes, bucket } = cluster;
  const random = world.random('rebuild');
  const { violations, profile } = options;
  const { checkpointEveryMs } = defined(profile.chunks, 'the chunk settings').settings;
  if (profile.isRolledBack) await rollBackVolumes(cluster, options, workload);
  // Use several rounds, because a checkpoint references parts of earlier checkpoints.
  for (let round = 0; round < lastRounds; round++) await backUpNewLinks(cluster, workload, checkpointEveryMs);
  let backup: string | undefined;
  try {
    if (cluster.backups !== undefined)
      backup = await makeBackups(cluster, async () => backUpNewLinks(cluster, workload, checkpointEveryMs));
  } catch (error) {
    violations.add('rebuild', String(error));
    return undefined;
  }
  await beforeLoss();
  const clock = new SimClock(world, 0);
  const user = { clock, timers: new SimTimers(world, undefined), random };
  const objects = simulatedObjects(world, { bucket, faults: cluster.chunkFaults, objectStore: (way) => way }, user);
  const store = { objects, codec: simCodec };
  const platters = founders.map(() => new FakePlatter());
  const disks: FakeDisk[] = [];
  try {
    if (backup === undefined && profile.isSalvaged && canBeSalvaged(cluster)) {
      const backUp = async (): Promise<void> => backUpNewLinks(cluster, workload, checkpointEveryMs);
      await loseMajorityAndSalvage({ cluster, store, workload, backUpNewLinks: backUp });
    }
    world.note('phase', 'all machines are lost');
    for (const node of nodes) node.crash();
    await checkFormationGuard(cluster, options);
    const source = backup === undefined ? undefined : cluster.backups;
    const from = source === undefined ? store : { objects: simulatedObjects(world, source, user), codec: simCodec };
    const sleep = async (ms: number): Promise<void> => world.sleep(ms * 1000);
    const { clusterId } = await restoreCluster(
      { from, to: store, clock, random, sleep, yieldThread: async () => {}, onProgress: () => {} },
      {
        cluster: undefined,
        backup,
        adopt: random.chance(0.5) && backup === undefined,
        again: false,
        resumes: false,
        skipDamaged: false,
        // The checkers compare with an earlier state of the clients' writes. The lives test what stays withdrawn.
        exact: true,
        policy: {},
        nodes: founders.map(({ description }) => description),
        openVolumes: async () => {
          disks.push(...platters.map((platter) => new FakeDisk(platter)));
          return disks;
        },
      },
    );
    for (const disk of disks) await disk.close();
    const rebuilt = new Cluster({ ...options, successor: { of: cluster, clusterId, platters } });
    for (const node of rebuilt.founders) node.start();
    return rebuilt;
  } catch (error) {
    violations.add('rebuild', String(error));
    return undefined;
  }
}

/**
 * Creates new links and waits until the object store has a checkpoint that contains them. The links are still in the
 * hot tier at that point.
 */
async function backUpNewLinks(cluster: Cluster, workload: LastWriter, checkpointEveryMs: number): Promise<void> {
  const { world, bucket, live } = cluster;
  const random = world.random(`last links ${workload.generated.size}`);
  const before = workload.generated.size;
  for (let i = 0; i < lastLinks; i++) await workload.createOne(random.pick(live), random);
  const map = defined(cluster.newestMap(), 'cluster map');
  const clusterId = defined(live[0]?.process?.engine.volume.clusterId, 'the cluster ID');
  const codes = [...workload.generated.keys()].slice(before);
  const shards = new Set(codes.map((code) => defined(shardOf(map, utf8(code)), 'shard of a code').id));
  const due = [...shards].map((shard) => ({
    prefix: checkpointPrefix(clusterId, shard),
    index: Math.max(...cluster.replicasOf(shard).map(({ machine }) => machine.appliedIndex)),
  }));
  const isDone = (): boolean =>
    due.every(({ prefix, index }) => {
      const newest = bucket.list({ prefix, limit: listMax }).objects.at(-1)?.name;
      return newest !== undefined && (sequenceOfName(newest) ?? 0) >= index;
    });
  // Wait for two checkpoint intervals, because a checkpoint that is already in progress may lack the links.
  const untilUs = world.nowUs + 2 * checkpointEveryMs * 1_000 + 10 * second;
  while (world.nowUs < untilUs && !isDone()) await world.sleep(second / 4);
  // Allow time for the cluster to delete the objects that the new checkpoint has replaced.
  await world.sleep(second);
}

/**
 * Starts empty machines, and checks that they do not form a new cluster while the object store contains the data of the
 * lost cluster.
 */
async function checkFormationGuard(lost: Cluster, options: ClusterOptions): Promise<void> {
  const platters = lost.founders.map(() => new FakePlatter());
  const clusterId = undefined;
  const { world, founders } = new Cluster({ ...options, successor: { of: lost, clusterId, platters } });
  for (const node of founders) node.start();
  await world.sleep(formationUs);
  for (const { name, process } of founders) {
    if (process?.engine.volume.clusterId === undefined) continue;
    options.violations.add(
      'formation guard',
      `${name} belongs to a new cluster, although the object store contains the data of another cluster`,
    );
  }
  for (const node of founders) node.crash();
}
