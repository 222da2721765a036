// SPDX-License-Identifier: Apache-2.0
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { runProgram } from '@shortlink/common/cli/run.ts';
import { kubeApiWith } from '../../../testing/kube-api-with.ts';
import { SeededRandom } from '../../../testing/seeded-random.ts';
import { sha256 } from '../../adapters/sha256.ts';
import { systemClock } from '../../adapters/system-clock.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import type { KubeApi } from '../../ports/kube-api.ts';
import type { PodAccess } from '../../ports/pod-access.ts';
import type { RecoveryApi } from '../../ports/recovery-api.ts';
import type { Scene } from '../../reconcile/testing/scene.ts';
import { pluginProgram } from '../program.ts';
import type { KubeTarget } from '../session/session.ts';

export interface CliResult {
  readonly exitCode: number;
  readonly out: string;
  readonly err: string;
}

/** Returns predefined pod logs without using the network. */
export class FakePodAccess implements PodAccess {
  readonly lines = new Map<string, readonly string[]>();

  async *logs({ name }: { readonly name: string }): AsyncGenerator<string> {
    await Promise.resolve();
    yield* this.lines.get(name) ?? [];
  }

  forward(): Promise<never> {
    return Promise.reject(new Error('the fake cluster does not support port forwarding'));
  }
}

const unexpected = async (): Promise<never> => Promise.reject(new Error('the test did not expect this call'));

/** Runs the kubectl plugin against the fake Kubernetes API of a `Scene`. */
export class PluginRig {
  readonly pods = new FakePodAccess();
  readonly targets: KubeTarget[] = [];
  /** Standard output closes after this many lines, as if it were piped to `head`. */
  readerLines = Infinity;
  kube: KubeApi;
  clusterApi: ClusterApi;
  /** The API calls that only the plugin makes. Each call fails unless the test overrides it. */
  recovery: RecoveryApi & Pick<ClusterApi, 'queueBackupJob'> = {
    listBackups: unexpected,
    queueBackupJob: unexpected,
    keepHistory: unexpected,
    salvage: unexpected,
  };
  readonly #scene: Scene;

  constructor(scene: Scene) {
    this.#scene = scene;
    this.kube = scene.kubectl;
    this.clusterApi = scene.nodes;
  }

  /** Runs one command. `line` is the text that follows `kubectl shortlink`. */
  async run(line: string): Promise<CliResult> {
    const out: string[] = [];
    const err: string[] = [];
    const isOutputGone = () => out.length >= this.readerLines;
    const unused = { outBytes: () => undefined, rewrite: undefined, env: {} };
    const io: Io = { ...unused, isOutputGone, out: (text) => out.push(text), err: (text) => err.push(text) };
    const program = pluginProgram((target) => {
      this.targets.push(target);
      return {
        kube: this.kube,
        pods: this.pods,
        namespace: target.namespace ?? 'default',
        // Timers use real time, because the scene's clock does not advance while a command waits.
        clock: { ...systemClock, nowMs: () => this.#scene.double.clock.nowMs() },
        random: new SeededRandom(3),
        digest: sha256,
        pki: nodePki,
        clusterApiOf: () => ({
          ...this.recovery,
          report: async (...args) => this.clusterApi.report(...args),
          uploads: async (...args) => this.clusterApi.uploads(...args),
          backups: async (...args) => this.clusterApi.backups(...args),
          shards: async (...args) => this.clusterApi.shards(...args),
          reshard: async (...args) => this.clusterApi.reshard(...args),
          cancelResharding: async (...args) => this.clusterApi.cancelResharding(...args),
          syncDomains: async (...args) => this.clusterApi.syncDomains(...args),
          takeEpoch: async (...args) => this.clusterApi.takeEpoch(...args),
          command: async (...args) => this.clusterApi.command(...args),
        }),
        close: () => {},
      };
    });
    const exitCode = await runProgram(
      program,
      line.split(' ').filter((word) => word !== ''),
      io,
    );
    return { exitCode, out: out.join('\n'), err: err.join('\n') };
  }
}

/** Fails every read of the given resources with 403, as for a user without permission. */
export function withoutPermissions(
  kube: KubeApi,
  plurals: readonly string[],
  forbid: (plural: string) => Error,
): KubeApi {
  const check = (plural: string): void => {
    if (plurals.includes(plural)) throw forbid(plural);
  };
  return kubeApiWith(kube, {
    get: async (resource, key, signal) => {
      check(resource.plural);
      return kube.get(resource, key, signal);
    },
    list: async (resource, options, signal) => {
      check(resource.plural);
      return kube.list(resource, options, signal);
    },
  });
}
