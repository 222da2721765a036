// SPDX-License-Identifier: Apache-2.0
import type { ShardListing } from '@shortlink/common/admin/shard-listing.ts';
import { defined } from '@shortlink/common/assert.ts';
import { levelReleases, minimumLevel, newestLevel } from '@shortlink/common/levels.ts';
import { fenceAnnotation, nodeContainer, tlsPorts } from '../src/desired/names.ts';
import type {
  JoinProblem,
  NodeReport,
  ClusterApi,
  ClusterCommand,
  DeclaredDomain,
  SyncedDomains,
  ReshardRequest,
  UploadReport,
} from '../src/ports/cluster-api.ts';
import { ClusterError, TokenRejectedError } from '../src/ports/cluster-api.ts';
import type { BackupJob, BackupJobKind, BackupReport } from '../src/ports/recovery-api.ts';
import { claims } from '../src/reconcile/kube/watched.ts';
import { applyCommand } from './admin-commands.ts';
import { ClusterModel, usualLevel } from './cluster-model.ts';
import type { Pod } from './kinds/workloads.ts';
import { NodeFiles } from './node-files.ts';
import { ScriptedRuntime } from './pod-runtime.ts';
import type { PodRuntime, ProbeResult, StartResult } from './pod-runtime.ts';
import { ReshardingModel } from './resharding-model.ts';
import type { Core } from './server/core.ts';

interface RunningNode {
  readonly pod: Pod;
  readonly nodeId: string;
  readonly files: NodeFiles;
}

/** A simulated cluster whose nodes run as pods of the fake kubelet. Each node's identity is stored on its volume. */
export class ClusterDouble implements PodRuntime, ClusterApi {
  readonly model = new ClusterModel();
  readonly resharding = new ReshardingModel();
  readonly scripted = new ScriptedRuntime();
  /** The version and the highest feature level of each image of an earlier release, by image name. */
  readonly oldImages = new Map<string, { readonly version: string; readonly level: number }>();
  /** The version of every image that is not in `oldImages`. */
  version = `${levelReleases[newestLevel]}.0`;
  problems: NodeReport['problems'] = [];
  /** Returns the problems that a pod's node reports. */
  problemsOf: (pod: Pod) => NodeReport['problems'] = () => this.problems;
  /** Returns why a pod's node is not ready, although it takes part in its shards. */
  obstacleOf: (pod: Pod) => NodeReport['obstacle'] = () => undefined;
  /** Undefined makes the request fail, as an unavailable shard does. */
  uploadReports: readonly UploadReport[] | undefined = [];
  backupReport: BackupReport = {
    earliestMs: undefined,
    last: undefined,
    verifiedAtMs: undefined,
    problem: undefined,
    jobs: [],
  };
  /** Returns whether the nodes reject an admin command. */
  rejects: (command: ClusterCommand) => boolean = () => false;
  managedDomains: readonly DeclaredDomain[] = [];
  /** The feature level of every image that is not in `oldImages`. */
  supportedLevel = usualLevel;
  /**
   * Returns why a pod's node cannot join the cluster, or undefined if the node can join. It is called once, when the
   * pod starts.
   */
  joinProblem: (pod: Pod) => JoinProblem | undefined = () => undefined;
  /** Regions that cannot reach the first region. */
  readonly isolated = new Set<string>();
  /**
   * Returns whether a pod advertises a wrong peer address. In each pair of nodes, the node with the smaller ID opens
   * the connection.
   */
  isUndialable: (pod: Pod) => boolean = () => false;
  readonly #rejected = new Map<string, JoinProblem>();
  /** Maps the UID of each volume claim to the ID of the node that stores its data there. */
  readonly #data = new Map<string, string>();
  readonly #running = new Map<string, RunningNode>();
  readonly #addresses = new Map<string, string>();
  /** UIDs of pods whose node is fenced: the process runs but does not open its volume. */
  readonly #fenced = new Set<string>();
  /** UIDs of pods whose node cannot connect to most of its peers, because of their certificates. */
  readonly #untrusted = new Set<string>();
  /** UIDs of pods whose node has rejected its options or files, and is exiting. */
  readonly #misconfigured = new Set<string>();
  #core: Core | undefined;
  #nextIp = 1;

  /** Sets the API server core in which volume claims are looked up. */
  attach(core: Core): void {
    this.#core = core;
  }

  /** Runs one step of the cluster's background activity. */
  step(): boolean {
    return this.model.elect() || this.model.drain() || this.model.moveHome();
  }

  start(pod: Pod): StartResult {
    const response = this.scripted.start(pod);
    const isNode = pod.spec.containers.some(({ name }) => name === nodeContainer);
    if (response.outcome !== 'started' || !isNode) return response;
    const claim = this.#claimOf(pod);
    const supports = this.#levelOf(pod);
    const uid = pod.metadata.uid ?? '';
    const files = NodeFiles.open(defined(this.#core, 'the API server'), pod);
    if (files === undefined) {
      this.#misconfigured.add(uid);
      return response;
    }
    const region = regionOf(pod);
    if (region !== '') this.model.regions ??= { homes: [region], readers: 2 };
    const problem = this.#data.has(claim) ? undefined : this.joinProblem(pod);
    const nodeId =
      problem === undefined ? (this.#data.get(claim) ?? this.model.join(pod.metadata.name, supports, region)) : uid;
    if (problem === undefined) this.#data.set(claim, nodeId);
    else this.#rejected.set(nodeId, problem);
    this.#running.set(uid, { pod, nodeId, files });
    this.#untrusted.delete(uid);
    // A removed node cannot rejoin, so it waits indefinitely. The same applies to a node that does not support the
    // current feature level.
    if (this.#isKnown(nodeId)) {
      const node = this.model.node(nodeId);
      node.supports = supports;
      if (!this.#isRejected(pod)) node.liveness = 'alive';
    }
    const podIp = `10.0.0.${this.#nextIp++}`;
    for (const port of this.#grpcPorts(pod)) this.#addresses.set(`${podIp}:${port}`, uid);
    return { outcome: 'started', podIp };
  }

  probe(pod: Pod): ProbeResult {
    if (this.#misconfigured.delete(pod.metadata.uid ?? '')) return { state: 'exited', exitCode: 2 };
    const running = this.#running.get(pod.metadata.uid ?? '');
    const response = this.scripted.probe(pod);
    if (response.state === 'exited') this.#end(pod);
    if (running === undefined || response.state !== 'running') return response;
    if (this.#isFenced(pod, running.nodeId) || this.#isUntrusted(running)) return { state: 'running', isReady: false };
    const isMember = this.#isKnown(running.nodeId) && this.model.shards.length > 0;
    if (isMember) this.#raiseToMinimum();
    const isTooLow = this.#hasMinimum(pod) && this.model.level.current < minimumLevel;
    const isBlocked = this.#isRejected(pod) || isTooLow || this.obstacleOf(pod) !== undefined;
    return { state: 'running', isReady: response.isReady && isMember && !isBlocked };
  }

  #hasMinimum(pod: Pod): boolean {
    return this.#levelOf(pod) > minimumLevel;
  }

  /** Returns whether the node lacks the cluster's level, or must wait for a running node that lacks the minimum. */
  #isRejected(pod: Pod): boolean {
    const { current } = this.model.level;
    const hasOldPeer = [...this.#running.values()].some((peer) => this.#levelOf(peer.pod) < minimumLevel);
    return this.#levelOf(pod) < current || (this.#hasMinimum(pod) && current < minimumLevel && hasOldPeer);
  }

  /** Nodes raise a cluster to their minimum level without an admin command, as soon as they have a quorum. */
  #raiseToMinimum(): void {
    const { level, shards } = this.model;
    const running = [...this.#running.values()].filter(({ nodeId }) => this.#isKnown(nodeId));
    if (level.current >= minimumLevel || !running.some(({ pod }) => this.#hasMinimum(pod) && !this.#isRejected(pod)))
      return;
    for (const { nodeId } of running) this.model.node(nodeId).liveness = 'alive';
    if (this.model.hasQuorum(defined(shards[0], 'the meta group'))) level.current = minimumLevel;
  }

  /**
   * Does what precedes each call: the client verifies the node's certificate, and the node verifies the token.
   * @throws ClusterError
   */
  authenticate(address: string, token: string, authorities: string | undefined): void {
    const { files } = this.#at(address);
    if (address.endsWith(`:${tlsPorts['tls-grpc']}`) && !files.isTrustedBy(authorities ?? ''))
      throw new ClusterError(`${address}: unable to verify the certificate`, false);
    if (token !== files.adminToken) throw new TokenRejectedError(`${address}: unknown token`, false);
  }

  #isUntrusted({ pod, nodeId, files }: RunningNode): boolean {
    const uid = pod.metadata.uid ?? '';
    const peers = [...this.#running.values()].filter((peer) => peer.nodeId !== nodeId);
    const rejected = peers.filter((peer) => !files.trusts(peer.files) || !peer.files.trusts(files));
    const isUntrusted = rejected.length > 0 && rejected.length >= this.model.nodes.length / 2;
    const node = this.model.nodes.find(({ id }) => id === nodeId);
    if (node !== undefined && isUntrusted !== this.#untrusted.has(uid)) node.liveness = isUntrusted ? 'down' : 'alive';
    if (isUntrusted) this.#untrusted.add(uid);
    else this.#untrusted.delete(uid);
    return isUntrusted;
  }

  #cannotDial(a: string, b: string): boolean {
    const dialled = [...this.#running.values()].find(({ nodeId }) => nodeId === (a < b ? b : a));
    return a !== b && dialled !== undefined && this.isUndialable(dialled.pod);
  }

  #isKnown(nodeId: string): boolean {
    return !this.model.forgotten.has(nodeId) && !this.#rejected.has(nodeId);
  }

  #grpcPorts(pod: Pod): readonly number[] {
    const [{ env = [] } = {}] = pod.spec.containers.filter(({ name }) => name === nodeContainer);
    const valueOf = (name: string): unknown => env.find((variable) => variable.name === name)?.value;
    const tls = valueOf('SHORTLINK_GRPC_TLS_ADDRESS');
    const isPlainOpen = valueOf('SHORTLINK_GRPC_ADDRESS') === undefined;
    return [...(isPlainOpen ? [8082] : []), ...(tls === undefined ? [] : [8086])];
  }

  #levelOf(pod: Pod): number {
    return this.oldImages.get(imageOf(pod))?.level ?? this.supportedLevel;
  }

  #isFenced({ metadata }: Pod, nodeId: string): boolean {
    const uid = metadata.uid ?? '';
    const node = this.model.nodes.find(({ id }) => id === nodeId);
    const isFenced = metadata.annotations?.[fenceAnnotation] === 'true';
    if (node !== undefined && isFenced !== this.#fenced.has(uid)) node.liveness = isFenced ? 'down' : 'alive';
    if (isFenced) this.#fenced.add(uid);
    else this.#fenced.delete(uid);
    return isFenced;
  }

  stop(pod: Pod, graceSeconds: number): boolean {
    if (!this.scripted.stop(pod, graceSeconds)) return false;
    this.#end(pod);
    return true;
  }

  #end(pod: Pod): void {
    const uid = pod.metadata.uid ?? '';
    const running = this.#running.get(uid);
    this.#running.delete(uid);
    const node = this.model.nodes.find(({ id }) => id === running?.nodeId);
    if (node !== undefined && node.liveness === 'alive') node.liveness = 'down';
  }

  #claimOf({ metadata }: Pod): string {
    const key = { namespace: metadata.namespace, name: `data-${metadata.name}` };
    return defined(this.#core?.get(claims, key)?.metadata.uid, `claim ${key.name}`);
  }

  async report(address: string): Promise<NodeReport> {
    const { pod, nodeId } = this.#at(address);
    const { model } = this;
    const isMember = this.#isKnown(nodeId) && model.shards.length > 0;
    const region = model.regionOf({ region: regionOf(pod) });
    const isIsolated = this.isolated.has(region);
    const isConnected = !isIsolated && !this.#isRejected(pod) && !this.#untrusted.has(pod.metadata.uid ?? '');
    const wasMember = model.regions !== undefined && model.forgotten.has(nodeId);
    const meta = model.shards[0];
    const hasMeta = meta !== undefined && model.hasQuorum(meta) && meta.leader !== undefined;
    const obstacle = this.obstacleOf(pod);
    const own = model.shards.filter(({ replicas }) => replicas.includes(nodeId));
    return {
      nodeId,
      name: pod.metadata.name,
      version: this.oldImages.get(imageOf(pod))?.version ?? this.version,
      waitingFor: obstacle === undefined ? '' : `nothing: ${obstacle.message}`,
      obstacle,
      map: isMember || wasMember ? this.#map() : undefined,
      replicas: own.map(({ id }) => ({ shard: id, commitIndex: 10, appliedIndex: 10, isHealthy: true })),
      leaders: model.shards.flatMap(({ id, leader }) => (leader === undefined ? [] : [{ shard: id, nodeId: leader }])),
      ring: isMember && hasMeta && isConnected ? this.#ring(region) : undefined,
      region,
      problems: this.problemsOf(pod),
      joinProblem: this.#rejected.get(nodeId),
      unreachableNodeIds: model.nodes
        .filter((node) => (isIsolated && model.regionOf(node) !== region) || this.#cannotDial(nodeId, node.id))
        .map(({ id }) => id),
    };
  }

  async backups(address: string): Promise<BackupReport> {
    this.#at(address);
    return this.backupReport;
  }

  async queueBackupJob(address: string, kind: BackupJobKind, backupName: string): Promise<BackupJob> {
    const { jobs } = await this.backups(address);
    const job = { id: jobs.length + 1, kind, backupName, state: 'queued', bytes: 0, bytesDone: 0, message: '' };
    this.backupReport = { ...this.backupReport, jobs: [...jobs, job] };
    return job;
  }

  #map(): NonNullable<NodeReport['map']> {
    const { model } = this;
    const { mapEpoch, shardReplicas, nodes, shards, regions } = model;
    return {
      clusterId: 'cluster',
      epoch: mapEpoch,
      ringEpoch: mapEpoch,
      isResharding: this.resharding.running !== undefined,
      shardReplicas,
      caches: [...this.model.caches.values()],
      regions,
      nodes: nodes.map(({ id, name, region, isDraining, liveness }) => {
        return {
          id,
          name,
          zone: 'zone-a',
          region: regions && model.regionOf({ region }),
          isDraining,
          isOut: liveness === 'out',
        };
      }),
      shards: shards.map((shard) => {
        const replicas = shard.replicas.map((nodeId) => ({ nodeId, isLearner: false }));
        return { id: shard.id, replicas, home: regions && model.homeOf(shard) };
      }),
    };
  }

  #ring(region: string): NonNullable<NodeReport['ring']> {
    const { mapEpoch, nodes, shards, level } = this.model;
    const leader = this.model.node(defined(shards[0]?.leader, 'leader of the meta group'));
    return {
      epoch: mapEpoch,
      operatorEpoch: this.#epochOf(region),
      brake: '',
      nodes: nodes.map(({ id, liveness, isHeld }) => {
        return { id, liveness, isHeld, chunksHeld: 0, chunkBytes: 0, diskFreeBytes: 1e9, objectStoreProblem: '' };
      }),
      chunks: { total: 0, underReplicated: 0, moving: 0 },
      level: level.report(leader, nodes, this.#core?.nowMs ?? 0),
    };
  }

  async uploads(address: string): Promise<readonly UploadReport[]> {
    this.#at(address);
    if (this.uploadReports === undefined) throw new ClusterError('shard 1 could not be read', false);
    return this.uploadReports;
  }

  async shards(address: string): Promise<ShardListing> {
    this.#at(address);
    return this.resharding.listing(this.model);
  }

  async reshard(address: string, request: ReshardRequest): Promise<number> {
    this.#at(address);
    return this.resharding.begin(request);
  }

  async syncDomains(address: string, domains: readonly DeclaredDomain[]): Promise<SyncedDomains> {
    this.#at(address);
    const isValid = ({ name }: DeclaredDomain): boolean => !name.includes('/');
    const kept = new Set(domains.flatMap(({ aliases = [] }) => aliases));
    const dropped = this.managedDomains
      .filter(({ name }) => domains.some((one) => one.name === name))
      .flatMap(({ aliases = [] }) => aliases.filter((host) => !kept.has(host)));
    this.managedDomains = domains.filter(isValid);
    const rejected = domains
      .filter((domain) => !isValid(domain))
      .map(({ name }) => ({ name, reason: 'it is not a host name' }));
    return { rejected, warnings: dropped.map((host) => `links stopped resolving on ${host}`) };
  }

  async cancelResharding(address: string): Promise<void> {
    this.#at(address);
    this.resharding.end('abandoned');
  }

  async takeEpoch(address: string): Promise<number> {
    const region = regionOf(this.#at(address).pod);
    if (this.#isFirst(region)) return ++this.model.operatorEpoch;
    this.model.regionEpochs.set(region, this.#epochOf(region) + 1);
    return this.#epochOf(region);
  }

  #isFirst(region: string): boolean {
    return region === '' || region === this.model.regions?.homes[0];
  }

  #epochOf(region: string): number {
    return this.#isFirst(region) ? this.model.operatorEpoch : (this.model.regionEpochs.get(region) ?? 0);
  }

  async command(address: string, command: ClusterCommand, epoch: number): Promise<void> {
    if (epoch !== this.#epochOf(regionOf(this.#at(address).pod)))
      throw new ClusterError('another operator is in charge', true);
    if (this.rejects(command)) throw new ClusterError(`${command.kind} is rejected`, true);
    applyCommand(this.model, command);
  }

  #at(address: string): RunningNode {
    const uid = this.#addresses.get(address) ?? '';
    const running = this.#running.get(uid);
    if (running === undefined || this.#fenced.has(uid)) throw new ClusterError(`${address}: connection refused`, false);
    return running;
  }
}

function imageOf({ spec }: Pod): string {
  return spec.containers.find(({ name }) => name === nodeContainer)?.image ?? '';
}

function regionOf({ spec }: Pod): string {
  const value = spec.containers
    .flatMap(({ env = [] }) => env)
    .find(({ name }) => name === 'SHORTLINK_NODE_REGION')?.value;
  return typeof value === 'string' ? value : '';
}
