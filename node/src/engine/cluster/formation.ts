// SPDX-License-Identifier: Apache-2.0
import type { Obstacle } from '@shortlink/common/error-reasons.ts';
import { belowMinimum, firstLevel, levelRejection, minimumLevel, releaseFor } from '@shortlink/common/levels.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap, ClusterPolicy, NodeDescription } from '../../core/cluster/cluster-map.ts';
import type { InitialShards } from '../../core/cluster/initial-splits.ts';
import { encodeJson } from '../../core/cluster/map-codec.ts';
import type { FormationRecord } from '../../core/cluster/meta-commands.ts';
import type { JoinProblem } from '../../ports/admin.ts';
import type { FormationGuard, FormationRejection } from '../../ports/formation-guard.ts';
import type { Peers } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import type { InitialNode } from '../contract/engine-config.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import { mintClusterId } from './cluster-ids.ts';
import { callNode, readRequest } from './formation-messages.ts';
import type { FormationRequest, FormationResponse, MemberAddress } from './formation-messages.ts';
import type { Volume } from './volume.ts';

interface Rejection {
  readonly message: string;
  readonly reason?: JoinProblem['reason'] | undefined;
}

export interface FormationOptions {
  readonly volume: Volume;
  readonly peers: Peers;
  readonly random: Random;
  readonly observer: EngineObserver;
  readonly guard: FormationGuard | undefined;
  readonly self: () => NodeDescription;
  readonly initialNodes: readonly InitialNode[];
  readonly joinAddresses: readonly string[];
  readonly initialShards: InitialShards;
  readonly policy: ClusterPolicy;
  /** Called when this node becomes an initial member of a new cluster. */
  readonly onBootstrapped: (record: FormationRecord) => void;
  readonly onJoined: (map: ClusterMap) => void;
  /** Returns the members whose addresses differ from those in the map. */
  readonly moved: () => readonly MemberAddress[];
  readonly onMemberAddress: (place: MemberAddress) => void;
  /** Asks the meta group to add a new node to the cluster map. */
  readonly admit: (node: NodeDescription, supportedLevel: number) => Promise<FormationResponse>;
  /** The highest feature level that this node supports. */
  readonly supportedLevel: number;
  readonly machine: string | undefined;
  readonly region?: string | undefined;
}

/**
 * While the object store blocks formation, the store is checked again once in this many attempts, in case the other
 * cluster's data has been removed.
 */
const guardEveryAttempts = 10;

/**
 * Forms a new cluster from empty nodes (`cluster.initialNodes`), or joins an existing one (`cluster.join`).
 *
 * On each attempt, a node that is not yet a member sends `hello` to the initial nodes. If it finds a member, it joins
 * that member's cluster as a new node. Otherwise it waits until all initial nodes are reachable and empty. The node
 * whose name sorts first then collects a durable promise for one cluster UUID from each of them, and only then starts
 * the cluster. Two clusters can therefore never form from the same list (H-I6).
 *
 * Formation is blocked if the object store contains another cluster's manifests, or the backup store its backups,
 * because that cluster may be running or waiting to be restored. See docs/spec/formation.md.
 */
export class Formation {
  readonly #options: FormationOptions;
  #busy = false;
  #isGuardPassed = false;
  #hasTriedToJoin = false;
  #blockedReason: FormationRejection | undefined;
  /** The number of attempts since the object store first blocked formation. */
  #attempts = 0;
  #problem: JoinProblem | undefined;
  #waitingFor: string | undefined = 'the other initial nodes';

  constructor(options: FormationOptions) {
    this.#options = options;
  }

  /** Describes what an empty node is waiting for. Undefined once it is a member. */
  get waitingFor(): string | undefined {
    return this.#options.volume.clusterId === undefined ? this.#waitingFor : undefined;
  }

  get obstacle(): Obstacle | undefined {
    const rejection = this.#hasTriedToJoin ? undefined : this.#blockedReason;
    return rejection?.isInUse === true ? { reason: 'storeInUse', message: rejection.message } : undefined;
  }

  /** The reason why the last attempt to join with a region failed. Undefined once this node is a member. */
  get problem(): JoinProblem | undefined {
    return this.#options.volume.clusterId === undefined ? this.#problem : undefined;
  }

  /** Attempts the next step. Call it periodically. It does nothing on a member, or while a step is in progress. */
  async attempt(): Promise<void> {
    if (this.#busy || this.#options.volume.clusterId !== undefined) return;
    this.#busy = true;
    try {
      await this.#step();
    } finally {
      this.#busy = false;
    }
  }

  async onCall(bytes: Uint8Array): Promise<Uint8Array> {
    return encodeJson(await this.#handle(readRequest(bytes)));
  }

  async #handle(request: FormationRequest | undefined): Promise<FormationResponse> {
    const { volume } = this.#options;
    switch (request?.kind) {
      case 'hello':
        if (request.member !== undefined) this.#options.onMemberAddress(request.member);
        return this.#describeSelf(request.member);
      case 'promise':
        if (volume.clusterId === undefined && this.#mayPromise(request.record)) volume.promiseTo(request.record);
        return this.#describeSelf();
      case 'start':
        if (volume.clusterId === undefined && volume.promise?.clusterId === request.clusterId)
          this.#bootstrap(volume.promise);
        return this.#describeSelf();
      case 'join':
      case 'joinRegion': {
        if (volume.clusterId === undefined)
          return { kind: 'refused', message: `node ${this.#options.self().name} is not a member yet` };
        const node = request.kind === 'join' ? request.node : { ...request.node, region: request.region };
        const { machine, supportedLevel = firstLevel } = request;
        return this.#options.admit(machine === undefined ? node : { ...node, machine }, supportedLevel);
      }
      default:
        return { kind: 'refused', message: 'unknown formation request; the nodes run different versions' };
    }
  }

  #describeSelf(sender?: MemberAddress): FormationResponse {
    const { volume, self, moved, supportedLevel, region } = this.#options;
    const node = self();
    const { clusterId, map } = volume;
    if (clusterId !== undefined) {
      const isRemoved = sender?.clusterId === clusterId && map?.nodes.every(({ id }) => id !== sender.nodeId) === true;
      return { kind: 'member', node, clusterId, supportedLevel, moved: moved(), map: isRemoved ? map : undefined };
    }
    if (volume.promise !== undefined)
      return { kind: 'promised', node, clusterId: volume.promise.clusterId, supportedLevel };
    return { kind: 'empty', node, supportedLevel, region };
  }

  /** A node may promise only if its own `cluster.initialNodes` lists it. Being on another node's list is not enough. */
  #mayPromise(record: FormationRecord): boolean {
    if ((record.level ?? firstLevel) < minimumLevel) return false;
    return this.#isInitial() && record.founders.some((founder) => founder.id === this.#options.volume.nodeId);
  }

  #isInitial(): boolean {
    const { initialNodes, self } = this.#options;
    const { name } = self();
    return initialNodes.some((node) => node.name === name);
  }

  async #step(): Promise<void> {
    const { initialNodes, joinAddresses, self, volume } = this.#options;
    const { name } = self();
    const others = initialNodes.filter((node) => node.name !== name);
    const hello = async (address: string): Promise<FormationResponse | undefined> =>
      this.#call(address, { kind: 'hello', name });
    // An initial node may be a former member that lost its volume. It must therefore also contact the nodes that joined
    // later, because they are the only remaining members if the other initial nodes are all empty or there are none.
    const isKnown = (address: string): boolean => initialNodes.some((node) => node.address === address);
    const later = this.#isInitial() ? joinAddresses.filter((address) => !isKnown(address)) : [];
    const [responses, more] = await Promise.all([
      Promise.all(others.map(async (node) => hello(node.address))),
      Promise.all(later.map(hello)),
    ]);
    const members = [...responses, ...more].flatMap((response) => (response?.kind === 'member' ? [response] : []));
    const promised = members.find((member) => member.clusterId === volume.promise?.clusterId);
    // The cluster started while this node was unavailable. This node has promised to take part and has never
    // participated, so it can safely start late.
    if (promised !== undefined && volume.promise !== undefined) return this.#bootstrap(volume.promise);
    const addresses = [...members.map((member) => member.node.addresses.peer), ...joinAddresses];
    if (members.length > 0 || !this.#isInitial())
      return this.#join(addresses.length > 0 ? addresses : others.map((node) => node.address));
    await this.#formWith(others, responses);
  }

  async #formWith(
    others: readonly InitialNode[],
    responses: readonly (FormationResponse | undefined)[],
  ): Promise<void> {
    const missing = others.filter((_, i) => responses[i] === undefined || responses[i]?.kind === 'refused');
    if (missing.length > 0) {
      this.#waitingFor = `unreachable initial nodes: ${missing.map((node) => `${node.name} (${node.address})`).join(', ')}`;
      return;
    }
    const rejection = outdatedNodes(responses) ?? this.#regionConflict(responses) ?? (await this.#checkObjectStore());
    if (rejection !== undefined) {
      this.#waitingFor = rejection;
      return;
    }
    const { initialNodes, self } = this.#options;
    const coordinator = initialNodes.map((node) => node.name).sort()[0];
    this.#waitingFor = `node ${coordinator}, which coordinates cluster formation`;
    if (coordinator === self().name) await this.#coordinate(others, responses);
  }

  /** The initial nodes become the voters of all groups, so they must share a region. */
  #regionConflict(responses: readonly (FormationResponse | undefined)[]): string | undefined {
    const named = responses.map((response) => (response?.kind === 'empty' ? response.region : undefined));
    const regions = new Set([this.#options.region, ...named].filter((region) => region !== undefined));
    if (regions.size <= 1) return undefined;
    return `cluster.initialNodes to list nodes from one region, instead of from ${[...regions].sort().join(' and ')}: nodes of other regions use cluster.join`;
  }

  /**
   * Returns the reason why the object store blocks formation, if any. The store may hold the data of another cluster,
   * which may be lost or still running.
   */
  async #checkObjectStore(): Promise<string | undefined> {
    const { guard, observer } = this.#options;
    if (guard === undefined || this.#isGuardPassed) return undefined;
    if (this.#blockedReason !== undefined && this.#attempts++ % guardEveryAttempts !== 0)
      return this.#blockedReason.message;
    const before = this.#blockedReason?.message;
    this.#waitingFor = before ?? 'confirmation that the object store and the backups do not belong to another cluster';
    this.#blockedReason = await guard.rejectionReason();
    this.#isGuardPassed = this.#blockedReason === undefined;
    const message = this.#blockedReason?.message;
    if (message !== undefined && message !== before) observer.log('error', message);
    return message;
  }

  /** Forms the cluster, once all initial nodes are reachable and empty. */
  async #coordinate(
    others: readonly InitialNode[],
    responses: readonly (FormationResponse | undefined)[],
  ): Promise<void> {
    const { volume } = this.#options;
    const states = responses.flatMap((response) =>
      response?.kind === 'empty' || response?.kind === 'promised' ? [response] : [],
    );
    const peers = states.map(({ node }) => node);
    const level = Math.min(this.#options.supportedLevel, ...states.map((state) => state.supportedLevel ?? firstLevel));
    const record = { ...(this.#reusable(peers) ?? this.#newRecord(peers)), level };
    volume.promiseTo(record);
    const replies = await Promise.all(others.map((node) => this.#call(node.address, { kind: 'promise', record })));
    const allPromised = replies.every(
      (reply) => (reply?.kind === 'promised' || reply?.kind === 'member') && reply.clusterId === record.clusterId,
    );
    if (!allPromised) return;
    this.#bootstrap(record);
    for (const node of others) void this.#call(node.address, { kind: 'start', clusterId: record.clusterId });
  }

  /**
   * Returns the earlier promise if it lists the same nodes, so that an interrupted formation resumes with the same
   * UUID.
   */
  #reusable(others: readonly NodeDescription[]): FormationRecord | undefined {
    const { promise, nodeId } = this.#options.volume;
    const present = [nodeId, ...others.map((node) => node.id)].sort();
    const founders = promise?.founders.map((node) => node.id).sort();
    return JSON.stringify(founders) === JSON.stringify(present) ? promise : undefined;
  }

  #newRecord(others: readonly NodeDescription[]): FormationRecord {
    const { self, initialShards, policy } = this.#options;
    return { clusterId: mintClusterId(this.#options.random), founders: [self(), ...others], initialShards, policy };
  }

  #bootstrap(record: FormationRecord): void {
    const { volume, observer, onBootstrapped } = this.#options;
    volume.joinCluster(record.clusterId);
    observer.log('info', 'cluster formed', {
      clusterId: record.clusterId,
      founders: record.founders.map((node) => node.name),
    });
    onBootstrapped(record);
  }

  async #join(addresses: readonly string[]): Promise<void> {
    const { volume, self, onJoined, observer, supportedLevel, machine, region } = this.#options;
    const node = self();
    const others = addresses.filter((address) => address !== node.addresses.peer);
    const waiting = `a member to accept this node’s join request: ${others.join(', ')}`;
    // Keep showing the previous attempt's failure until this attempt has a result.
    if (!this.#hasTriedToJoin) this.#waitingFor = waiting;
    this.#hasTriedToJoin = true;
    let rejection: Rejection | undefined;
    const failures: string[] = [];
    const joining = { node, supportedLevel, machine };
    const request: FormationRequest =
      region === undefined ? { kind: 'join', ...joining } : { kind: 'joinRegion', region, ...joining };
    for (const address of others) {
      const response = await this.#askToJoin(address, request, (cause) => failures.push(cause));
      if (response?.kind === 'refused') rejection = response;
      if (response?.kind !== 'joined') continue;
      const tooNew = levelRejection(levelOf(response.map), supportedLevel);
      if (tooNew !== undefined) {
        rejection = { message: tooNew };
        continue;
      }
      volume.joinCluster(response.clusterId, response.map);
      observer.log('info', 'joined a cluster as a new node', { clusterId: response.clusterId, through: address });
      onJoined(response.map);
      return;
    }
    this.#waitingFor = rejection?.message ?? [waiting, ...failures.slice(0, 1)].join('; ');
    if (region !== undefined) this.#problem = joinProblem(rejection, failures);
  }

  /**
   * Sends a join request, unless the cluster is below the minimum feature level. A member that does not state its own
   * level would admit this node regardless, so its map is checked first. It returns the map to an unknown member.
   */
  async #askToJoin(
    address: string,
    request: FormationRequest,
    onFailure: (cause: string) => void,
  ): Promise<FormationResponse | undefined> {
    const { peers, self } = this.#options;
    const { name, addresses } = self();
    const greeting = await callNode(peers, address, { kind: 'hello', name }, onFailure);
    if (greeting === undefined) return undefined;
    if (greeting.kind === 'member' && greeting.supportedLevel === undefined) {
      const member = { clusterId: greeting.clusterId, nodeId: 'unknown', address: addresses.peer };
      const response = await callNode(peers, address, { kind: 'hello', name, member }, onFailure);
      if (response?.kind !== 'member') return undefined;
      if (levelOf(response.map) < minimumLevel)
        return { kind: 'refused', reason: 'LevelTooLow', message: belowMinimum };
    }
    return callNode(peers, address, request, onFailure);
  }

  async #call(address: string, request: FormationRequest): Promise<FormationResponse | undefined> {
    return callNode(this.#options.peers, address, request);
  }
}

/** Names the initial nodes that do not support the minimum feature level, if there are any. */
function outdatedNodes(responses: readonly (FormationResponse | undefined)[]): string | undefined {
  const names = responses
    .filter((response) => response?.kind === 'empty' || response?.kind === 'promised')
    .filter(({ supportedLevel = firstLevel }) => supportedLevel < minimumLevel)
    .map(({ node }) => node.name);
  return names.length === 0 ? undefined : `${releaseFor(minimumLevel)} on ${names.join(', ')}`;
}

/**
 * Classifies a failed attempt to join.
 * @param failures the errors of the requests that got no response. gRPC reports TLS errors only as text.
 */
function joinProblem(rejection: Rejection | undefined, failures: readonly string[]): JoinProblem {
  if (rejection !== undefined) return { reason: rejection.reason ?? 'Rejected', message: rejection.message };
  const tls = failures.find((cause) => cause.includes('certificate'));
  return tls === undefined
    ? { reason: 'Unreachable', message: failures[0] ?? 'cluster.join has no address of another node' }
    : { reason: 'CertificateRejected', message: `${tls}; all regions need the same CA` };
}
