// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { nodeName } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { encodeJson } from '../../core/cluster/map-codec.ts';
import { isReader } from '../../core/cluster/regions.ts';
import type { ChunkCopies } from '../../ports/chunk-peers.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ColdTier } from '../../ports/cold-tier.ts';
import type { ForwardKind, ForwardRequest, ForwardStatus, Peers } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import type { SearchEndpoint } from '../../ports/search-index.ts';
import type { EngineEvent, EngineObserver } from '../contract/engine-observer.ts';
import type { NoResult } from '../wire/admin-response.ts';
import { errorPayload } from '../wire/respond.ts';
import type { Respond } from '../wire/respond.ts';
import { readModes } from '../wire/shard-payload.ts';
import { ColdChecks } from './cold-checks.ts';
import { departureTexts } from './departure.ts';
import type { Forwarder } from './forwarder.ts';
import type { GatewayLeases } from './gateway-leases.ts';
import { noLease, readLeased, serveGateway } from './leased-read.ts';
import type { QuorumLossDetector } from './quorum-loss-detector.ts';
import { readCopy } from './read-copy.ts';
import { inSameRegion, replicaNodes } from './replica-choices.ts';
import type { Replica } from './replica.ts';
import type { Replicas } from './replicas.ts';

export interface RoutedRequest {
  readonly kind: ForwardKind;
  readonly shard: ShardId;
  readonly payload: Uint8Array;
  readonly timeoutMs: number;
  readonly hops: number;
  /** The node that forwarded the request. The request is never forwarded back to it. */
  readonly from?: NodeId | undefined;
}

/** A request that originates in this node's engine; see `call`. */
export interface InternalRequest {
  readonly kind: ForwardKind;
  readonly shard: ShardId;
  readonly payload: Uint8Array;
  readonly timeoutMs?: number;
}

const callTimeoutMs = 3_000;

/** Executes control commands on a group's leader. */
export interface Control {
  execute(replica: Replica, payload: Uint8Array, respond: Respond): void;
}

export interface RouterOptions {
  readonly nodeId: NodeId;
  readonly replicas: Replicas;
  readonly forwarder: Forwarder;
  readonly gatewayLeases: Pick<GatewayLeases, 'use'>;
  readonly clock: Clock;
  /** Returns the time used for expiry checks, or 0 while the clock is untrusted. */
  readonly readNowMs: () => number;
  readonly random: Random;
  readonly observer: EngineObserver;
  readonly map: () => ClusterMap | undefined;
  readonly peers: Pick<Peers, 'isConnected'>;
  /** Identifies the nodes that traffic should avoid, even if they are connected. */
  readonly ring: { isSilent(node: NodeId): boolean };
  readonly quorumLoss: Pick<QuorumLossDetector, 'has'>;
  readonly control: Control;
  readonly coldTier: ColdTier;
  readonly chunkCopies: ChunkCopies;
  readonly search?: SearchEndpoint | undefined;
}

const forwardEvents = {
  ok: 'forwardOk',
  unavailable: 'forwardUnavailable',
  overloaded: 'forwardOverloaded',
  timeout: 'forwardTimeout',
  refused: 'forwardRefused',
} as const satisfies Record<ForwardStatus, EngineEvent>;

const writeEvents = {
  ok: 'writeCommitted',
  unavailable: 'writeUnavailable',
  overloaded: 'writeOverloaded',
  timeout: 'writeTimeout',
  refused: 'writeRefused',
} as const satisfies Record<ForwardStatus, EngineEvent>;

function isStaleRead({ kind, payload }: RoutedRequest): boolean {
  return kind === 'read' && payload[0] === readModes.stale;
}

/**
 * Serves each request locally, or forwards it to another node.
 *
 * Writes and control commands go to the shard's leader. Reads use the local replica if it can serve them, and otherwise
 * another replica. If the leader is unknown, the request goes to any replica, which routes it further, for at most
 * `limits.forwardMaxHops` hops.
 */
export class Router {
  readonly #options: RouterOptions;
  readonly #coldChecks: ColdChecks;
  /** For each shard without a local replica, this holds the node that served the shard's last request. */
  readonly #leaderByShard = new Map<ShardId, NodeId>();

  constructor(options: RouterOptions) {
    this.#options = options;
    this.#coldChecks = new ColdChecks(options.coldTier, options.clock);
  }

  route(request: RoutedRequest, respond: Respond): void {
    if (request.kind === 'copy') return readCopy(this.#options.chunkCopies, request.payload, respond);
    if (request.kind === 'search') return void this.#search(request, respond);
    if (request.kind === 'map') return respond('ok', encodeJson(this.#options.map() ?? null));
    const { departure } = this.#options.replicas;
    if (departure === 'lost' || (departure === 'survivor' && !isStaleRead(request)))
      return respond('unavailable', errorPayload(departureTexts[departure]), { lacksQuorum: true, isSalvaged: true });
    const replica = this.#options.replicas.byShard.get(request.shard);
    if (request.kind === 'read' && request.payload[0] === readModes.lease)
      return this.#readLeased(replica, request, respond);
    if (request.kind === 'read' && request.payload[0] === readModes.gateway)
      return serveGateway(replica, request.payload.subarray(1), respond);
    if (request.kind === 'read') return this.#read(replica, request, respond);
    if (replica?.isLeader !== true || !replica.healthy) return this.#toLeader(request, respond);
    if (request.kind === 'control') return this.#options.control.execute(replica, request.payload, respond);
    const counted: Respond = (status, payload, notes) => {
      this.#options.observer.count(writeEvents[status]);
      respond(status, payload, notes);
    };
    this.#write(replica, request, counted);
  }

  /** Sends a request to the replica on a specific node, which may be this one. That node does not forward it. */
  routeTo(node: NodeId, request: Omit<RoutedRequest, 'hops'>, respond: Respond): void {
    const direct = { ...request, hops: limits.forwardMaxHops };
    if (node === this.#options.nodeId) this.route(direct, respond);
    else this.sendToNode(node, direct, respond);
  }

  /** Routes an internal request, and resolves with the result, or undefined if the status is not `ok`. */
  async call(request: InternalRequest): Promise<Uint8Array | undefined> {
    const reply = await this.submit(request);
    return typeof reply === 'string' ? undefined : reply;
  }

  /** Like `call`, but reports whether a failed request may have taken effect. */
  async submit({ timeoutMs = callTimeoutMs, ...request }: InternalRequest): Promise<Uint8Array | NoResult> {
    const { promise, resolve } = Promise.withResolvers<Uint8Array | NoResult>();
    this.route({ ...request, timeoutMs, hops: 0 }, (status, reply) => {
      if (status === 'ok') resolve(reply);
      else resolve(status === 'timeout' ? status : 'unavailable');
    });
    return promise;
  }

  /** Proposes a write, after looking up any cold rows that it depends on. */
  #write(replica: Replica, request: RoutedRequest, respond: Respond): void {
    const deadlineMs = this.#options.clock.monotonicMs() + request.timeoutMs;
    const add = (payload: Uint8Array): void => {
      replica.addWrite({ payload, deadlineMs, respond });
      this.#options.replicas.activate(replica);
    };
    const check = replica.machine.coldCheck(request.payload);
    if (check === undefined) return add(request.payload);
    this.#coldChecks.run(check, deadlineMs, (outcome) => {
      if (outcome.kind === 'complete') add(outcome.payload);
      else respond(outcome.status, errorPayload(outcome.message));
    });
  }

  /** Sends a request to a specific node, whether or not it leads the shard. Fails immediately if the node is DOWN. */
  sendToNode(node: NodeId, request: RoutedRequest, respond: Respond): void {
    const { peers, ring, map } = this.#options;
    if (!peers.isConnected(node) || ring.isSilent(node))
      return respond('unavailable', errorPayload(`node ${nodeName(map(), node)} is unreachable from this node`));
    const { kind, shard, payload, timeoutMs, hops } = request;
    this.#options.forwarder.forward(node, { kind, shard, payload, timeoutMs, hops }, respond);
    this.#options.replicas.wake();
  }

  async #search({ payload, timeoutMs }: RoutedRequest, respond: Respond): Promise<void> {
    const response = await this.#options.search?.(payload, timeoutMs);
    if (response === undefined) respond('unavailable', errorPayload('this node has no usable search index'));
    else respond('ok', response);
  }

  /** Returns the node that leads a shard, as far as this node knows. */
  leaderOf(shard: ShardId): NodeId | undefined {
    const replica = this.#options.replicas.byShard.get(shard);
    if (replica === undefined) return this.#leaderByShard.get(shard);
    return replica.lead === 0 ? undefined : this.#options.replicas.locations.nodeOf(shard, replica.lead);
  }

  #read(replica: Replica | undefined, request: RoutedRequest, respond: Respond): void {
    const [mode] = request.payload;
    const isStale = mode === readModes.stale;
    const isHot = mode === readModes.hot;
    if (isStale && replica?.canRead !== true) return this.#toAnyReplica(request, respond);
    if (replica?.canRead !== true || (!isStale && this.#options.quorumLoss.has(request.shard)))
      return this.#toReplica(request, respond);
    if (!isStale && replica.isBehind) return this.#toLeader(request, respond);
    const payload = request.payload.subarray(1);
    const deadlineMs = this.#options.clock.monotonicMs() + request.timeoutMs;
    const execute = (to: Respond): void =>
      this.#coldChecks.read(replica, { payload, isHot, isStale, deadlineMs, nowMs: this.#options.readNowMs }, to);
    if (isStale) return this.#readStale(replica, { execute, deadlineMs }, respond);
    // The result may include link changes that are not released yet. If so, delay the response until those changes are
    // released.
    const whenReleased: Respond = (status, result) => {
      const isChanging = (code: string): boolean => replica.leases.isChanging(code);
      if (status !== 'ok' || !replica.leases.isWaiting || !replica.machine.readRevealsChange(payload, isChanging))
        return respond(status, result);
      replica.leases.whenReleased(replica.machine.appliedIndex, {
        released: () => respond(status, result),
        failed: (message) => respond('unavailable', errorPayload(message)),
        deadlineMs,
      });
    };
    replica.reads.add({
      ready: () => {
        if (replica.healthy) execute(whenReleased);
        else
          respond(
            'unavailable',
            errorPayload('the replica stopped serving because its state diverged from the leader’s'),
          );
      },
      failed: (message) => respond('unavailable', errorPayload(message)),
      deadlineMs,
    });
    this.#options.replicas.activate(replica);
  }

  /** A stale read waits only for the next turn, and only if the replica has deferred committed entries. */
  #readStale(
    replica: Replica,
    { execute, deadlineMs }: { readonly execute: (to: Respond) => void; readonly deadlineMs: number },
    respond: Respond,
  ): void {
    const serve = (): void => {
      const ageMs = replica.leases.ageMs;
      execute((status, result) => respond(status, result, { ageMs }));
    };
    const index = replica.deferredIndex;
    // The replicas of a salvaged node are closed, but have applied their logs and still serve these reads.
    if (index === undefined) return serve();
    const ready = (): void => {
      if (replica.isClosed || !replica.healthy) respond('unavailable', errorPayload('the replica has stopped serving'));
      else serve();
    };
    replica.reads.addAt(index, { ready, failed: ready, deadlineMs });
    this.#options.replicas.activate(replica);
  }

  /** Serves a read under the local replica's lease, or forwards it to one other replica in this region. */
  #readLeased(replica: Replica | undefined, request: RoutedRequest, respond: Respond): void {
    const { clock, readNowMs, random, ring, map } = this.#options;
    if (replica?.canRead === true && replica.leases.isHeld) {
      const payload = request.payload.subarray(1);
      const read = { payload, isHot: false, deadlineMs: clock.monotonicMs() + request.timeoutMs, nowMs: readNowMs };
      return readLeased(replica.leases, payload, (to) => this.#coldChecks.read(replica, read, to), respond);
    }
    // Within one region, a local replica without a lease confirms the read, so that it can use its cache.
    const isLocal = request.hops > 0 || (replica?.canRead === true && map()?.regions === undefined);
    const nodes = isLocal ? [] : this.#replicasInRegion(request).filter((node) => !ring.isSilent(node));
    const node = nodes[random.int(Math.max(1, nodes.length))];
    if (node === undefined) return respond('unavailable', errorPayload(noLease));
    this.#options.gatewayLeases.use(request.shard, nodes);
    this.sendToNode(node, { ...request, hops: 1 }, respond);
  }

  /** Returns the connected nodes in this region that have a replica of the shard. */
  #replicasInRegion({ shard }: RoutedRequest): readonly NodeId[] {
    const { map, nodeId, peers } = this.#options;
    const others = replicaNodes(map(), shard, true).filter((node) => node !== nodeId && peers.isConnected(node));
    return inSameRegion(map(), nodeId, others);
  }

  #toLeader(request: RoutedRequest, respond: Respond): void {
    const leader = this.leaderOf(request.shard);
    if (leader !== undefined && leader !== this.#options.nodeId)
      return this.#forwardWithFallback(leader, request, respond);
    // Try another replica, which may know the leader. A local replica that has not joined the group yet, or has left
    // the group, never learns which replica leads.
    this.#toReplica(request, respond);
  }

  /**
   * Forwards a stale read, preferring replicas in this region. If no replica is known to be responsive, the read is
   * sent to all candidates and the first success wins. This is necessary because, without a quorum, this node cannot
   * tell which connected nodes are hung.
   */
  #toAnyReplica(request: RoutedRequest, respond: Respond): void {
    const near = this.#options.map()?.regions === undefined ? [] : this.#replicasInRegion(request);
    const isConnected = (node: NodeId): boolean => this.#options.peers.isConnected(node);
    const nodes = near.length > 0 ? near : this.#otherReplicas(request).filter(isConnected);
    const known = this.#leaderByShard.get(request.shard);
    if (request.hops > 0 || nodes.length === 0 || (known !== undefined && (near.length === 0 || near.includes(known))))
      return this.#toReplica(request, respond);
    let pending = nodes.length;
    const onReply: Respond = (status, reply, notes) => {
      if (pending === 0) return;
      pending = status === 'ok' ? 0 : pending - 1;
      if (pending === 0) respond(status, reply, notes);
    };
    for (const node of nodes) this.#forward(node, request, onReply);
  }

  #otherReplicas(request: RoutedRequest): readonly NodeId[] {
    const nodes = replicaNodes(this.#options.map(), request.shard, isStaleRead(request));
    return nodes.filter((node) => node !== this.#options.nodeId && node !== request.from);
  }

  #toReplica(request: RoutedRequest, respond: Respond): void {
    const node = this.#replicaFor(request, []);
    if (node !== undefined) return this.#forwardWithFallback(node, request, respond);
    const what = request.shard === metaShardId ? 'the meta group' : `shard ${request.shard}`;
    this.#reject(request, `no replica of ${what} is reachable from this node`, respond);
  }

  /**
   * Forwards a request. If the target cannot reach a quorum, tries the other replicas, which may still form a quorum
   * among themselves.
   * @param partitioned the nodes that were already tried and cannot reach a quorum.
   */
  #forwardWithFallback(
    node: NodeId,
    request: RoutedRequest,
    respond: Respond,
    partitioned: readonly NodeId[] = [],
  ): void {
    const { clock } = this.#options;
    const deadlineMs = clock.monotonicMs() + request.timeoutMs;
    this.#forward(node, request, (status, reply, notes) => {
      const timeoutMs = deadlineMs - clock.monotonicMs();
      const tried = [...partitioned, node];
      // Only the originating node tries other replicas. Otherwise every hop would repeat the search.
      const mayTryOthers = notes?.lacksQuorum === true && request.hops === 0 && timeoutMs > 0;
      const next = mayTryOthers ? this.#replicaFor(request, tried) : undefined;
      if (next === undefined) respond(status, reply, notes);
      else this.#forwardWithFallback(next, { ...request, timeoutMs }, respond, tried);
    });
  }

  /** Returns the node whose replica should handle a request, or undefined if no candidate remains. */
  #replicaFor(request: RoutedRequest, partitioned: readonly NodeId[]): NodeId | undefined {
    const nodes = this.#otherReplicas(request).filter((node) => !partitioned.includes(node));
    const near = nodes.filter((node) => this.#options.peers.isConnected(node));
    const responsive = near.filter((node) => !this.#options.ring.isSilent(node));
    const candidates = responsive.length > 0 ? responsive : near.length > 0 || partitioned.length > 0 ? near : nodes;
    const known = this.#leaderByShard.get(request.shard);
    return known !== undefined && candidates.includes(known)
      ? known
      : candidates[this.#options.random.int(Math.max(1, candidates.length))];
  }

  /** Rejects a request that cannot be forwarded to any node. */
  #reject({ shard }: RoutedRequest, message: string, respond: Respond): void {
    if (!this.#options.quorumLoss.has(shard)) return respond('unavailable', errorPayload(message));
    const what = shard === metaShardId ? 'the meta group' : `shard ${shard}`;
    respond('unavailable', errorPayload(`this node cannot reach a quorum of ${what}: only stale reads are available`), {
      lacksQuorum: true,
    });
  }

  #forward(node: NodeId, request: RoutedRequest, respond: Respond): void {
    if (request.hops >= limits.forwardMaxHops)
      return this.#reject(request, 'the request was forwarded too many times during a leader change', respond);
    // A request to a disconnected node would be lost, and the client would wait until the deadline.
    if (!this.#options.peers.isConnected(node)) {
      this.#leaderByShard.delete(request.shard);
      const name = nodeName(this.#options.map(), node);
      return this.#reject(request, `the shard’s leader, node ${name}, is unreachable from this node`, respond);
    }
    const { kind, shard, payload, timeoutMs } = request;
    const forwarded: Omit<ForwardRequest, 'id'> = { kind, shard, payload, timeoutMs, hops: request.hops + 1 };
    this.#options.forwarder.forward(node, forwarded, (status, reply, notes) => {
      if (status !== 'ok') this.#leaderByShard.delete(shard);
      else if (!isReader(this.#options.map(), shard, node)) this.#leaderByShard.set(shard, node);
      this.#options.observer.count(forwardEvents[status]);
      respond(status, reply, notes);
    });
    this.#options.replicas.wake();
  }
}
