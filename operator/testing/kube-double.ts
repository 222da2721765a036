// SPDX-License-Identifier: Apache-2.0
import { ManualClock, settle } from '@shortlink/common/testing/manual-clock.ts';
import { Controllers } from './controllers/controllers.ts';
import { CoreClient } from './controllers/core-client.ts';
import { DisruptionController } from './controllers/disruption.ts';
import { GarbageCollector } from './controllers/garbage-collector.ts';
import { Kubelet } from './controllers/kubelet.ts';
import { Machines } from './controllers/machines.ts';
import type { MachineState } from './controllers/machines.ts';
import { NamespaceController } from './controllers/namespaces.ts';
import { NodeLifecycle } from './controllers/node-lifecycle.ts';
import { Scheduler } from './controllers/scheduler.ts';
import { StatefulSetController } from './controllers/stateful-set/stateful-set-controller.ts';
import { VolumeController } from './controllers/volume-controller.ts';
import { VolumeExpansion } from './controllers/volume-expansion.ts';
import { hostnameLabel, namespacesOf, nodes, storageClasses, zoneLabel } from './kinds/infrastructure.ts';
import { plainKinds } from './kinds/plain-kinds.ts';
import { storageKinds } from './kinds/storage-kinds.ts';
import { workloadKinds } from './kinds/workload-kinds.ts';
import { ScriptedRuntime } from './pod-runtime.ts';
import type { PodRuntime } from './pod-runtime.ts';
import { SeededRandom } from './seeded-random.ts';
import { ApiServer } from './server/api-server.ts';
import { Core } from './server/core.ts';
import type { Kind } from './server/kind.ts';

export interface KubeDoubleOptions {
  /** Seed for the order in which controllers work. */
  readonly seed?: number;
  readonly clock?: ManualClock;
  readonly runtime?: PodRuntime;
  /** Custom resource kinds, in addition to the built-in ones. */
  readonly kinds?: readonly Kind[];
  /**
   * Maps each node's name to its zone, or to undefined if the node has no zone label. The default is three nodes in
   * three zones.
   */
  readonly nodes?: Readonly<Record<string, string | undefined>>;
  /** The `allowVolumeExpansion` setting of the default storage class. */
  readonly allowVolumeExpansion?: boolean;
  readonly maxHistory?: number;
  /** Whether `status.currentRevision` also advances after an OnDelete update, as in Kubernetes 1.36 and later. */
  readonly onDeleteFinishes?: boolean;
}

const threeZones = { 'node-1': 'zone-a', 'node-2': 'zone-b', 'node-3': 'zone-c' };

/** An in-process Kubernetes cluster. Its API server, controllers and kubelets run under the test's control. */
export class KubeDouble {
  readonly clock: ManualClock;
  readonly core: Core;
  readonly controllers: Controllers;
  readonly #machines = new Machines();

  constructor(options: KubeDoubleOptions = {}) {
    this.clock = options.clock ?? new ManualClock(Date.UTC(2030, 0, 1));
    this.core = new Core({
      clock: this.clock,
      kinds: [...plainKinds, ...storageKinds, ...workloadKinds, ...(options.kinds ?? [])],
      maxHistory: options.maxHistory ?? 10_000,
    });
    const { core } = this;
    const all = [
      new StatefulSetController(core, { onDeleteFinishes: options.onDeleteFinishes ?? false }),
      new GarbageCollector(core),
      new NamespaceController(core),
      new DisruptionController(core),
      new Scheduler(core),
      new VolumeController(core),
      new VolumeExpansion(core),
      new NodeLifecycle(core, this.#machines),
      new Kubelet(core, options.runtime ?? new ScriptedRuntime(), this.#machines),
    ];
    this.controllers = new Controllers(core, all, new SeededRandom(options.seed ?? 1));
    this.#populate(options);
  }

  /** Returns a new client. Its lists and watches can lag without affecting other clients. */
  connect(): ApiServer {
    return new ApiServer(this.core, this.clock);
  }

  setMachine(node: string, state: MachineState): void {
    this.#machines.set(node, state);
  }

  /** Runs the controllers and the clients' watches until nothing changes. Time does not advance. */
  async settle(): Promise<void> {
    for (;;) {
      await settle();
      const { revision } = this.core.store;
      await this.controllers.settle();
      await settle();
      if (this.core.store.revision === revision) return;
    }
  }

  /** Advances time in steps, settling after each one. */
  async run(ms: number, stepMs = 1000): Promise<void> {
    for (let passedMs = 0; passedMs < ms; passedMs += stepMs) {
      await this.settle();
      await this.clock.advance(Math.min(stepMs, ms - passedMs));
    }
    await this.settle();
  }

  #populate(options: KubeDoubleOptions): void {
    const client = new CoreClient(this.core, 'test');
    for (const name of ['default', 'kube-system']) {
      client.create(namespacesOf, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    }
    for (const [name, zone] of Object.entries(options.nodes ?? threeZones)) {
      client.create(nodes, {
        apiVersion: 'v1',
        kind: 'Node',
        metadata: {
          name,
          labels: {
            'kubernetes.io/os': 'linux',
            [hostnameLabel]: name,
            ...(zone === undefined ? {} : { [zoneLabel]: zone }),
          },
        },
      });
    }
    client.create(storageClasses, {
      apiVersion: storageClasses.apiVersion,
      kind: storageClasses.kind,
      metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
      provisioner: 'double.test',
      volumeBindingMode: 'WaitForFirstConsumer',
      allowVolumeExpansion: options.allowVolumeExpansion ?? true,
    });
  }
}
