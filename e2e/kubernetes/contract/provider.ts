// SPDX-License-Identifier: Apache-2.0
import type { ReleasedVersion } from '../../../compat/tools/releases.ts';
import type { KubeApi } from '../../../operator/src/ports/kube-api.ts';
import type { LinksTarget } from '../../harness/links-api.ts';

/** An optional provider capability that a scenario may require. */
export type Capability =
  /** Namespaces that tests may create and delete. */
  | 'namespaces'
  | 'objectStore'
  /** An object store that can be stopped. */
  | 'objectStoreOutage'
  /** Machines that can be powered off and on. */
  | 'power'
  /** Machines that can be disconnected from the network while they are running. */
  | 'partition'
  /** An API server that can be stopped. */
  | 'apiServer'
  /** The images and the chart of an earlier release. */
  | 'release'
  /** An ingress controller that a scenario can install and then reach on the loopback interface. */
  | 'ingress';

/** The limits of a ResourceQuota, keyed by resource name, such as `requests.memory`. */
export type Quota = Readonly<Record<string, string>>;

export interface ClusterName {
  readonly namespace: string;
  readonly name: string;
}

/** The URLs at which tests reach a cluster's ready pods, as they would through a Service. */
export interface Exposed extends AsyncDisposable {
  readonly api: string;
  readonly redirect: string;
}

/** An S3 server that pods can reach. */
export interface ObjectStore {
  readonly bucket: string;
  readonly endpoint: string;
  readonly region: string;
  readonly credentials: { readonly AWS_ACCESS_KEY_ID: string; readonly AWS_SECRET_ACCESS_KEY: string };
  /** Stops the server and keeps its data. */
  stop(): Promise<void>;
  start(): Promise<void>;
}

/** Controls the operator as an administrator would. */
export interface OperatorControl {
  /** Shuts down all operators gracefully, as when their Deployment is scaled to zero. */
  stop(): Promise<void>;
  /** Starts one operator instance. The instance might not yet be the leader when this method returns. */
  start(): Promise<void>;
  /** Kills the operators without warning; Kubernetes starts them again. */
  kill(): Promise<void>;
  /** Sets the number of operators. */
  scale(count: number): Promise<void>;
  /** Uninstalls and reinstalls the operator chart. Existing clusters are kept. */
  reinstall(): Promise<void>;
  /**
   * Replaces the operator with one operator per namespace. Each new operator can access only its own namespace.
   * Disposing of the returned object restores the original operator.
   */
  onePerNamespace(namespaces: readonly string[]): Promise<AsyncDisposable>;
  /** Returns the logs of all operators. */
  log(): Promise<string>;
}

/** The operator of an earlier release. Disposing of this object reinstalls the operator of this checkout. */
export interface ReleasedOperator extends AsyncDisposable {
  /** Upgrades the Helm release to this checkout. */
  upgrade(): Promise<void>;
}

/** The cluster chart. Each method throws with Helm's output if Helm fails. */
export interface ClusterChart {
  /**
   * Installs or upgrades the Helm release. The release has the same name as the cluster. `flags` are passed to `helm
   * upgrade`.
   */
  install(cluster: ClusterName, spec: Readonly<Record<string, unknown>>, flags?: readonly string[]): Promise<void>;
  test(cluster: ClusterName): Promise<void>;
  /**
   * Uninstalls the release, and returns once the ShortLinkCluster is deleted. The cluster's pods may still be running.
   */
  uninstall(cluster: ClusterName): Promise<void>;
}

/** Controls the machines on which pods run. Each machine is identified by its Kubernetes Node name. */
export interface Machines {
  off(machine: string): Promise<void>;
  on(machine: string): Promise<void>;
  /** Disconnects a running machine from the control plane and all other machines. */
  disconnect(machine: string): Promise<void>;
  reconnect(machine: string): Promise<void>;
  /** Drops the packets between a pod on the machine and a pod elsewhere, until the result is disposed of. */
  separate(machine: string, podIp: string, otherIp: string): Promise<AsyncDisposable>;
}

/**
 * A Kubernetes cluster with the operator installed. The provider can inject faults into both Kubernetes and the
 * operator.
 */
export interface Provider extends AsyncDisposable {
  readonly name: 'kind' | 'existing';
  readonly kube: KubeApi;
  /** The namespace that all scenarios share, or undefined if each scenario creates its own namespace. */
  readonly namespace: string | undefined;
  /** The resource quota for each scenario's pods, or undefined if there is none. */
  readonly quota: Quota | undefined;
  /**
   * The node images. `next` is the same image as `node` under another tag, and `bad` is an image that does not exist.
   */
  readonly images: { readonly node: string; readonly next: string; readonly bad: string };
  readonly operator: OperatorControl;
  /**
   * Runs kubectl as a user would, and returns its output.
   * @throws if kubectl fails. The error includes its error output.
   */
  kubectl(...args: readonly string[]): Promise<string>;
  /**
   * Replaces the operator and its CRD with those of a release.
   * @throws if the provider lacks the `release` capability
   */
  installRelease(version: ReleasedVersion): Promise<ReleasedOperator>;
  clusterChart(): ClusterChart;
  readonly machines: Machines;
  readonly apiServer: { stop(): Promise<void>; start(): Promise<void> };
  /** Returns the reason why this provider lacks a capability, or undefined if the capability is available. */
  whyNot(capability: Capability): string | undefined;
  expose(cluster: ClusterName): Promise<Exposed>;
  objectStore(): Promise<ObjectStore>;
  /** Returns the logs of a pod's containers, including the logs from before a restart. */
  podLog(namespace: string, pod: string): Promise<string>;
  /** Returns the versions of the programs involved, for the report. */
  versions(): Promise<Readonly<Record<string, string>>>;
}

export function asTarget(exposed: Exposed, token: string): LinksTarget {
  return { api: exposed.api, redirect: exposed.redirect, headers: { authorization: `Bearer ${token}` } };
}
