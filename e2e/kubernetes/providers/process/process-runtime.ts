// SPDX-License-Identifier: Apache-2.0
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatHostPort } from '@shortlink/common/host-port.ts';
import { ports } from '../../../../operator/src/desired/names.ts';
import { paths } from '../../../../operator/src/desired/pod-volumes.ts';
import { claims } from '../../../../operator/testing/kinds/infrastructure.ts';
import { configMaps, secrets } from '../../../../operator/testing/kinds/plain-kinds.ts';
import { claimNamesOf } from '../../../../operator/testing/kinds/workloads.ts';
import type { Container, Pod } from '../../../../operator/testing/kinds/workloads.ts';
import { unavailable } from '../../../../operator/testing/pod-runtime.ts';
import type { PodRuntime, ProbeResult, StartResult } from '../../../../operator/testing/pod-runtime.ts';
import type { Core } from '../../../../operator/testing/server/core.ts';
import { filesOf, writeFiles } from './pod-files.ts';
import type { PodNetwork } from './pod-network.ts';
import { makeDirectory, PodProcess } from './pod-process.ts';

interface Running {
  readonly pod: Pod;
  readonly written: Map<string, string>;
  /** Number of init containers that have completed. */
  initialized: number;
  process: PodProcess | undefined;
}

/**
 * Runs node pods as real processes. Each process gets an address and directories for its volumes. Its arguments and
 * environment variables come from the pod's spec.
 */
export class ProcessRuntime implements PodRuntime {
  readonly badImages = new Set<string>();
  readonly #directory: string;
  readonly #network: PodNetwork;
  readonly #running = new Map<string, Running>();
  #core: Core | undefined;

  constructor(directory: string, network: PodNetwork) {
    this.#directory = directory;
    this.#network = network;
  }

  /** Sets the test double from which the runtime reads PVCs, ConfigMaps and Secrets. */
  attach(core: Core): void {
    this.#core = core;
  }

  start(pod: Pod): StartResult {
    const bad = pod.spec.containers.find(({ image }) => this.badImages.has(image));
    if (bad !== undefined) return unavailable(bad);
    const running = this.#runningOf(pod);
    const missing = this.#mount(running);
    if (missing !== undefined)
      return {
        outcome: 'waiting',
        reason: 'ContainerCreating',
        message: `the source of volume ${missing} does not exist`,
      };
    const waiting = this.#initialize(running);
    if (waiting !== undefined) return waiting;
    const podIp = this.#network.of(nameOf(pod));
    const [container] = pod.spec.containers;
    running.process = this.#run(pod, container, {
      flags: this.#network.flags(nameOf(pod), environmentOf(pod, container).has('SHORTLINK_LIVE_ADDRESS')),
      readiness: `http://${formatHostPort({ host: podIp, port: ports.ops })}${container?.readinessProbe?.httpGet?.path ?? '/readyz'}`,
    });
    return { outcome: 'started', podIp };
  }

  probe(pod: Pod): ProbeResult {
    const running = this.#runningOf(pod);
    this.#mount(running);
    const { process } = running;
    if (process === undefined) return { state: 'running', isReady: false };
    const { exitCode, isReady } = process;
    return exitCode === undefined ? { state: 'running', isReady } : { state: 'exited', exitCode };
  }

  stop(pod: Pod, graceSeconds: number): boolean {
    const process = this.#running.get(pod.metadata.uid ?? '')?.process;
    if (process !== undefined && process.exitCode === undefined) {
      process.signal('SIGCONT');
      if (graceSeconds === 0) process.signal('SIGKILL');
      else process.terminate();
      return false;
    }
    this.#running.delete(pod.metadata.uid ?? '');
    return true;
  }

  /** Suspends or resumes all processes on a machine, without notifying Kubernetes. */
  freeze(machine: string, isFrozen: boolean): void {
    for (const { pod, process } of this.#running.values()) {
      if (pod.spec.nodeName === machine) process?.signal(isFrozen ? 'SIGSTOP' : 'SIGCONT');
    }
  }

  /** Simulates a power failure by killing the processes on one machine, or on all machines. */
  killAll(machine?: string): void {
    for (const { pod, process } of this.#running.values()) {
      if (machine === undefined || pod.spec.nodeName === machine) process?.signal('SIGKILL');
    }
  }

  log(namespace: string, pod: string): string {
    return readFileSync(join(this.#directory, 'logs', `${namespace}.${pod}`), 'utf8');
  }

  #runningOf(pod: Pod): Running {
    const uid = pod.metadata.uid ?? '';
    const known = this.#running.get(uid);
    // Keep the latest version of the pod, because its annotations can change.
    const running = { written: new Map<string, string>(), initialized: 0, process: undefined, ...known, pod };
    this.#running.set(uid, running);
    return running;
  }

  #initialize(running: Running): StartResult | undefined {
    const { pod } = running;
    const container = pod.spec.initContainers?.[running.initialized];
    if (container === undefined) return undefined;
    const { process } = running;
    const waiting = { outcome: 'waiting', reason: 'PodInitializing', message: container.name } as const;
    if (process === undefined) {
      running.process = this.#run(pod, container);
      return waiting;
    }
    if (process.exitCode === undefined) return waiting;
    if (process.exitCode === 0) running.initialized++;
    running.process = undefined;
    return waiting;
  }

  /** Writes the files of all volumes. If a volume's ConfigMap or Secret is missing, returns the name of that volume. */
  #mount({ pod, written }: Running): string | undefined {
    const { namespace } = pod.metadata;
    const source = {
      configMap: (name: string) => this.#core?.get(configMaps, { namespace, name }),
      secret: (name: string) => this.#core?.get(secrets, { namespace, name }),
    };
    for (const { mountPath, volume } of mountsOf(pod)) {
      const files = filesOf(volume, pod, source);
      if (files === undefined) return volume.name;
      const local = [...files].map(
        ([name, content]) => [name, Buffer.from(this.#localized(pod, content.toString('utf8')))] as const,
      );
      writeFiles(this.#local(pod, mountPath), new Map(local), written);
    }
    return undefined;
  }

  /** Starts a container's process. `flags` are appended to the arguments in the container's spec. */
  #run(
    pod: Pod,
    container: Container | undefined,
    { flags = [], readiness }: { readonly flags?: readonly string[]; readonly readiness?: string } = {},
  ): PodProcess {
    const { args = [] } = (container ?? {}) as { readonly args?: readonly string[] };
    const local = (text: string): string => this.#localized(pod, text.replaceAll('$(POD_NAME)', pod.metadata.name));
    return new PodProcess([...args.map(local), ...flags], {
      enter: this.#network.enter(nameOf(pod)),
      env: Object.fromEntries([...environmentOf(pod, container)].map(([name, value]) => [name, local(value)])),
      log: this.#logOf(pod),
      readiness,
    });
  }

  #localized(pod: Pod, text: string): string {
    return this.#withLocalPaths(pod, this.#network.resolved(text));
  }

  #withLocalPaths(pod: Pod, text: string): string {
    return text.replaceAll('/etc/shortlink/', `${this.#etcOf(pod)}/`).replaceAll(/=\/data$/g, `=${this.#dataOf(pod)}`);
  }

  #local(pod: Pod, mountPath: string): string {
    return mountPath.replace('/etc/shortlink', this.#etcOf(pod));
  }

  #etcOf(pod: Pod): string {
    return join(this.#directory, 'etc', pod.metadata.uid ?? '');
  }

  /** Returns the directory that backs the pod's PVC. A recreated PVC gets a new directory. */
  #dataOf({ metadata: { namespace }, ...pod }: Pod): string {
    const [name = ''] = claimNamesOf({ metadata: { name: '' }, ...pod });
    const uid = this.#core?.get(claims, { namespace, name })?.metadata.uid ?? '';
    return makeDirectory(join(this.#directory, 'volumes', uid));
  }

  #logOf({ metadata }: Pod): string {
    const path = join(makeDirectory(join(this.#directory, 'logs')), `${metadata.namespace}.${metadata.name}`);
    appendFileSync(path, `--- ${new Date().toISOString()} ${metadata.uid}\n`);
    return path;
  }
}

function nameOf({ metadata }: Pod): string {
  return `${metadata.namespace}/${metadata.name}`;
}

interface Mount {
  readonly mountPath: string;
  readonly volume: { readonly name: string };
}

/**
 * Returns the mounts whose files come from Kubernetes objects. These are all mounts except the data volume and /tmp.
 */
function mountsOf({ spec }: Pod): readonly Mount[] {
  const [container] = spec.containers as readonly {
    readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
  }[];
  return (container?.volumeMounts ?? []).flatMap(({ name, mountPath }) => {
    const volume = spec.volumes?.find((one) => one.name === name);
    return volume === undefined || mountPath === paths.data || mountPath === paths.tmp ? [] : [{ mountPath, volume }];
  });
}

/**
 * Returns the container's environment variables. Only literal values and references to `spec.nodeName` are supported.
 */
function environmentOf({ spec }: Pod, container: Container | undefined): ReadonlyMap<string, string> {
  return new Map(
    container?.env?.flatMap(({ name, value, valueFrom }): [string, string][] => {
      const resolved = valueFrom?.fieldRef?.fieldPath === 'spec.nodeName' ? spec.nodeName : value;
      return resolved === undefined ? [] : [[name, resolved]];
    }),
  );
}
