// SPDX-License-Identifier: Apache-2.0
// Destroys two of three machines and salvages the third. The failures are timed so that every acknowledged link can be
// recovered.
import { defined } from '@shortlink/common/assert.ts';
import type { BackupStore } from '../../src/engine/cold/object-store/documents.ts';
import { salvageNode } from '../../src/engine/recovery/salvage/salvage-node.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { Cluster } from './cluster.ts';
import type { Workload } from './workload.ts';

export interface SalvageRun {
  readonly cluster: Cluster;
  readonly store: BackupStore;
  readonly workload: Pick<Workload, 'createOne'>;
  /** Creates links and waits until the object store has them. */
  readonly backUpNewLinks: () => Promise<void>;
}

const second = 1_000_000;
const electionUs = 10 * second;
/**
 * The number of links that the isolated leader appends but cannot commit. The next leader appends fewer entries, so the
 * deposed leader has the longest log.
 */
const uncommittedLinks = 30;

/** Returns whether three nodes are running, each with a replica of every shard. */
export function canBeSalvaged(cluster: Cluster): boolean {
  const map = cluster.newestMap();
  if (map?.nodes.length !== 3 || cluster.live.length !== 3) return false;
  const areMembers = cluster.live.every(({ lastNodeId }) => map.nodes.some(({ id }) => id === lastNodeId));
  return areMembers && map.shards.every(({ replicas }) => replicas.length === 3);
}

/**
 * Destroys two of the three machines and salvages the data of the survivor.
 * @throws if the salvage fails
 */
export async function loseMajorityAndSalvage(run: SalvageRun): Promise<void> {
  const { cluster, store } = run;
  const { world } = cluster;
  const random = world.random('salvage');
  const survivor = await (random.chance(0.5) ? leaveFollower(run, random) : leaveDeposedLeader(run, random));
  world.note('phase', `only ${survivor.name} survives`);
  if (random.chance(0.5)) {
    survivor.crash();
    survivor.start();
  }
  await world.sleep(electionUs);
  const { engine, store: reader } = defined(survivor.process, 'process of the survivor');
  const ids = defined(engine.volume.map, 'cluster map').nodes.map(({ id }) => id);
  const tools = { yieldThread: async () => {}, checkDestination: async () => {}, onRows: () => {} };
  await salvageNode(
    { ...store, ...tools, engine, reader, random },
    { lostNodeIds: ids.filter((id) => id !== engine.nodeId), survivorNodeIds: [engine.nodeId], dryRun: false },
  );
}

/**
 * Leaves a follower as the only survivor. The follower has acknowledged the last link's log entry, but never learns
 * that the entry was committed.
 */
async function leaveFollower({ cluster, workload }: SalvageRun, random: SimRandom): Promise<SimNode> {
  random.pick(cluster.live).crash();
  await cluster.world.sleep(electionUs);
  const leader = leaderOf(cluster, random);
  await workload.createOne(leader, random);
  leader.crash();
  return defined(cluster.live[0], 'survivor');
}

/**
 * Leaves a deposed leader as the only survivor. Its log is the longest, but the object store contains links that were
 * committed in a later term.
 */
async function leaveDeposedLeader(run: SalvageRun, random: SimRandom): Promise<SimNode> {
  const { cluster } = run;
  const { network, world } = cluster;
  const survivor = leaderOf(cluster, random);
  const others = cluster.live.filter((node) => node !== survivor);
  for (const { address } of others) {
    network.block(survivor.address, address);
    network.block(address, survivor.address);
  }
  const gateway = defined(cluster.gatewayOf(survivor), 'gateway of the survivor');
  for (let i = 0; i < uncommittedLinks; i++) {
    gateway.create({ url: `https://example.com/uncommitted/${i}` }, `uncommitted-${i}`).catch(() => undefined);
    await world.sleep(second / 100);
  }
  await world.sleep(electionUs);
  survivor.crash();
  await run.backUpNewLinks();
  for (const node of others) node.crash();
  network.heal();
  survivor.start();
  return survivor;
}

function leaderOf(cluster: Cluster, random: SimRandom): SimNode {
  const { live } = cluster;
  const shard = defined(cluster.newestMap()?.shards[0], 'shard').id;
  return live.find(({ process }) => process?.engine.replicas.leads(shard) === true) ?? random.pick(live);
}
