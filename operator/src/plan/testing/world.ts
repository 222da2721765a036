// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { ClusterModel } from '../../../testing/cluster-model.ts';
import type { Intent } from '../intent.ts';
import type { ClaimState, Observed, PodState, ClusterState } from '../observed.ts';
import type { Action } from '../step.ts';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };
type Pod = Mutable<PodState> & { startsIn: number };
type Claim = Mutable<ClaimState> & { data: string | undefined };
const volumeBytes = 1000;

/** A minimal model of Kubernetes and a cluster for planner tests. Each call to `step` makes one change. */
export class World {
  replicas: number | undefined;
  readonly pods = new Map<number, Pod>();
  readonly claims = new Map<number, Claim>();
  readonly cluster = new ClusterModel();
  template: string;
  /** Pods of these templates never become ready. */
  readonly bad = new Set<string>();
  /** Whether containers occasionally crash and restart in place. */
  crashes = false;
  /** Whether replacing a pod restores its connections. */
  restartsHeal = false;
  #ids = 0;
  readonly #name: string;
  readonly #chance: () => number;

  constructor(intent: Intent, chance: () => number) {
    this.#name = intent.name;
    this.template = intent.templateHash;
    this.#chance = chance;
  }

  /** Returns a snapshot, which later changes do not affect. */
  observe(): Observed {
    const { replicas } = this;
    const clusterState = this.#storeState();
    return {
      nowMs: 0,
      outdatedObjects: [],
      strayObjects: [],
      statefulSet:
        replicas === undefined
          ? undefined
          : { uid: 'set', resourceVersion: '1', replicas, isObserved: true, claimBytes: volumeBytes, createdMs: 0 },
      pods: [...this.pods.values()].map((pod) => ({ ...pod })),
      claims: [...this.claims.values()].map((claim) => ({ ...claim })),
      kubeNodes: [],
      certificates: undefined,
      clusterState,
    };
  }

  #storeState(): ClusterState | undefined {
    const { nodes, shards, shardReplicas } = this.cluster;
    // Without a leader of the meta group, no node can report the state of the cluster.
    const [meta] = shards;
    if (meta === undefined ? nodes.length === 0 : !this.cluster.hasQuorum(meta)) return undefined;
    const facts = {
      zone: '',
      version: undefined,
      chunksHeld: 0,
      chunkBytes: 0,
      diskFreeBytes: 1000,
      objectStoreProblem: undefined,
    };
    return {
      clusterId: 'c',
      mapEpoch: 1,
      ringEpoch: 1,
      operatorEpoch: 1,
      shardReplicas,
      nodes: nodes.map((node) => ({ ...node, ...facts, disconnectedFrom: this.cluster.disconnectedFrom(node.id) })),
      shards: shards.map(({ id, replicas, leader }) => {
        const voters = replicas.map((nodeId) => ({ nodeId, isLearner: false, lagEntries: 0 }));
        return { id, leaderNodeId: leader, replicas: voters };
      }),
      brake: '',
      chunks: { total: 0, underReplicated: 0, moving: 0 },
      level: undefined,
    };
  }

  /** Applies an action as the API server or the cluster would. Actions on deleted objects have no effect. */
  act(action: Action): void {
    if (action.kind === 'setReplicas') this.replicas = action.replicas;
    else if (action.kind === 'deletePod') {
      const pod = [...this.pods.values()].find(({ uid }) => uid === action.version.uid);
      if (pod !== undefined) this.#terminatePod(pod);
    } else if (action.kind === 'deleteClaim') {
      const claim = [...this.claims.values()].find(({ uid }) => uid === action.version.uid);
      if (claim !== undefined) claim.isDeleting = true;
    } else if (action.kind === 'recordNode') {
      const claim = [...this.claims.values()].find(({ name }) => name === action.claim);
      if (claim !== undefined) Object.assign(claim, { nodeId: action.nodeId, clusterId: action.clusterId });
    } else if (action.kind === 'holdNode') this.cluster.node(action.nodeId).isHeld = true;
    else if (action.kind === 'releaseNode') this.cluster.node(action.nodeId).isHeld = false;
    else if (action.kind === 'markNodeOut') this.cluster.node(action.nodeId).isDraining = true;
    else if (action.kind === 'removeNode') this.cluster.node(action.nodeId).isDraining = true;
    else if (action.kind === 'cancelRemoveNode') this.cluster.node(action.nodeId).isDraining = false;
    else if (action.kind === 'transferLeadership')
      defined(this.cluster.shards[action.shard], 'the shard of the leadership transfer').leader = action.toNodeId;
    else throw new Error(`the model does not support the action ${action.kind}`);
  }

  /** Makes one random change. */
  step(): void {
    const moves = [
      () => this.#pods(),
      () => this.#startOnePod(),
      () => this.#finishOneDeletion(),
      () => this.cluster.drain(),
      () => this.cluster.elect(),
    ];
    if (this.crashes && this.#chance() < 0.03) this.#crash();
    defined(moves[Math.floor(this.#chance() * moves.length)], 'the randomly chosen change')();
  }

  #crash(): void {
    const running = [...this.pods.values()].filter(({ isReady }) => isReady);
    const pod = running[Math.floor(this.#chance() * running.length)];
    if (pod === undefined) return;
    pod.isReady = false;
    pod.isStopped = true;
    pod.problem = 'CrashLoopBackOff';
    pod.startsIn = 3;
    this.#markNodeDown(pod);
  }

  #markNodeDown({ ordinal }: Pod): void {
    const claim = this.claims.get(ordinal);
    for (const node of this.cluster.nodes) if (node.id === claim?.data) node.liveness = 'down';
  }

  #terminatePod(pod: Pod): void {
    const id = this.claims.get(pod.ordinal)?.data;
    if (this.restartsHeal && id !== undefined)
      this.cluster.partitions = this.cluster.partitions.filter((pair) => !pair.includes(id));
    pod.isDeleting = true;
    pod.isReady = false;
    this.#markNodeDown(pod);
  }

  /** Runs one step of the StatefulSet controller. */
  #pods(): void {
    const replicas = this.replicas ?? 0;
    for (let ordinal = 0; ordinal < replicas; ordinal++) {
      if (this.pods.has(ordinal) || this.claims.get(ordinal)?.isDeleting === true) continue;
      const uid = `pod-${this.#ids++}`;
      const at = { uid, resourceVersion: '1', ordinal };
      const pod = {
        ...at,
        name: `${this.#name}-${ordinal}`,
        templateHash: this.template,
        isReady: false,
        isDeleting: false,
      };
      this.pods.set(ordinal, {
        ...pod,
        kubeNode: 'machine',
        zone: 'z',
        isFenced: false,
        isStopped: this.bad.has(this.template),
        problem: this.bad.has(this.template) ? 'ErrImagePull' : undefined,
        waitsFor: undefined,
        isInMesh: false,
        startsIn: 2,
      });
      if (!this.claims.has(ordinal)) this.claims.set(ordinal, this.#newClaim(ordinal));
      return;
    }
    const above = [...this.pods.values()].find((pod) => pod.ordinal >= replicas && !pod.isDeleting);
    if (above !== undefined) this.#terminatePod(above);
  }

  #newClaim(ordinal: number): Claim {
    const uid = `claim-${this.#ids++}`;
    const size = { requestedBytes: volumeBytes, capacityBytes: volumeBytes, canGrow: true, resizeProblem: undefined };
    const made = { hadVolume: true, storageClass: 'standard', createdMs: 0 };
    const state = {
      ...made,
      isOwnedByCluster: false,
      isLost: false,
      isDeleting: false,
      nodeId: undefined,
      data: undefined,
    };
    return { uid, resourceVersion: '1', name: `data-${this.#name}-${ordinal}`, ordinal, ...size, ...state };
  }

  #startOnePod(): void {
    for (const pod of this.pods.values()) {
      if (pod.isReady || pod.isDeleting || this.bad.has(pod.templateHash) || pod.startsIn-- > 0) continue;
      const claim = defined(this.claims.get(pod.ordinal), 'the volume claim of the pod');
      // A removed node cannot rejoin, so its pod stays unready.
      if (claim.data !== undefined && this.cluster.forgotten.has(claim.data)) continue;
      claim.data ??= this.cluster.join(pod.name);
      this.cluster.node(claim.data).liveness = 'alive';
      pod.isReady = true;
      pod.isStopped = false;
      pod.problem = undefined;
      return;
    }
  }

  #finishOneDeletion(): void {
    for (const pod of this.pods.values()) {
      if (!pod.isDeleting) continue;
      this.pods.delete(pod.ordinal);
      return;
    }
    for (const claim of this.claims.values()) {
      if (!claim.isDeleting || this.pods.has(claim.ordinal)) continue;
      this.claims.delete(claim.ordinal);
      return;
    }
  }
}
