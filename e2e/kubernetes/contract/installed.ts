// SPDX-License-Identifier: Apache-2.0
import { inject } from 'vitest';
import type { ObjectStore, Quota } from './provider.ts';

/** The environment that the global setup prepared for all scenarios. */
export interface Installed {
  readonly kubeconfig: string;
  readonly tag: string;
  readonly nextTag: string;
  /** The name of the kind cluster, or undefined for an existing Kubernetes cluster. */
  readonly kindCluster?: string | undefined;
  /** The namespace that all scenarios share, or undefined if each scenario creates its own namespace. */
  readonly namespace?: string | undefined;
  /** The resource quota for each scenario's pods, or undefined if there is none. */
  readonly quota?: Quota | undefined;
  /** True if the CRD is already installed and is not managed by the operator's chart. */
  readonly ownCrd: boolean;
  readonly objectStore?: Omit<ObjectStore, 'stop' | 'start'> | undefined;
}

declare module 'vitest' {
  interface ProvidedContext {
    kubernetes: Installed;
  }
}

export function installed(): Installed {
  return inject('kubernetes');
}
