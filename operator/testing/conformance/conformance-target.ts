// SPDX-License-Identifier: Apache-2.0
import type { KubeApi } from '../../src/ports/kube-api.ts';

/**
 * The Kubernetes cluster that the scenarios run on. It is either the simulated cluster (`KubeDouble`) or a real
 * cluster.
 */
export interface ConformanceTarget {
  readonly api: KubeApi;
  /**
   * Lets the cluster make progress. The simulated cluster runs until nothing changes. For a real cluster, this waits
   * about 250 ms.
   */
  settle(): Promise<void>;
  /**
   * The maximum number of `settle` calls while a scenario waits for an expected change. A real cluster needs about 300.
   */
  readonly maxSettles: number;
  /** The number of `settle` calls after which a scenario concludes that an unwanted change has not happened. */
  readonly quietSettles: number;
  /** An image that needs no arguments and runs until it is stopped. */
  readonly image: string;
  /** An image that cannot be pulled. */
  readonly brokenImage: string;
  /** Whether volumes of the default storage class can grow. */
  readonly growsVolumes: boolean;
}
