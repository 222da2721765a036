// SPDX-License-Identifier: Apache-2.0
// Coordinates a salvage for `shortlink cluster salvage` and `kubectl shortlink salvage`. Every survivor first performs
// a dry run, which checks the destination and confirms that the lost nodes are unreachable. Leaving Raft cannot be
// undone, so the survivors do so only after all dry runs have passed.
import { CliError } from '../cli/exit-codes.ts';
import type { ClusterId, NodeId, ShardId } from '../ids.ts';
import { compareLogs } from './messages.ts';
import type { SalvageBucket, SalvageProgress, SalvageRequest, SalvageResult } from './messages.ts';

export interface Member {
  readonly id: NodeId;
  readonly name: string;
  readonly isOut: boolean;
}

/** The cluster as described by the newest cluster map found on any survivor. */
export interface KnownCluster<M extends Member> {
  readonly clusterId: ClusterId;
  readonly nodes: readonly M[];
  /** Excludes the meta group. */
  readonly shards: readonly { readonly id: ShardId; readonly replicas: readonly Replica[] }[];
}

interface Replica {
  readonly nodeId: NodeId;
  readonly isLearner: boolean;
}

export interface SalvageOptions<M extends Member> {
  /** The names or IDs of the lost nodes. */
  readonly lost: readonly string[];
  readonly dryRun: boolean;
  readonly bucket: SalvageBucket | undefined;
  readonly newId: () => string;
  /** @throws CliError, of kind `unavailable` if the node does not respond */
  readonly call: (node: M, request: SalvageRequest) => Promise<SalvageProgress>;
  readonly pause: () => Promise<void>;
  readonly onProgress: (text: string) => void;
}

export interface SalvagedShard {
  readonly shard: ShardId;
  /**
   * Where the shard's data is taken from: the name of a survivor, or the string `bucket`. Null if no copy of the shard
   * is left.
   */
  readonly source: string | null;
  readonly term: number;
  readonly index: number;
  /** The time of the last write that is kept. */
  readonly keptUntilMs: number | null;
  /** Whether a majority of the shard's voters is usable, in which case no acknowledged write is missing. */
  readonly isComplete: boolean;
}

export interface SalvageReport {
  readonly clusterId: ClusterId;
  readonly dryRun: boolean;
  readonly lost: readonly string[];
  readonly survivors: readonly (Omit<SalvageResult, 'replicas' | 'checkpoints'> & {
    readonly name: string;
  })[];
  readonly shards: readonly SalvagedShard[];
}

type NodeResult = SalvageResult & Member;

/** @throws CliError */
export async function runSalvage<M extends Member>(
  cluster: KnownCluster<M>,
  options: SalvageOptions<M>,
): Promise<SalvageReport> {
  const lost = [...new Set(options.lost.map((name) => findMember(cluster, name)))];
  const holdsData = (node: M): boolean =>
    cluster.shards.some(({ replicas }) => replicas.some(({ nodeId }) => nodeId === node.id));
  const survivors = cluster.nodes.filter((node) => !lost.includes(node) && (!node.isOut || holdsData(node)));
  if (survivors.length === 0)
    throw new CliError('usage', '--lost names every node; without a survivor, restore the cluster from its bucket');
  const nodeIds = { lostNodeIds: lost.map(({ id }) => id), survivorNodeIds: survivors.map(({ id }) => id) };
  const onAll = async (dryRun: boolean): Promise<NodeResult[]> => {
    const request = { id: options.newId(), ...nodeIds, dryRun, bucket: options.bucket };
    return Promise.all(survivors.map(async (node) => ({ ...node, ...(await complete(node, request, options)) })));
  };
  const checked = await onAll(true);
  const results = options.dryRun ? checked : await onAll(false);
  return {
    clusterId: cluster.clusterId,
    dryRun: options.dryRun,
    lost: lost.map(({ name }) => name),
    survivors: results.map(survivorOf),
    shards: cluster.shards.map((shard) => bestCopy(shard, results)),
  };
}

function survivorOf({ name, url, isLocal, divergedShards, options, isDefaultSource, storeWarning = '' }: NodeResult) {
  return { name, url, isLocal, divergedShards, options, isDefaultSource, ...(storeWarning !== '' && { storeWarning }) };
}

/** Prefers a member that is not OUT, because a replacement node may have the same name as the node that it replaced. */
function findMember<M extends Member>({ nodes }: KnownCluster<M>, idOrName: string): M {
  const found = nodes.filter(({ id, name }) => id === idOrName || name === idOrName);
  const member = found.find(({ isOut }) => !isOut) ?? found[0];
  if (member !== undefined) return member;
  const known = nodes.map(({ name }) => name).join(', ');
  throw new CliError('notFound', `node ${JSON.stringify(idOrName)} not found; the cluster has ${known}`);
}

async function complete<M extends Member>(
  node: M,
  request: SalvageRequest,
  { call, pause, onProgress }: SalvageOptions<M>,
): Promise<SalvageResult> {
  for (;;) {
    const { rowsWritten, result } = await call(node, request).catch((cause: unknown) => {
      throw cause instanceof CliError ? withAdvice(cause, node, request) : cause;
    });
    if (result !== undefined) return result;
    onProgress(request.dryRun ? `checking ${node.name}` : `${node.name}: ${rowsWritten} rows written`);
    await pause();
  }
}

function withAdvice(cause: CliError, { name, id }: Member, { dryRun }: SalvageRequest): CliError {
  const isSilent = cause.exit === 'unavailable';
  const what = isSilent ? `node ${name} (${id}) does not respond: ${cause.message}` : `${name}: ${cause.message}`;
  if (!dryRun) return new CliError(cause.exit, `${what}\nThe salvage is incomplete. Run the command again.`, { cause });
  const advice = isSilent ? 'Start it, or add it to --lost if its data is gone. ' : '';
  return new CliError(cause.exit, `${what}\n${advice}This command has changed nothing.`, { cause });
}

function bestCopy(
  { id: shard, replicas }: KnownCluster<Member>['shards'][number],
  results: readonly NodeResult[],
): SalvagedShard {
  const onNodes = results.flatMap(({ name: source, replicas: copies }) =>
    copies.filter((copy) => copy.shard === shard).map((copy) => ({ ...copy, source })),
  );
  const inBucket = results.flatMap(({ checkpoints }) =>
    checkpoints.filter((copy) => copy.shard === shard).map((copy) => ({ ...copy, source: 'bucket' })),
  );
  const [best] = [...onNodes, ...inBucket].toSorted((a, b) => compareLogs(b, a));
  const voters = replicas.filter(({ isLearner }) => !isLearner);
  const usable = results.filter(
    ({ id, replicas: copies }) =>
      voters.some(({ nodeId }) => nodeId === id) && copies.some((copy) => copy.shard === shard),
  );
  const isComplete = 2 * usable.length > voters.length;
  if (best === undefined) return { shard, source: null, term: 0, index: 0, keptUntilMs: null, isComplete };
  return { shard, source: best.source, term: best.term, index: best.index, keptUntilMs: best.timeMs, isComplete };
}
