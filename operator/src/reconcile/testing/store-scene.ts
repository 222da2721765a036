// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';
import type { Pod } from '../../../testing/kinds/workloads.ts';
import { objectStoreAnnotation } from '../../desired/names.ts';
import type { JoinProblem, NodeReport } from '../../ports/cluster-api.ts';
import { clusters } from '../kube/watched.ts';
import { RollbackScene } from './rollback-scene.ts';

const key = { namespace: 'default', name: 'links' };
const never = new AbortController().signal;
const firstRegionAddress = 'links-eu.example:8083';
/** The only store whose bucket does not exist. */
export const mistypedUrl = 's3://typo/links';

export function storeOf({ metadata }: Pod): string | undefined {
  return metadata.annotations?.[objectStoreAnnotation];
}

/**
 * A `RollbackScene` whose nodes treat object stores as real ones do. A store passes the check if it exists and the
 * cluster has no objects elsewhere, and the nodes then write to it at once.
 */
export class StoreScene extends RollbackScene {
  /** The store that has the cluster's objects. */
  usedUrl: string | undefined;
  /** Whether no store can be reached. */
  hasOutage = false;
  /** The store of each pod that has tried to start. */
  readonly givenUrls = new Set<string | undefined>();
  /** Why no pod starts, if there is a reason. */
  waitReason: string | undefined;
  /** The stores with which nodes have formed or joined the cluster. */
  readonly foundingUrls = new Set<string | undefined>();

  constructor(seed = 1) {
    super(seed);
    const { nodes } = this.scene;
    nodes.problemsOf = (pod) => this.#problemsOf(pod);
    nodes.obstacleOf = (pod) =>
      this.usedUrl !== undefined && storeOf(pod) === undefined
        ? { reason: 'noObjectStore', message: 'set objectStore.url' }
        : undefined;
    nodes.joinProblem = (pod) => this.#joinProblem(pod);
    nodes.scripted.waitReason = (pod) => {
      this.givenUrls.add(storeOf(pod));
      return this.waitReason;
    };
  }

  /** Adds the nodes of another region, which have written to `url`, and makes the resource join them. */
  async joinCluster(url: string, spec: object): Promise<void> {
    const { nodes } = this.scene;
    nodes.model.regions = { homes: ['eu'], readers: 2 };
    for (const ordinal of [0, 1, 2]) nodes.model.join(`links-eu-${ordinal}`, nodes.supportedLevel, 'eu');
    this.#write(url);
    await this.scene.want({ tls: { mode: 'Disabled' }, region: { name: 'us', join: [firstRegionAddress] }, ...spec });
  }

  /** Lets Kubernetes and the nodes run, but not the operator. */
  async runWithoutOperator(): Promise<void> {
    const { double, nodes } = this.scene;
    for (let second = 0; second < 10; second++) {
      await double.run(1000);
      nodes.step();
      for (const pod of nodes.scripted.running.values()) this.#problemsOf(pod);
    }
  }

  async loseStatus(): Promise<void> {
    const { metadata, apiVersion, kind } = await this.scene.cluster();
    const object = { apiVersion, kind, metadata: { name: metadata.name, namespace: key.namespace }, status: {} };
    const options = { fieldManager: 'shortlink-operator', force: true, subresource: 'status' } as const;
    await this.scene.kubectl.apply(clusters, object, options, never);
    assert((await this.scene.cluster()).status?.objectStore === undefined, 'the status must be empty');
  }

  #write(url: string): void {
    this.usedUrl = url;
    const shard = { shard: 1, waiting: 0, oldestStartMs: undefined, chunkCount: 1, chunkBytes: 1 };
    this.scene.nodes.uploadReports = [shard];
  }

  #problemsOf(pod: Pod): NodeReport['problems'] {
    const url = storeOf(pod);
    if (url === undefined) return [];
    const nodes = [pod.metadata.name];
    const unchecked = { reason: 'ObjectStoreUnchecked', message: 'the check has not passed yet', nodes } as const;
    if (this.hasOutage || url === mistypedUrl || url !== (this.usedUrl ?? url))
      return [unchecked, { reason: 'ObjectStoreFailing', message: 'correct objectStore.url', nodes }];
    if (this.scene.nodes.model.shards.length === 0) return [unchecked];
    this.#write(url);
    return [];
  }

  #joinProblem(pod: Pod): JoinProblem | undefined {
    const config = defined(this.configOf(pod), 'the configuration of a pod');
    const forms = !config.includes('cluster.initialNodes: []') && storeOf(pod) !== mistypedUrl;
    if (!forms && !config.includes(firstRegionAddress)) return { reason: 'Unreachable', message: 'no cluster' };
    this.foundingUrls.add(storeOf(pod));
    return undefined;
  }
}
