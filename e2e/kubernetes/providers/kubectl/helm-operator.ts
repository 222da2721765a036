// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { eventually } from '../../../harness/wait.ts';
import type { OperatorControl, ReleasedOperator } from '../../contract/provider.ts';
import { run } from './run.ts';

const namespace = 'shortlink-system';
const release = 'shortlink-operator';
const selector = `app.kubernetes.io/instance=${release}`;
const limitMs = 240_000;
const logLines = 20_000;
const chart = join('charts', 'shortlink-operator');

export interface HelmOperatorOptions {
  readonly kubeconfig: string;
  /** Tag of the images shortlink/operator and shortlink/node. */
  readonly tag: string;
  /** The only namespace that the operator watches; undefined for all namespaces. */
  readonly watchNamespace?: string | undefined;
  /** True if the CRD is already installed and is not managed by the chart. */
  readonly ownCrd?: boolean | undefined;
  /** The checkout whose chart and CRD are installed. Defaults to the current checkout. */
  readonly source?: string;
}

/** The location of a release's checkout and the tag of its images. */
export interface ReleasedImages {
  readonly path: string;
  readonly tag: string;
}

/** Installs the operator with its Helm chart and controls its Deployment, as users do. */
export class HelmOperator implements OperatorControl {
  readonly #options: HelmOperatorOptions;

  constructor(options: HelmOperatorOptions) {
    this.#options = options;
  }

  async install(): Promise<void> {
    const { tag, watchNamespace, ownCrd = false, source = '.' } = this.#options;
    await this.#applyOwnCrd();
    const values = [
      `image.tag=${tag}`,
      `nodeImage.tag=${tag}`,
      ...(ownCrd ? ['crds.create=false'] : []),
      ...(watchNamespace === undefined ? [] : [`watchNamespaces={${watchNamespace}}`]),
    ].flatMap((value) => ['--set', value]);
    const where = ['--namespace', namespace, '--create-namespace'];
    const flags = [...where, ...values, '--wait', '--timeout', '3m'];
    await this.#helm('upgrade', '--install', release, join(source, chart), ...flags);
  }

  async reinstall(): Promise<void> {
    await this.#helm('uninstall', release, '--namespace', namespace, '--wait', '--timeout', '2m');
    await this.install();
  }

  async onePerNamespace(namespaces: readonly string[]): Promise<AsyncDisposable> {
    const { tag } = this.#options;
    await using undo = new AsyncDisposableStack();
    await this.stop();
    undo.defer(async () => this.start());
    for (const own of namespaces) {
      const values = [`image.tag=${tag}`, `nodeImage.tag=${tag}`, `watchNamespaces={${own}}`];
      const flags = [...values, 'crds.create=false', 'rbac.aggregate=false'].flatMap((value) => ['--set', value]);
      undo.defer(async () => void (await this.#helm('uninstall', own, '--namespace', own, '--ignore-not-found')));
      await this.#helm('install', own, chart, '--namespace', own, ...flags, '--wait', '--timeout', '3m');
    }
    return undo.move();
  }

  async stop(): Promise<void> {
    await this.scale(0);
  }

  async start(): Promise<void> {
    await this.scale(1);
  }

  async kill(): Promise<void> {
    const before = await this.#podNames();
    await this.#kubectl(
      '-n',
      namespace,
      'delete',
      'pods',
      '-l',
      selector,
      '--grace-period=0',
      '--force',
      '--wait=false',
    );
    await eventually(
      'a new operator pod',
      async () => (await this.#podNames()).some((name) => !before.includes(name)),
      limitMs,
    );
    await this.#kubectl('-n', namespace, 'rollout', 'status', 'deployment', '-l', selector, '--timeout=180s');
  }

  async installRelease({ path, tag }: ReleasedImages): Promise<ReleasedOperator> {
    const own = this.#options.tag;
    await using undo = new AsyncDisposableStack();
    undo.defer(async () => this.reinstall());
    await new HelmOperator({ ...this.#options, source: path, tag }).reinstall();
    return Object.assign(undo.move(), { upgrade: async () => this.#upgrade(`image.tag=${own},nodeImage.tag=${own}`) });
  }

  async scale(count: number): Promise<void> {
    await this.#kubectl('-n', namespace, 'scale', 'deployment', '-l', selector, `--replicas=${count}`);
    await this.#kubectl('-n', namespace, 'rollout', 'status', 'deployment', '-l', selector, '--timeout=180s');
    await eventually(
      `the number of operator pods to be ${count}`,
      async () => (await this.#podNames()).length === count,
      limitMs,
    );
  }

  async log(): Promise<string> {
    return this.#kubectl('-n', namespace, 'logs', '-l', selector, '--prefix', `--tail=${logLines}`);
  }

  /** Upgrades the Helm release with the steps in docs/operations/upgrade.md. */
  async #upgrade(tags: string): Promise<void> {
    await this.#applyOwnCrd();
    const values = ['--reuse-values', '--set', tags];
    await this.#helm('upgrade', release, chart, '--namespace', namespace, ...values, '--wait', '--timeout', '3m');
    await this.#helm('test', release, '--namespace', namespace);
  }

  async #applyOwnCrd(): Promise<void> {
    const { ownCrd = false, source = '.' } = this.#options;
    if (ownCrd) await this.#kubectl('apply', '--server-side', '--force-conflicts', '-f', join(source, 'crds'));
  }

  async #podNames(): Promise<readonly string[]> {
    const names = await this.#kubectl('-n', namespace, 'get', 'pods', '-l', selector, '-o', 'name');
    return names.split('\n').filter((name) => name !== '');
  }

  async #kubectl(...args: readonly string[]): Promise<string> {
    return run('kubectl', ['--kubeconfig', this.#options.kubeconfig, ...args], { limitMs });
  }

  async #helm(...args: readonly string[]): Promise<string> {
    return run('helm', ['--kubeconfig', this.#options.kubeconfig, ...args], { limitMs });
  }
}
