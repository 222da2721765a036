// SPDX-License-Identifier: Apache-2.0
import type { ChunkEvent } from '../../src/engine/cold/base/chunk-context.ts';
import { storedRowsOf } from '../checkers/hot-tier.ts';
import { checkLinearizability } from '../checkers/linearizability.ts';
import { Violations } from '../checkers/violations.ts';
import type { Violation } from '../checkers/violations.ts';
import { History } from '../world/history.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { World } from '../world/world.ts';
import type { WorldOptions } from '../world/world.ts';
import { acceptEverything } from './acceptance.ts';
import { AckWriter } from './ack-writer.ts';
import { CacheUsers } from './cache-users.ts';
import { ClickUsers } from './click-users.ts';
import { describeCluster, hotReplicas, isCold, isConverged, isServing } from './cluster-state.ts';
import { Cluster } from './cluster.ts';
import type { ClusterOptions } from './cluster.ts';
import { CounterUsers } from './counter-users.ts';
import { EventUsers } from './event-users.ts';
import { ExpiringLinks } from './expiring-links.ts';
import { Faults } from './faults.ts';
import { KeyWriters } from './key-writers.ts';
import { LinkOwners } from './link-owners.ts';
import type { Mutation } from './mutant.ts';
import { profileOf } from './profile.ts';
import type { FaultName, Profile } from './profile.ts';
import { Purgers } from './purgers.ts';
import { loseAndRebuild } from './rebuild.ts';
import { addRegion, isPlaced } from './regions.ts';
import { RoomUsers } from './room-users.ts';
import { scrubEverything } from './scrub.ts';
import { Splitter } from './splitter.ts';
import { StaleReaders } from './stale-readers.ts';
import { StreamUsers } from './stream-users.ts';
import { Visitors } from './visitors.ts';
import { Watchers } from './watchers.ts';
import { Workload } from './workload.ts';

const second = 1_000_000;
/** Once the faults are healed, elections, replica catch-up and membership changes must finish within this time. */
const healingUs = 120 * second;
/** At the lowest bandwidth, a split can take hours. The clients stop after this time, to keep the history short. */
const loadDuringSplitUs = 120 * second;

/**
 * A new cluster must start serving with read leases within this time. The formation guard first queries the object
 * store, and each lost response adds a 10 s timeout.
 */
const formationUs = 60 * second;

/** The maximum time after the last write until all rows have left the hot tier. */
const retirementUs = 180 * second;

/** The maximum number of parallel reads at the end of a run. */
const readersMax = 16;

export interface SimulationOptions extends WorldOptions {
  /** The simulated duration of the phase in which faults are injected. */
  readonly faultyUs: number;
  readonly mutation?: Mutation | undefined;
  /** Chooses the run's settings. The default is a dense workload for short runs. */
  readonly profileOf?: ((random: SimRandom) => Profile) | undefined;
  /** The interval for checking client responses, so that a run stops soon after a violation. */
  readonly checkEveryUs?: number | undefined;
  /** Skips the healing phase and all later checks. */
  readonly endsWithFaults?: boolean | undefined;
}

export interface SimulationReport {
  readonly seed: number;
  readonly violations: readonly Violation[];
  readonly simulatedUs: number;
  readonly traceHash: string;
  readonly events: number;
  readonly operations: number;
  readonly completed: number;
  readonly committedEntries: number;
  /** Number of redirects served from memory under read leases. */
  readonly leased: number;
  /** Number of generations that became chunks. */
  readonly retired: number;
  /** How often each kind of chunk event occurred, summed over all nodes. */
  readonly chunkEvents: ReadonlyMap<ChunkEvent, number>;
  readonly faults: ReadonlyMap<FaultName, number>;
  /** How often each branch with a coverage mark was taken. */
  readonly marks: ReadonlyMap<string, number>;
  readonly history: History;
}

/**
 * Runs one simulation, which is determined by its seed. Clients send requests while faults are injected. The simulation
 * then heals all faults and checks that no acknowledged data was lost.
 */
export async function simulate(options: SimulationOptions): Promise<SimulationReport> {
  const world = new World(options);
  const profile = drawProfile(options, world);
  world.note('profile', JSON.stringify(profile));
  let isOver = false;
  const violations = new Violations(({ property, message }) => {
    isOver = true;
    world.note('VIOLATION', `${property}: ${message}`);
  });
  const clusterOptions = { world, profile, violations, mutation: options.mutation ?? {} };
  const cluster = new Cluster(clusterOptions);
  const history = new History(world);
  const faults = new Faults(cluster, profile);
  const watchers = new Watchers({ world, cluster, violations, count: profile.watchers });
  const run: Run = {
    watchers,
    splitter: new Splitter({ cluster, injectFault: () => faults.injectNow(), isWanted: profile.hasSplits }),
    world,
    cluster,
    ...usersOf(cluster, { profile, history, violations }),
    faults,
    history,
    violations,
    options,
    clusterOptions,
  };
  void play(run, profile)
    .catch((error: unknown) =>
      violations.add('simulator', error instanceof Error ? (error.stack ?? error.message) : String(error)),
    )
    .finally(() => {
      isOver = true;
    });
  if (options.checkEveryUs !== undefined) void checkOften(run, options.checkEveryUs);
  await world.run(Number.MAX_SAFE_INTEGER, () => isOver);
  if (violations.found.length === 0) checkLinearizability(history.operations, violations);
  cluster.coverage.servedUnderLeases(cluster.leasedCount);
  return {
    seed: options.seed,
    violations: violations.found,
    simulatedUs: world.nowUs,
    traceHash: world.traceHash,
    events: world.eventCount,
    operations: history.operations.length,
    completed: history.operations.filter(({ output }) => output !== undefined).length,
    committedEntries: cluster.invariants.committedCount,
    leased: cluster.leasedCount,
    retired: cluster.chunks.retiredCount,
    chunkEvents: cluster.chunkEvents,
    faults: faults.counts,
    marks: cluster.coverage.counts,
    history,
  };
}

function drawProfile(options: SimulationOptions, world: World): Profile {
  const drawn = (options.profileOf ?? profileOf)(world.random('profile'));
  // Disable the optional clients for mutants, because they would change what each seed exercises.
  const calm =
    options.mutation === undefined
      ? drawn
      : {
          ...drawn,
          watchers: 0,
          hasKeyWriters: false,
          hasStaleReaders: false,
          hasCacheUsers: false,
          hasRooms: false,
          hasLinkOwners: false,
          hasCounters: false,
          hasEvents: false,
          hasStreams: false,
          hasSplits: false,
        };
  return options.mutation?.profile?.(calm) ?? calm;
}

/** Clients of one kind. */
interface Users {
  /** False while the final checks must wait for in-flight requests. */
  readonly isIdle?: boolean;
  start(): void;
  stop(): void;
}

interface Run {
  readonly world: World;
  readonly cluster: Cluster;
  readonly workload: Workload;
  /** All clients, including the workload's clients. */
  readonly users: readonly Users[];
  readonly streams: StreamUsers;
  readonly counters: CounterUsers;
  readonly clicks: ClickUsers;
  readonly audit: EventUsers;
  readonly owners: LinkOwners;
  readonly purgers: Purgers;
  readonly watchers: Watchers;
  readonly splitter: Splitter;
  readonly faults: Faults;
  readonly history: History;
  readonly violations: Violations;
  readonly options: SimulationOptions;
  readonly clusterOptions: ClusterOptions;
}

function usersOf(
  cluster: Cluster,
  { profile, history, violations }: { readonly profile: Profile } & Pick<Run, 'history' | 'violations'>,
): Pick<Run, 'workload' | 'users' | 'streams' | 'counters' | 'clicks' | 'audit' | 'owners' | 'purgers'> {
  const { world, nodes } = cluster;
  const { clients, thinkMs, operationsPerKeySet, popularity, faults } = profile;
  const connections = { world, nodes, gatewayOf: cluster.gatewayOf.bind(cluster), history, violations };
  const workload = new Workload({ ...connections, clients, thinkMs, operationsPerKeySet });
  const firstVisitor = clients + 1;
  const firstWriter = firstVisitor + popularity.links + nodes.length;
  const areClocksRight = !faults.includes('clock jump') && !faults.includes('clock drift');
  const newestMap = cluster.newestMap.bind(cluster);
  const { coverage } = cluster;
  const streams = new StreamUsers({ ...connections, coverage, newestMap, isWanted: profile.hasStreams });
  const counters = new CounterUsers({ ...connections, newestMap, isWanted: profile.hasCounters });
  const clicks = new ClickUsers({ ...connections, newestMap, isWanted: profile.hasCounters }, profile.hasEvents);
  const audit = new EventUsers({ ...connections, isWanted: profile.hasEvents });
  const owners = new LinkOwners({ ...connections, newestMap, isWanted: profile.hasLinkOwners });
  const purgers = new Purgers({ cluster, violations, isWanted: profile.hasSplits });
  const users = [
    workload,
    audit,
    counters,
    clicks,
    streams,
    new Visitors({
      ...connections,
      popularity,
      workload,
      firstProcess: firstVisitor,
    }),
    new ExpiringLinks({ cluster, violations, isWanted: profile.hasExpiringLinks }),
    new CacheUsers({ ...connections, newestMap, isWanted: profile.hasCacheUsers }),
    new KeyWriters({ ...connections, firstProcess: firstWriter, thinkMs, isWanted: profile.hasKeyWriters }),
    new AckWriter({ ...connections, newestMap, isWanted: profile.hasStaleReaders }),
    owners,
    purgers,
    new RoomUsers({ cluster, violations, isWanted: profile.hasRooms }),
    new StaleReaders({ ...connections, isWanted: profile.hasStaleReaders && areClocksRight }),
  ];
  return { workload, users, counters, clicks, streams, audit, owners, purgers };
}

async function play(
  run: Run,
  { faultsFromStart, isScrubbed, isRebuilt, isSalvaged, hasSplits, regions, chunks }: Profile,
): Promise<void> {
  const { world, cluster, users, streams, watchers, faults, options } = run;
  for (const node of cluster.founders) node.start();
  const isFormed = (): boolean => isServing(cluster);
  if (!faultsFromStart) await reach(run, 'formation', formationUs, isFormed);
  const hasRegions = (): boolean => regions === undefined || isPlaced(cluster, regions);
  if (regions !== undefined) {
    // Disable network faults while the region joins. They can interrupt a snapshot transfer a dozen times in a row, and
    // the cluster is not required to make progress under faults.
    cluster.network.isHealed = true;
    void addRegion(cluster, regions);
    await reach(run, 'second region', formationUs, hasRegions);
    cluster.network.isHealed = false;
  }
  for (const some of users) some.start();
  watchers.start();
  run.splitter.start();
  void faults.run();
  await world.sleep(options.faultyUs);
  if (options.endsWithFaults === true) return;
  faults.stop();
  run.splitter.stop();
  world.note('phase', 'healing');
  await recover(run, () => faults.membership.isSettled() && hasRegions());
  await world.sleep(2 * second);
  for (const some of users) some.stop();
  // A shard with a full hot tier rejects writes until its uploads catch up, and the stream writers keep retrying.
  const responsesUs = chunks?.maxHotBytes === undefined ? 60 * second : retirementUs;
  await reach(run, 'responses', responsesUs, () => users.every(({ isIdle = true }) => isIdle));
  await acceptEverything(cluster, run.violations);
  await reach(run, 'convergence', 30 * second, () => isConverged(cluster));
  const convergedUs = world.nowUs;
  await reach(run, 'watch bookmarks', 30 * second, () => watchers.haveMarksSince(convergedUs));
  watchers.stop();
  await run.owners.checkWatches();
  await reach(run, 'catch-up by the stream readers', 30 * second, () => streams.readers.areAtEnd);
  streams.readers.stop();
  if (cluster.hasChunks) {
    await reach(run, 'retirement', retirementUs, () => isCold(cluster));
    checkHotTier(run);
    await run.purgers.checkErasure();
    if (isScrubbed) await scrubEverything(cluster, run.violations, world.random('scrub'));
    // Sometimes delete all local chunk copies. The copies are only a read optimization, so all data must be readable
    // from the object store alone.
    if (world.random('the end').chance(0.5)) for (const { copies } of cluster.nodes) copies.files.clear();
  }
  await readEverything(run);
  if (cluster.hasChunks && isRebuilt) {
    const isWritten = (): boolean => streams.isIdle;
    const rebuilt = await loseAndRebuild(cluster, run.clusterOptions, run.workload, async () => {
      streams.writeLast();
      await reach(run, 'final appends', 60 * second, isWritten);
      // Lose the machines near the end of a split or merge. Runs that salvage the cluster skip this wait, because a
      // salvage at that moment may lose writes and fail the final checks.
      if (hasSplits && !isSalvaged) await run.splitter.switchSoon();
    });
    if (rebuilt === undefined) return;
    const after = { ...run, cluster: rebuilt };
    await reach(after, 'service from the rebuilt cluster', healingUs, () => isServing(rebuilt));
    streams.resume(rebuilt.nodes);
    await reach(after, 'appends to streams', 60 * second, isWritten);
    await readEverything(after);
  }
  world.note('phase', 'done');
}

async function checkOften({ world, history, streams, violations }: Run, everyUs: number): Promise<void> {
  for (;;) {
    await world.sleep(everyUs);
    streams.verify();
    checkLinearizability(history.operations, violations);
  }
}

/** Checks liveness: the condition must become true within a bounded time. */
async function reach(run: Run, what: string, withinUs: number, condition: () => boolean): Promise<void> {
  const { world } = run;
  for (const endUs = world.nowUs + withinUs; !condition(); await world.sleep(second / 4))
    if (world.nowUs > endUs) await failLiveness(run, `no ${what} within ${withinUs / second} simulated seconds`);
}

/** Never returns, because the violation ends the run. */
async function failLiveness({ world, violations, cluster }: Run, problem: string): Promise<void> {
  violations.add('liveness', `${problem}: ${describeCluster(cluster)}`);
  await world.sleep(Number.MAX_SAFE_INTEGER - world.nowUs);
}

async function recover(run: Run, isSettled: () => boolean): Promise<void> {
  const { world, cluster, users, splitter } = run;
  const isDividing = (): boolean => cluster.newestMap()?.succession?.dividesChunks === true;
  await reach(run, 'recovery', healingUs, () => isServing(cluster) && (isSettled() || isDividing()));
  world.after(loadDuringSplitUs, () => {
    if (isDividing()) for (const some of users) some.stop();
  });
  const problem = await splitter.awaitDivision();
  if (problem !== undefined) await failLiveness(run, `a split does not end, because ${problem}`);
  await reach(run, 'recovery', healingUs, () => isServing(cluster) && isSettled());
}

/** Checks that the rows of retired generations were deleted from each replica. */
function checkHotTier({ cluster, violations }: Run): void {
  for (const place of hotReplicas(cluster, storedRowsOf))
    violations.add('hot state is bounded', `${place} rows remain in the hot tier after all generations were retired`);
}

/** Reads all acknowledged data through each node. The linearizability check then evaluates the responses. */
async function readEverything(run: Run): Promise<void> {
  const { cluster, workload, streams, counters, clicks, audit, owners, history, violations } = run;
  const map = cluster.newestMap();
  const keys = new Map(history.operations.map(({ kind, input }) => [`${kind} ${input.key}`, { kind, key: input.key }]));
  for (const node of cluster.live.filter(({ lastNodeId }) => map?.nodes.some(({ id }) => id === lastNodeId))) {
    await forEachConcurrently([...keys.values()], async ({ kind, key }) => {
      if (await workload.readThrough(node, kind, key)) return;
      violations.add('liveness', `${node.name} cannot read ${kind} ${key} after healing`);
    });
    await workload.checkBatches(node);
    await streams.readThrough(node);
    await counters.readThrough(node);
    await clicks.readThrough(node);
    await audit.readThrough(node);
    await owners.readThrough(node);
    await forEachConcurrently([...workload.generated], async ([code, url]) => {
      const found = await workload.resolveThrough(node, code);
      if (found === url) return;
      violations.add(
        'durability',
        `link ${code} was acknowledged with destination ${url}; ${node.name} finds ${found}`,
      );
    });
  }
}

/** Processes several items concurrently, so that little simulated time passes. */
async function forEachConcurrently<T>(items: readonly T[], run: (item: T) => Promise<void>): Promise<void> {
  const waiting = [...items];
  const worker = async (): Promise<void> => {
    for (let item = waiting.shift(); item !== undefined; item = waiting.shift()) await run(item);
  };
  await Promise.all(Array.from({ length: readersMax }, worker));
}
