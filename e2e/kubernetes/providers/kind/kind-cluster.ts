// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { freePorts } from '../../../harness/ports.ts';
import { mappedPorts } from '../kubectl/node-ports.ts';
import { run, runWithOutput } from '../kubectl/run.ts';
import { enableForwarding } from './docker.ts';

const createLimitMs = 600_000;
const zones = ['z1', 'z2', 'z3'] as const;

/**
 * The topology of the three workers. `zones` puts each worker in its own zone. `plain` sets no zone labels, as kubeadm,
 * k3s and kind do by default.
 */
export type Shape = 'zones' | 'plain';

/**
 * Keeps the single control plane stable on a busy host. Leader election is off, because controllers exit if they cannot
 * renew their lease in time. etcd stores its data in /tmp, which is in memory, to avoid the disk that all machines
 * share.
 */
const controlPlanePatch = {
  apiVersion: 'kubeadm.k8s.io/v1beta3',
  kind: 'ClusterConfiguration',
  controllerManager: { extraArgs: { 'leader-elect': 'false' } },
  scheduler: { extraArgs: { 'leader-elect': 'false' } },
  etcd: { local: { dataDir: '/tmp/etcd' } },
};

/** A kind cluster with one control plane and three workers. */
export class KindCluster {
  readonly name: string;
  readonly kubeconfig: string;
  readonly #directory: string;

  private constructor(name: string) {
    this.name = name;
    this.#directory = mkdtempSync(join(tmpdir(), 'shortlink-kind-'));
    this.kubeconfig = join(this.#directory, 'kubeconfig');
  }

  static async create(name: string, shape: Shape): Promise<KindCluster> {
    const cluster = new KindCluster(name);
    const config = join(cluster.#directory, 'cluster.yaml');
    writeFileSync(config, stringify(await configuration(shape)));
    const image = process.env['KIND_NODE_IMAGE'];
    const args = ['create', 'cluster', '--name', name, '--config', config, '--kubeconfig', cluster.kubeconfig];
    await runWithOutput('kind', [...args, '--wait', '180s', ...(image === undefined ? [] : ['--image', image])], {
      limitMs: createLimitMs,
    });
    for (const machine of await cluster.#machines()) await enableForwarding(machine);
    await cluster.#reserveProxyCpu();
    return cluster;
  }

  /** Finds an existing cluster by its name. */
  static async find(name: string): Promise<KindCluster | undefined> {
    const names = (await run('kind', ['get', 'clusters'])).split('\n');
    if (!names.includes(name)) return undefined;
    const cluster = new KindCluster(name);
    writeFileSync(cluster.kubeconfig, await run('kind', ['get', 'kubeconfig', '--name', name]), { mode: 0o600 });
    return cluster;
  }

  /** Loads images onto the workers only, because test pods do not run on the control plane. */
  async load(...images: readonly string[]): Promise<void> {
    const workers = (await this.#machines()).filter((machine) => !machine.endsWith('-control-plane'));
    const args = ['load', 'docker-image', ...images, '--name', this.name, '--nodes', workers.join(',')];
    await runWithOutput('kind', args, { limitMs: createLimitMs });
  }

  async delete(): Promise<void> {
    await runWithOutput('kind', ['delete', 'cluster', '--name', this.name, '--kubeconfig', this.kubeconfig]);
    this.forget();
  }

  /**
   * Without a CPU request, kube-proxy takes many seconds on a busy host to remove a stopping pod from a Service, and
   * connections fail.
   */
  async #reserveProxyCpu(): Promise<void> {
    const flags = ['--kubeconfig', this.kubeconfig, '--namespace', 'kube-system'];
    await run('kubectl', [...flags, 'set', 'resources', 'daemonset/kube-proxy', '--requests', 'cpu=200m']);
    await run('kubectl', [...flags, 'rollout', 'status', 'daemonset/kube-proxy'], { limitMs: createLimitMs });
  }

  async #machines(): Promise<readonly string[]> {
    return (await run('kind', ['get', 'nodes', '--name', this.name])).trim().split('\n');
  }

  /** Deletes the temporary kubeconfig. The cluster keeps running. */
  forget(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

async function configuration(shape: Shape): Promise<object> {
  // If kind chose the API server's port, it could be one of the mapped ports, which are not bound yet.
  const [apiServerPort, ...hostPorts] = await freePorts(1 + mappedPorts.length);
  const extraPortMappings = mappedPorts.map((containerPort, i) => ({
    containerPort,
    hostPort: hostPorts[i],
    listenAddress: '127.0.0.1',
  }));
  return {
    kind: 'Cluster',
    apiVersion: 'kind.x-k8s.io/v1alpha4',
    networking: { apiServerPort },
    kubeadmConfigPatches: [stringify(controlPlanePatch)],
    nodes: [
      { role: 'control-plane', extraPortMappings },
      ...zones.map((zone) => ({
        role: 'worker',
        labels: shape === 'zones' ? { 'topology.kubernetes.io/zone': zone } : {},
      })),
    ],
  };
}
