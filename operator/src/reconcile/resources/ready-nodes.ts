// SPDX-License-Identifier: Apache-2.0
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { routedLabel } from '../../desired/names.ts';
import { ClusterError, TokenRejectedError } from '../../ports/cluster-api.ts';
import type { Logger } from '../../ports/logger.ts';
import type { Caches } from '../kube/caches.ts';
import { isTrue } from '../kube/kube-views.ts';
import { nodeAddress } from '../observe/query-nodes.ts';
import { unavailable } from './resource-kind.ts';
import type { Unavailable } from './resource-kind.ts';

const maxAttempts = 3;

/** Chooses the node through which a resource is synced. */
export class ReadyNodes {
  readonly #caches: Caches;
  readonly #logger: Logger;
  /** Selects the node for the next call. It advances after a failure, so that a failed node is avoided. */
  #turn = 0;

  constructor(caches: Caches, logger: Logger) {
    this.#caches = caches;
    this.#logger = logger;
  }

  /**
   * Runs `work` with the address of a ready node, and retries on the next one after a ClusterError. The messages name no
   * node, because each new message costs one status write per resource.
   */
  async run<T>(cluster: ShortLinkCluster, work: (address: string) => Promise<T>): Promise<T | Unavailable> {
    if (cluster.spec.paused) return unavailable('reconciliation of the cluster is paused');
    const { namespace = '', name } = cluster.metadata;
    const addresses = this.#caches
      .of({ namespace, name })
      .pods.filter(
        ({ metadata, status }) => isTrue(status?.conditions, 'Ready') && metadata.labels?.[routedLabel] !== 'false',
      )
      .flatMap((pod) => nodeAddress(pod) ?? [])
      .toSorted();
    for (let attempt = 1, turn = this.#turn; ; attempt++) {
      const address = addresses[turn % addresses.length];
      if (address === undefined) return unavailable('the cluster has no ready pod');
      try {
        return await work(address);
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error;
        this.#turn = ++turn;
        if (attempt < maxAttempts) continue;
        this.#logger.warn('a request failed on every attempt', { cluster: `${namespace}/${name}`, error });
        const isToken = error instanceof TokenRejectedError;
        return unavailable(isToken ? 'the nodes reject the admin token' : 'requests fail; see the operator’s log');
      }
    }
  }
}
