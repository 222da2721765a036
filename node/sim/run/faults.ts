// SPDX-License-Identifier: Apache-2.0
import type { SimNode } from '../process/sim-node.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { chunkFaultNames } from './chunk-faults.ts';
import type { ChunkFaultName } from './chunk-faults.ts';
import type { Cluster } from './cluster.ts';
import { Membership } from './membership.ts';
import { allowsClocks } from './profile.ts';
import type { FaultName, Profile } from './profile.ts';
import { leaderAndReaders, moveShard, tryRequest } from './regions.ts';

const second = 1_000_000;
const disablesNodes: ReadonlySet<FaultName> = new Set([
  'crash',
  'crash in a turn',
  'graceful restart',
  'quick restarts',
  'long stop',
  'disk failure',
  'disk full',
  'pause',
  'isolate',
  'disconnect',
  'cut one way',
  'split',
  'bridge',
  'cut regions',
  'leader keeps only readers',
  'wipe',
]);

/** Addresses of a sender and a receiver. */
type Direction = readonly [string, string];

const namesOfChunkFaults: ReadonlySet<FaultName> = new Set(chunkFaultNames);

function isChunkFault(name: FaultName): name is ChunkFaultName {
  return namesOfChunkFaults.has(name);
}

/**
 * Injects faults such as crashes, partitions and wrong clocks, and repairs them after a while. Several faults are often
 * active at the same time.
 */
export class Faults {
  readonly counts = new Map<FaultName, number>();
  readonly membership: Membership;
  readonly #cluster: Cluster;
  readonly #profile: Profile;
  readonly #random: SimRandom;
  /** The pending repairs of active faults. */
  readonly #repairs = new Set<() => void>();
  #partitions = 0;
  #isStopped = false;

  constructor(cluster: Cluster, profile: Profile) {
    this.#cluster = cluster;
    this.#profile = profile;
    this.#random = cluster.world.random('faults');
    this.membership = new Membership(cluster);
  }

  async run(): Promise<void> {
    const { faults, chunkFaults } = this.#profile;
    await Promise.all([this.#run(faults, this.#random), this.#run(chunkFaults, this.#random.split('chunks'))]);
  }

  async #run(names: readonly FaultName[], random: SimRandom): Promise<void> {
    while (!this.#isStopped && names.length > 0) {
      await this.#cluster.world.sleep(random.int(2 * this.#profile.faultEveryUs));
      if (this.#isStopped) return;
      this.#try(random.pick(names));
    }
  }

  /** Immediately injects one of the profile's faults. */
  injectNow(): void {
    const { faults } = this.#profile;
    if (!this.#isStopped && faults.length > 0) this.#try(this.#random.pick(faults));
  }

  #try(name: FaultName): void {
    if (!this.#inject(name)) return;
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    this.#cluster.world.note('fault', name);
  }

  /** Repairs all faults and stops injecting new ones. */
  stop(): void {
    this.#isStopped = true;
    for (const repair of [...this.#repairs]) repair();
    this.#cluster.network.heal();
    this.#cluster.chunkFaults.stop();
    for (const node of this.#cluster.nodes) {
      node.clock.offsetMs = 0;
      node.process?.disarm();
      if (node.lastNodeId !== undefined && !this.membership.isRemoved(node)) node.start();
    }
  }

  /**
   * Injects a fault.
   * @returns false if the fault cannot be injected now.
   */
  #inject(name: FaultName): boolean {
    const random = this.#random;
    const live = this.#cluster.live;
    if (live.length === 0 || (disablesNodes.has(name) && this.#isStrained() && !random.chance(0.15))) return false;
    const node = this.#pickVictim(live);
    switch (name) {
      case 'crash':
        return random.chance(0.5) ? this.#crashInTurn(node) : this.#crash(node, random.between(0, 8 * second));
      case 'crash in a turn':
        return this.#crashInTurn(random.pick(live));
      case 'crash all':
        if (!random.chance(0.3)) return false;
        for (const each of live) this.#crash(each, random.between(0, 4 * second));
        return true;
      case 'graceful restart':
        void this.#restartGracefully(node);
        return true;
      case 'quick restarts':
        void this.#restartQuickly(random.pick(live));
        return true;
      case 'long stop':
        return this.#crash(node, random.between(15 * second, 40 * second));
      case 'disk failure':
        node.process?.failNextWrite();
        this.#restartOnceDead(node);
        return true;
      case 'disk full':
        return this.#fillDisk(node, this.#cluster.world.nowUs + random.between(2 * second, 20 * second));
      case 'pause':
        node.process?.pause(random.between(second / 10, 6 * second));
        return true;
      case 'pause a thread':
        this.#cluster.gatewayOf(node)?.pause(random.between(second / 10, 6 * second));
        return true;
      case 'transfer leadership':
        void this.membership.transfer(random);
        return true;
      case 'transfer without a gateway':
        return this.#transferWithoutGateway();
      case 'move a shard':
        return moveShard(this.#cluster, random);
      case 'wipe':
      case 'add node':
      case 'remove node':
        return this.membership.change(name, random);
      case 'clock jump':
        return this.#jumpClock(
          node,
          random.pick([-3_600_000, -60_000, -12_000, -3_000, 3_000, 12_000, 60_000, 3_600_000]),
        );
      case 'wrong date':
        return this.#jumpAllClocks();
      case 'correct the time':
        void tryRequest(this.#cluster, node, { type: 'correctClock' });
        return true;
      case 'clock drift':
        return this.#jumpClock(node, random.between(-900, 900));
      default:
        if (!isChunkFault(name)) return this.#disturbNetwork(name, node);
        if (name === 'crash during chunk work') this.#restartOnceDead(node);
        return this.#cluster.chunkFaults.inject(name, node, this.#repairLater.bind(this));
    }
  }

  /**
   * Picks the node that suffers a fault. Leaders are preferred, because a leader failure is more likely to lose data.
   */
  #pickVictim(live: readonly SimNode[]): SimNode {
    const leading = live.filter(({ process }) =>
      [...(process?.engine.host.replicasByShard.values() ?? [])].some((replica) => replica.isLeader),
    );
    return this.#random.pick(leading.length > 0 && this.#random.chance(0.6) ? leading : live);
  }

  /**
   * Returns true if the loss of another node would probably break the quorum. A cluster without a quorum makes no
   * progress, so the run would test nothing.
   */
  #isStrained(): boolean {
    const started = this.#cluster.nodes.filter(
      (node) => node.lastNodeId !== undefined && !this.membership.isRemoved(node),
    );
    const unavailable = started.filter(
      (node) => node.process === undefined || node.process.pausedUntilUs > this.#cluster.world.nowUs,
    );
    return this.#partitions > 0 || unavailable.length >= Math.floor((this.#profile.founders - 1) / 2);
  }

  /** Transfers a shard's leadership while a node without a replica is isolated, and cannot return its lease. */
  #transferWithoutGateway(): boolean {
    const { live } = this.#cluster;
    const shard = this.#cluster.newestMap()?.shards[0];
    if (shard === undefined || this.#isStrained()) return false;
    const replicas = live.map(({ process }) => process?.engine.replicas.byShard.get(shard.id));
    const gateway = live[replicas.indexOf(undefined)];
    const follower = replicas.find((replica) => replica?.isLeader === false);
    if (gateway === undefined || follower === undefined) return false;
    follower.raw.transferLeader(follower.replicaId);
    return this.#block(
      between(
        [gateway],
        live.filter((node) => node !== gateway),
      ),
      2 * second,
    );
  }

  #disturbNetwork(name: FaultName, node: SimNode): boolean {
    const random = this.#random;
    const { network, nodes } = this.#cluster;
    const others = nodes.filter((other) => other !== node);
    const other = random.pick(others);
    switch (name) {
      case 'isolate':
        return this.#block(between([node], others));
      case 'disconnect':
        // Break the connections immediately, so that a new leader is elected quickly. At that point, the old leader has
        // not yet noticed the partition and still holds its lease.
        for (const { address } of others) network.breakPair(node.address, address);
        return this.#block(between([node], others), random.between(2 * second, 6 * second));
      case 'cut regions':
        return this.#block(between(this.#cluster.founders, this.#cluster.remotes));
      case 'leader keeps only readers': {
        const side = leaderAndReaders(this.#cluster, random);
        const rest = nodes.filter((one) => !side.includes(one));
        const directions = between(side, rest);
        for (const [from, to] of directions) network.breakPair(from, to);
        return side.length > 0 && this.#block(directions, random.between(2 * second, 6 * second));
      }
      case 'cut one way':
        return this.#block(
          random.chance(0.5)
            ? [[node.address, other.address]]
            : others.map((each) => [node.address, each.address] as const),
        );
      case 'split': {
        const shuffled = random.shuffle(nodes);
        const cut = random.chance(0.7) ? 1 : random.between(1, nodes.length - 1);
        const [left, right] = [shuffled.slice(0, cut), shuffled.slice(cut)];
        return this.#block(between(left, right));
      }
      case 'bridge': {
        // Partitions the other nodes into two halves. Only `node` can reach both halves.
        const shuffled = random.shuffle(others);
        const half = shuffled.length >> 1;
        return this.#block(between(shuffled.slice(0, half), shuffled.slice(half)));
      }
      case 'lossy link':
        network.lose(node.address, other.address, random.pick([0.02, 0.2, 0.5]));
        this.#repairLater(random.between(second, 20 * second), () => network.lose(node.address, other.address, 0));
        return true;
      case 'slow link': {
        const delayUs = random.between(10_000, 700_000);
        network.slowDown(node.address, other.address, delayUs);
        this.#repairLater(random.between(second, 20 * second), () => network.slowDown(node.address, other.address, 0));
        return true;
      }
      case 'break streams':
        network.breakPair(node.address, other.address);
        return true;
      default:
        return false;
    }
  }

  #block(directions: readonly Direction[], forUs = this.#random.between(second / 2, 20 * second)): boolean {
    const { network } = this.#cluster;
    for (const [from, to] of directions) network.block(from, to);
    this.#partitions++;
    this.#repairLater(forUs, () => {
      this.#partitions--;
      for (const [from, to] of directions) network.unblock(from, to);
    });
    return true;
  }

  #crash(node: SimNode, downUs: number): boolean {
    node.crash();
    this.#restartLater(node, downUs);
    return true;
  }

  #crashInTurn(node: SimNode): boolean {
    const random = this.#random;
    node.process?.crashAtWrite(random.int(6), { place: random.pick(['before', 'after']), sync: random.chance(0.75) });
    this.#restartOnceDead(node);
    return true;
  }

  /** Simulates a full disk until `untilUs`. Until then, each process of the node fails at its first write. */
  #fillDisk(node: SimNode, untilUs: number): boolean {
    const { world } = this.#cluster;
    node.process?.failNextWrite();
    void node.process?.death.then(() =>
      world.after(2 * second, () => {
        if (this.#isStopped || this.membership.isRemoved(node)) return;
        node.start();
        if (world.nowUs < untilUs) this.#fillDisk(node, untilUs);
      }),
    );
    return true;
  }

  #restartOnceDead(node: SimNode): void {
    void node.process?.death.then(() => {
      // Do not restart the node after fault injection has stopped. If the planned crash never happened, this exit may
      // be a deliberate crash in a later phase.
      if (!this.#isStopped) this.#restartLater(node, this.#random.between(second, 8 * second));
    });
  }

  #restartLater(node: SimNode, downUs: number): void {
    this.#cluster.world.after(downUs, () => {
      if (!this.membership.isRemoved(node)) node.start();
    });
  }

  async #restartGracefully(node: SimNode): Promise<void> {
    const { process } = node;
    if (process === undefined) return;
    await Promise.race([process.shutDown(), process.death]);
    this.#restartLater(node, this.#random.between(0, 3 * second));
  }

  /**
   * Crashes and restarts a node several times in quick succession. Each new process starts while the node's peers are
   * still handling requests from the previous process.
   */
  async #restartQuickly(node: SimNode): Promise<void> {
    for (let left = 4; left > 0 && node.process !== undefined && !this.#isStopped; left--) {
      this.#crash(node, this.#random.between(0, second / 20));
      await this.#cluster.world.sleep(this.#random.between(second / 5, second));
    }
  }

  #jumpClock(node: SimNode, byMs: number): boolean {
    const offsetsMs = this.#cluster.nodes.map((each) => each.clock.offsetMs + (each === node ? byMs : 0));
    if (!allowsClocks(this.#profile, offsetsMs)) return false;
    node.clock.offsetMs += byMs;
    this.#cluster.world.note('clock', `${node.name} is ahead by ${node.clock.offsetMs} ms`);
    this.#repairLater(this.#random.between(second, 25 * second), () => {
      node.clock.offsetMs = 0;
    });
    return true;
  }

  #jumpAllClocks(): boolean {
    const { nodes } = this.#cluster;
    const yearMs = 365 * 86_400_000;
    if (nodes.some(({ clock }) => clock.offsetMs === yearMs)) return false;
    for (const { clock } of nodes) clock.offsetMs = yearMs;
    this.#repairLater(this.#random.between(second, 4 * second), () => {
      for (const { clock } of nodes) clock.offsetMs = 0;
    });
    return true;
  }

  #repairLater(delayUs: number, repair: () => void): void {
    const once = (): void => {
      if (!this.#repairs.delete(once)) return;
      repair();
    };
    this.#repairs.add(once);
    this.#cluster.world.after(delayUs, once);
  }
}

/** Returns every sender and receiver pair between two groups of nodes, in both directions. */
function between(left: readonly SimNode[], right: readonly SimNode[]): readonly Direction[] {
  return left.flatMap((a) =>
    right.flatMap((b): readonly Direction[] => [
      [a.address, b.address],
      [b.address, a.address],
    ]),
  );
}
