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
  /** The number of `settle` calls to wait for an expected change before failing; about 300 for a real cluster. */
  readonly maxSettles: number;
  /** The number of `settle` calls to wait before concluding that an unwanted change does not happen. */
  readonly quietSettles: number;
  /** An image that needs no arguments and runs until it is stopped. */
  readonly image: string;
  /** An image that cannot be pulled. */
  readonly brokenImage: string;
  /** Whether volumes of the default storage class can grow. */
  readonly growsVolumes: boolean;
}
