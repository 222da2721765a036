// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeDiscovery } from '../../../../operator/src/ports/discovery.ts';
import type { KubeApi } from '../../../../operator/src/ports/kube-api.ts';
import type { OperatorControl } from '../../contract/provider.ts';
import { OperatorInProcess } from './operator-in-process.ts';

const restartMs = 1000;
const logMaxChars = 4_000_000;

/** Manages all operators of a test run inside the test process. */
export class OperatorsInProcess implements OperatorControl {
  readonly #connect: () => KubeApi & KubeDiscovery;
  readonly #image: string;
  #running: OperatorInProcess[] = [];
  #count = 0;
  #log = '';
  #isCutOff = false;

  constructor(connect: () => KubeApi & KubeDiscovery, image: string) {
    this.#connect = connect;
    this.#image = image;
  }

  /**
   * Disconnects all operators from the API server until `reconnect` is called. Operators that start in the meantime are
   * also disconnected.
   */
  cutOff(): void {
    this.#isCutOff = true;
    for (const { gateway } of this.#running) gateway.interrupt('refuse');
  }

  reconnect(): void {
    this.#isCutOff = false;
    for (const { gateway } of this.#running) gateway.restore();
  }

  async stop(): Promise<void> {
    await this.scale(0);
  }

  async start(): Promise<void> {
    await this.scale(1);
  }

  /** Kills all operators and starts the same number of new ones. */
  async kill(): Promise<void> {
    await this.scale(this.end());
  }

  /** Kills all operators and returns how many were running. */
  end(): number {
    const ended = this.#running;
    this.#running = [];
    for (const operator of ended) operator.kill();
    return ended.length;
  }

  async upgrade(): Promise<void> {
    throw new Error('the in-process operator cannot be upgraded, because it has only one version');
  }

  async reinstall(): Promise<void> {
    throw new Error('Helm charts require a real Kubernetes cluster');
  }

  async onePerNamespace(): Promise<AsyncDisposable> {
    throw new Error('Helm charts require a real Kubernetes cluster');
  }

  async scale(count: number): Promise<void> {
    while (this.#running.length > count) await this.#running.pop()?.stop();
    while (this.#running.length < count) this.#begin();
  }

  async log(): Promise<string> {
    return this.#log;
  }

  #begin(): void {
    const operator = new OperatorInProcess({
      api: this.#connect(),
      name: `operator-${this.#count++}`,
      image: this.#image,
      log: (text) => void (this.#log = (this.#log + text).slice(-logMaxChars)),
      ended: () => void this.#replace(operator),
    });
    if (this.#isCutOff) operator.gateway.interrupt('refuse');
    this.#running.push(operator);
  }

  /** Starts a new operator after a delay, just as Kubernetes restarts a container that has exited. */
  async #replace(operator: OperatorInProcess): Promise<void> {
    operator.kill();
    await sleep(restartMs);
    const index = this.#running.indexOf(operator);
    if (index === -1) return;
    this.#running.splice(index, 1);
    this.#begin();
  }
}
