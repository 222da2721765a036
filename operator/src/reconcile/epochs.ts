// SPDX-License-Identifier: Apache-2.0
// Lets nodes refuse the orders of an operator that is not the leader any more.
import type { ClusterApi } from '../ports/cluster-api.ts';

/**
 * The epochs of this operator's admin commands: one for each cluster and region, taken once per term of leadership.
 * When another operator takes a later epoch, the cluster rejects the commands of this one (K-I10).
 */
export class Epochs {
  readonly #byScope = new Map<string, number>();

  /**
   * Returns the epoch for a cluster, and takes one the first time. `scope` contains the ID that the nodes report, so that a
   * recreated cluster of the same name gets an epoch of its own.
   */
  async of(
    scope: string,
    { clusterApi, address }: { readonly clusterApi: ClusterApi; readonly address: string },
    signal: AbortSignal,
  ): Promise<number> {
    const known = this.#byScope.get(scope);
    if (known !== undefined) return known;
    const taken = await clusterApi.takeEpoch(address, signal);
    this.#byScope.set(scope, taken);
    return taken;
  }
}
