// SPDX-License-Identifier: Apache-2.0
import { claims } from '../kinds/infrastructure.ts';
import { secrets } from '../kinds/plain-kinds.ts';
import { claimNamesOf, hasEnded, isTerminating, pods } from '../kinds/workloads.ts';
import type { Pod } from '../kinds/workloads.ts';
import { isEqual, plainCopy } from '../objects/json.ts';
import type { PodRuntime } from '../pod-runtime.ts';
import type { Core } from '../server/core.ts';
import { timestamp } from '../server/deletion.ts';
import type { Controller } from './controllers.ts';
import { CoreClient } from './core-client.ts';
import type { Machines } from './machines.ts';
import { podStatus } from './pod-status.ts';
import type { Observed } from './pod-status.ts';

interface Running {
  readonly pod: Pod;
  /** When the containers started. Undefined while they are not running. */
  startedAt: string | undefined;
  podIp: string | undefined;
  restarts: number;
  /** The earliest wall-clock time of the next restart. */
  retryAtMs: number;
}

/**
 * The kubelet restarts a container immediately after its first exit. It waits 10 s after the second exit and doubles
 * the delay each time, up to five minutes.
 */
const firstBackoffMs = 10_000;
const maxBackoffMs = 300_000;

/** Simulates the kubelets of all machines. A PodRuntime decides what the pods run. */
export class Kubelet implements Controller {
  readonly name = 'kubelet';
  readonly observesMachines = true;
  readonly #client: CoreClient;
  readonly #runtime: PodRuntime;
  readonly #machines: Machines;
  readonly #running = new Map<string, Running>();
  #addresses = 0;

  constructor(core: Core, runtime: PodRuntime, machines: Machines) {
    this.#client = new CoreClient(core, 'kubelet');
    this.#runtime = runtime;
    this.#machines = machines;
  }

  keys(): readonly string[] {
    const bound = this.#client.list(pods).filter((pod) => pod.spec.nodeName !== undefined);
    return [...new Set([...bound.map((pod) => pod.metadata.uid ?? ''), ...this.#running.keys()])];
  }

  async sync(uid: string): Promise<void> {
    const pod = this.#client.list(pods).find((one) => one.metadata.uid === uid);
    const running = this.#running.get(uid);
    const machine = this.#machines.stateOf((pod ?? running?.pod)?.spec.nodeName ?? '');
    if (machine === 'off' && running !== undefined) {
      await this.#runtime.stop(running.pod, 0);
      if (running.startedAt !== undefined) running.restarts++;
      running.startedAt = undefined;
    }
    if (machine !== 'up') return;
    if (pod === undefined) await this.#stopOrphan(uid, running);
    else if (isTerminating(pod)) await this.#terminate(pod);
    else if (!hasEnded(pod)) await this.#run(pod, running ?? this.#accept(pod));
  }

  #accept(pod: Pod): Running {
    const running = { pod, startedAt: undefined, podIp: undefined, restarts: 0, retryAtMs: 0 };
    this.#running.set(pod.metadata.uid ?? '', running);
    return running;
  }

  /** Stops the processes of a pod that was force-deleted while running. */
  async #stopOrphan(uid: string, running: Running | undefined): Promise<void> {
    if (running === undefined || (await this.#runtime.stop(running.pod, 0))) this.#running.delete(uid);
  }

  async #terminate(pod: Pod): Promise<void> {
    const isOver = Date.parse(pod.metadata.deletionTimestamp ?? '') <= this.#client.nowMs;
    const grace = isOver ? 0 : (pod.metadata.deletionGracePeriodSeconds ?? 0);
    const isRunning = this.#running.has(pod.metadata.uid ?? '');
    if (isRunning && !(await this.#runtime.stop(pod, grace))) return;
    this.#running.delete(pod.metadata.uid ?? '');
    this.#client.delete(pods, pod, { gracePeriodSeconds: 0 });
  }

  async #run(pod: Pod, running: Running): Promise<void> {
    const observed =
      running.startedAt === undefined ? await this.#start(pod, running) : await this.#probe(pod, running);
    const status = podStatus(pod, observed, this.#client.nowMs);
    // The pod may have been changed or deleted during the runtime call.
    const now = this.#client.get(pods, { namespace: pod.metadata.namespace, name: pod.metadata.name });
    if (now?.metadata.resourceVersion !== pod.metadata.resourceVersion) return;
    if (!isEqual(plainCopy(status), pod.status)) this.#client.updateStatus(pods, pod, status);
  }

  async #start(pod: Pod, running: Running): Promise<Observed> {
    const phase = running.restarts > 0 || pod.status?.phase === 'Running' ? 'Running' : 'Pending';
    const seen = { phase, isReady: false, restarts: running.restarts, podIp: running.podIp } as const;
    const isMounted = phase === 'Running' || (this.#hasVolumes(pod) && this.#hasSecrets(pod));
    if (!isMounted) return { ...seen, state: { waiting: { reason: 'ContainerCreating' } } };
    if (running.retryAtMs > this.#client.nowMs) {
      return {
        ...seen,
        state: { waiting: { reason: 'CrashLoopBackOff', message: 'back-off restarting failed container' } },
      };
    }
    const response = await this.#runtime.start(pod);
    if (response.outcome === 'waiting') {
      return { ...seen, state: { waiting: { reason: response.reason, message: response.message } } };
    }
    running.startedAt = timestamp(this.#client.nowMs);
    running.podIp = response.podIp ?? running.podIp ?? `10.244.0.${++this.#addresses}`;
    return this.#probe(pod, running);
  }

  async #probe(pod: Pod, running: Running): Promise<Observed> {
    const response = await this.#runtime.probe(pod);
    const { restarts, podIp } = running;
    if (response.state === 'running') {
      const state = { running: { startedAt: running.startedAt } };
      return { phase: 'Running', isReady: response.isReady, restarts, podIp, state };
    }
    running.startedAt = undefined;
    const state = {
      terminated: { exitCode: response.exitCode, reason: response.exitCode === 0 ? 'Completed' : 'Error' },
    };
    if (pod.spec.restartPolicy !== 'Always') {
      const phase = response.exitCode === 0 ? 'Succeeded' : 'Failed';
      return { phase, isReady: false, restarts, podIp, state };
    }
    const backoffMs = restarts === 0 ? 0 : Math.min(firstBackoffMs * 2 ** (restarts - 1), maxBackoffMs);
    running.restarts++;
    running.retryAtMs = this.#client.nowMs + backoffMs;
    return { phase: 'Running', isReady: false, restarts: running.restarts, podIp, state };
  }

  /**
   * Returns whether all Secrets that the pod mounts exist. The kubelet reports a missing Secret only in an event
   * (pkg/kubelet/kubelet.go, `FailedMountVolume`).
   */
  #hasSecrets(pod: Pod): boolean {
    const { namespace } = pod.metadata;
    const missing = (pod.spec.volumes ?? []).find(({ secret }) => {
      const name = secret?.secretName;
      return name !== undefined && secret?.optional !== true && !this.#client.get(secrets, { namespace, name });
    });
    if (missing === undefined) return true;
    const message = `MountVolume.SetUp failed for volume "${missing.name}" : secret "${missing.secret?.secretName ?? ''}" not found`;
    this.#client.report(pod, { type: 'Warning', reason: 'FailedMount', message });
    return false;
  }

  #hasVolumes(pod: Pod): boolean {
    return claimNamesOf(pod).every((name) => {
      const claim = this.#client.get(claims, { namespace: pod.metadata.namespace, name });
      return claim?.status?.phase === 'Bound';
    });
  }
}
