// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import type { ClusterChart, ClusterName } from '../../contract/provider.ts';
import { run } from './run.ts';

const chart = join('charts', 'shortlink-cluster');
/** Longer than Helm's default timeout, so that Helm can report what it was waiting for. */
const limitMs = 360_000;

/** Installs clusters with the Helm chart, as users do. */
export class HelmCluster implements ClusterChart {
  readonly #kubeconfig: string;

  constructor(kubeconfig: string) {
    this.#kubeconfig = kubeconfig;
  }

  async install(
    { namespace, name }: ClusterName,
    spec: Readonly<Record<string, unknown>>,
    flags: readonly string[] = [],
  ): Promise<void> {
    const args = ['upgrade', '--install', name, chart, '--namespace', namespace, '--values', '-', ...flags];
    await this.#helm(args, JSON.stringify({ spec }));
  }

  async test({ namespace, name }: ClusterName): Promise<void> {
    await this.#helm(['test', name, '--namespace', namespace, '--timeout', '3m']);
  }

  async uninstall({ namespace, name }: ClusterName): Promise<void> {
    await this.#helm(['uninstall', name, '--namespace', namespace, '--wait', '--timeout', '2m']);
  }

  async #helm(args: readonly string[], input?: string): Promise<void> {
    await run('helm', ['--kubeconfig', this.#kubeconfig, ...args], {
      limitMs,
      ...(input === undefined ? {} : { input }),
    });
  }
}
