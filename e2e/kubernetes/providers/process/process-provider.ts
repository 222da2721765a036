// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatHostPort } from '@shortlink/common/host-port.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { clusterLabel, ports } from '../../../../operator/src/desired/names.ts';
import { Gateway } from '../../../../operator/testing/gateway/gateway.ts';
import { clusterKind, shortLinkKind } from '../../../../operator/testing/kinds/custom-kinds.ts';
import { namespacesOf } from '../../../../operator/testing/kinds/infrastructure.ts';
import { isReady, isTerminating, pods } from '../../../../operator/testing/kinds/workloads.ts';
import { KubeDouble } from '../../../../operator/testing/kube-double.ts';
import { startS3Server, whyNoS3Servers } from '../../../harness/s3-server.ts';
import type { S3Server } from '../../../harness/s3-server.ts';
import type { Capability, ClusterName, Exposed, Machines, ObjectStore, Provider } from '../../contract/provider.ts';
import { Loopback } from './loopback.ts';
import { NamespacedPods } from './namespaced-pods.ts';
import { operatorNamespace } from './operator-in-process.ts';
import { OperatorsInProcess } from './operators-in-process.ts';
import type { PodNetwork } from './pod-network.ts';
import { ProcessRuntime } from './process-runtime.ts';
import { ReadyPodsProxy } from './ready-pods-proxy.ts';

const stepMs = 100;
const images = {
  node: 'shortlink/node:dev',
  next: 'shortlink/node:next',
  bad: 'shortlink/node:does-not-exist',
} as const;

/** A provider that runs the Kubernetes test double on the real clock, and runs the nodes as real processes. */
export class ProcessProvider implements Provider {
  readonly name = 'process';
  readonly images = images;
  readonly namespace = undefined;
  readonly specs: Provider['specs'];
  readonly quota = undefined;
  readonly kube: Gateway;
  readonly operator: OperatorsInProcess;
  readonly machines: Machines;
  readonly apiServer: { stop(): Promise<void>; start(): Promise<void> };
  readonly #directory: string;
  readonly #host: string;
  readonly #double: KubeDouble;
  readonly #runtime: ProcessRuntime;
  readonly #s3: S3Server[] = [];
  #isClosing = false;
  #passing: Promise<void>;

  private constructor(directory: string, network: PodNetwork) {
    this.#directory = directory;
    this.#host = network.host;
    this.specs = network.specs;
    this.#runtime = new ProcessRuntime(directory, network);
    this.#runtime.badImages.add(images.bad);
    const kinds = [clusterKind, shortLinkKind];
    this.#double = new KubeDouble({ clock: new ManualClock(Date.now()), runtime: this.#runtime, kinds });
    this.#runtime.attach(this.#double.core);
    this.kube = new Gateway(this.#double.connect());
    this.operator = new OperatorsInProcess(() => this.#double.connect(), images.node);
    this.machines = this.#newMachines();
    this.apiServer = {
      stop: async () => {
        this.kube.interrupt('refuse');
        this.operator.cutOff();
      },
      start: async () => {
        this.kube.restore();
        this.operator.reconnect();
      },
    };
    this.#passing = this.#passTime();
  }

  /**
   * Starts the test double with one operator.
   * @throws if nodes cannot have their own addresses on this host.
   */
  static async open(): Promise<ProcessProvider> {
    const hosts = process.env['E2E_HOSTS'];
    const family = process.env['E2E_FAMILY'] === 'IPv6' ? 'IPv6' : 'IPv4';
    const network = hosts === undefined ? new Loopback() : new NamespacedPods(family, hosts);
    const why = await network.whyNot();
    if (why !== undefined) throw new Error(why);
    const provider = new ProcessProvider(mkdtempSync(join(tmpdir(), 'shortlink-pods-')), network);
    const { apiVersion, kind } = namespacesOf;
    const metadata = { name: operatorNamespace };
    await provider.kube.create(namespacesOf, { apiVersion, kind, metadata }, AbortSignal.timeout(stepMs));
    await provider.operator.start();
    return provider;
  }

  whyNot(ability: Capability): string | undefined {
    switch (ability) {
      case 'objectStore':
      case 'objectStoreOutage':
        return whyNoS3Servers();
      case 'helm':
      case 'kubectl':
      case 'rules':
      case 'operatorUpgrade':
      case 'release':
      case 'ingress':
        return 'there is only a test double of the Kubernetes API server';
      case 'tls':
        return 'tls' in this.specs ? 'pods have no DNS names on this provider' : undefined;
      case 'namespaces':
      case 'power':
      case 'partition':
      case 'apiServer':
      case 'twoOperators':
        return undefined;
    }
  }

  async kubectl(): Promise<never> {
    throw new Error(this.whyNot('kubectl'));
  }

  async installRelease(): Promise<never> {
    throw new Error(this.whyNot('release'));
  }

  clusterChart(): never {
    throw new Error(this.whyNot('helm'));
  }

  async expose({ namespace, name }: ClusterName): Promise<Exposed> {
    const ready = (): readonly string[] =>
      this.#double.core
        .list(pods, namespace)
        .filter((pod) => pod.metadata.labels?.[clusterLabel] === name && isReady(pod) && !isTerminating(pod))
        .flatMap((pod) => pod.status?.podIP ?? []);
    const host = this.#host;
    const api = await ReadyPodsProxy.open(host, ready, ports.api);
    const redirect = await ReadyPodsProxy.open(host, ready, ports.redirect);
    return {
      api: `http://${formatHostPort({ host, port: api.port })}`,
      redirect: `http://${formatHostPort({ host, port: redirect.port })}`,
      [Symbol.asyncDispose]: async () => {
        await api[Symbol.asyncDispose]();
        await redirect[Symbol.asyncDispose]();
      },
    };
  }

  async objectStore(): Promise<ObjectStore> {
    const server = await startS3Server('versitygw');
    this.#s3.push(server);
    const { bucket, endpoint, region } = server.place('');
    const { credentials } = server;
    return { bucket, endpoint, region, credentials, stop: () => server.down(), start: () => server.up() };
  }

  async podLog(namespace: string, pod: string): Promise<string> {
    return this.#runtime.log(namespace, pod);
  }

  async versions(): Promise<Readonly<Record<string, string>>> {
    return { 'Node.js': process.version, Kubernetes: 'double' };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.operator.end();
    this.#isClosing = true;
    await this.#passing;
    this.#runtime.killAll();
    for (const server of this.#s3) await server.stop();
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5, retryDelay: 200 });
  }

  #newMachines(): Machines {
    const setMachine: KubeDouble['setMachine'] = (machine, state) => this.#double.setMachine(machine, state);
    return {
      off: async (machine) => {
        this.#runtime.killAll(machine);
        setMachine(machine, 'off');
      },
      on: async (machine) => setMachine(machine, 'up'),
      // Freezing the processes simulates a partition, because other nodes cannot distinguish a frozen node from a
      // partitioned node.
      disconnect: async (machine) => {
        this.#runtime.freeze(machine, true);
        setMachine(machine, 'cut-off');
      },
      reconnect: async (machine) => {
        this.#runtime.freeze(machine, false);
        setMachine(machine, 'up');
      },
    };
  }

  async #passTime(): Promise<void> {
    let lastMs = performance.now();
    while (!this.#isClosing) {
      await new Promise((resolve) => setTimeout(resolve, stepMs));
      const nowMs = performance.now();
      await this.#double.clock.advance(nowMs - lastMs);
      lastMs = nowMs;
      await this.#double.settle();
    }
  }
}
