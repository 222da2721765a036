// SPDX-License-Identifier: Apache-2.0
import { delimiter, join } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import type { ReleasedVersion } from '../../../../compat/tools/releases.ts';
import { connectKube } from '../../../../operator/src/adapters/kube/connect.ts';
import type { Kube } from '../../../../operator/src/adapters/kube/connect.ts';
import { systemClock } from '../../../../operator/src/adapters/system-clock.ts';
import type { KubeApi } from '../../../../operator/src/ports/kube-api.ts';
import { RecordingMetrics } from '../../../../operator/src/runtime/testing/recorders.ts';
import { root } from '../../../harness/program.ts';
import type { Installed } from '../../contract/installed.ts';
import type {
  Capability,
  ClusterName,
  Exposed,
  Machines,
  ObjectStore,
  Provider,
  ReleasedOperator,
} from '../../contract/provider.ts';
import { Objects } from '../../world/objects.ts';
import { HelmCluster } from './helm-cluster.ts';
import { HelmOperator } from './helm-operator.ts';
import type { ReleasedImages } from './helm-operator.ts';
import { exposeNodePorts } from './node-ports.ts';
import type { Route } from './node-ports.ts';
import { run } from './run.ts';

/** Longer than the maximum duration of `kubectl shortlink upload --wait`. */
const kubectlLimitMs = 300_000;

/** The operations that differ between a kind cluster and an existing Kubernetes cluster. */
export interface Platform {
  readonly name: 'kind' | 'existing';
  readonly machines: Machines;
  readonly apiServer: Provider['apiServer'];
  readonly objectStore: ObjectStore | undefined;
  readonly route: Route;
  readonly loadRelease?: (version: ReleasedVersion) => Promise<ReleasedImages>;
  readonly whyNot: (capability: Capability) => string | undefined;
  readonly versions: () => Promise<Readonly<Record<string, string>>>;
}

/** A real Kubernetes cluster, controlled with kubectl and Helm. */
export class KubectlProvider implements Provider {
  readonly name: 'kind' | 'existing';
  readonly kube: KubeApi;
  readonly images: Provider['images'];
  readonly operator: HelmOperator;
  readonly machines: Machines;
  readonly apiServer: Provider['apiServer'];
  readonly namespace: string | undefined;
  readonly quota: Provider['quota'];
  readonly #installed: Installed;
  readonly #platform: Platform;
  readonly #connection: Kube;

  /** `platformOf` returns the operations that are specific to this type of cluster. */
  constructor(installed: Installed, platformOf: (objects: Objects) => Platform) {
    const config = new KubeConfig();
    config.loadFromFile(installed.kubeconfig);
    this.#connection = connectKube({
      config,
      clock: systemClock,
      metrics: new RecordingMetrics(),
      userAgent: 'shortlink-e2e',
      rate: { perSecond: 100, burst: 200 },
    });
    this.#installed = installed;
    const platform = platformOf(new Objects(this.#connection.api));
    this.#platform = platform;
    this.name = platform.name;
    this.kube = this.#connection.api;
    this.images = {
      node: `shortlink/node:${installed.tag}`,
      next: `shortlink/node:${installed.nextTag}`,
      bad: 'shortlink/node:does-not-exist',
    };
    this.operator = new HelmOperator({
      kubeconfig: installed.kubeconfig,
      tag: installed.tag,
      watchNamespace: installed.namespace,
      ownCrd: installed.ownCrd,
    });
    this.machines = platform.machines;
    this.apiServer = platform.apiServer;
    this.namespace = installed.namespace;
    this.quota = installed.quota;
  }

  whyNot(capability: Capability): string | undefined {
    return this.#platform.whyNot(capability);
  }

  async kubectl(...args: readonly string[]): Promise<string> {
    const PATH = [join(root, 'node_modules', '.bin'), process.env['PATH'] ?? ''].join(delimiter);
    const env = { KUBECONFIG: this.#installed.kubeconfig, PATH };
    return run('kubectl', args, { env, limitMs: kubectlLimitMs });
  }

  async installRelease(version: ReleasedVersion): Promise<ReleasedOperator> {
    if (this.#platform.loadRelease === undefined) throw new Error(this.whyNot('release'));
    return this.operator.installRelease(await this.#platform.loadRelease(version));
  }

  clusterChart(): HelmCluster {
    return new HelmCluster(this.#installed.kubeconfig);
  }

  async expose(cluster: ClusterName): Promise<Exposed> {
    return exposeNodePorts(new Objects(this.kube), cluster, this.#platform.route);
  }

  async objectStore(): Promise<ObjectStore> {
    if (this.#platform.objectStore === undefined) throw new Error('there is no object store');
    return this.#platform.objectStore;
  }

  async podLog(namespace: string, pod: string): Promise<string> {
    const args = ['-n', namespace, 'logs', pod, '--all-containers', '--prefix'];
    const now = await this.kubectl(...args);
    const before = await this.kubectl(...args, '--previous').catch(() => '');
    return before === '' ? now : `${before}\n--- started again\n${now}`;
  }

  async versions(): Promise<Readonly<Record<string, string>>> {
    const { serverVersion } = JSON.parse(await this.kubectl('version', '-o', 'json')) as {
      readonly serverVersion: { readonly gitVersion: string };
    };
    const helm = (await run('helm', ['version', '--short'])).trim();
    return { Kubernetes: serverVersion.gitVersion, Helm: helm, ...(await this.#platform.versions()) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#connection.close();
  }
}
