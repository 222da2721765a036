// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { readCrd } from '../../../../tools/gen/crd-source.ts';
import { pods } from '../../../testing/kinds/workloads.ts';
import type { Pod } from '../../../testing/kinds/workloads.ts';
import { configFileOf } from '../../../testing/node-files.ts';
import type { Fields } from '../../crd/schema.ts';
import { celValidator } from '../../crd/testing/cel-validator.ts';
import { isTrue } from '../kube/kube-views.ts';
import { clusters } from '../kube/watched.ts';
import { Scene } from './scene.ts';

export const crd = readCrd(join(import.meta.dirname, '../../../..'));
const validate = celValidator(crd);
const namespace = 'default';

/** Extends a `Scene` with what failed changes involve: the CRD's rules, configuration files and lost pods. */
export class RollbackScene {
  readonly scene: Scene;

  constructor(seed = 1) {
    this.scene = new Scene(seed);
  }

  /** Returns the messages of the CRD's rules that a change would violate. */
  async violationsOf(change: Fields): Promise<readonly string[]> {
    const before = await this.scene.cluster();
    const after = JSON.parse(JSON.stringify({ ...before, spec: { ...before.spec, ...change } })) as Fields;
    return validate({ ...before }, after);
  }

  /** Changes the spec if the CRD allows it, and returns the messages of the violated rules. */
  async apply(change: Fields): Promise<readonly string[]> {
    const violations = await this.violationsOf(change);
    if (violations.length === 0) await this.scene.want(change);
    return violations;
  }

  /** Deletes the resource, which retains its volumes, and creates it with these changes. */
  async recreate(
    change: Readonly<Record<string, unknown>>,
    propagation: 'Background' | 'Orphan' = 'Background',
  ): Promise<void> {
    this.scene.double.core.delete(clusters, { namespace, name: 'links' }, { propagation });
    await this.scene.double.run(60_000, 5000);
    await this.scene.want(change);
  }

  pods(): readonly Pod[] {
    return this.scene.double.core.list(pods);
  }

  readyPods(): readonly string[] {
    return this.pods()
      .filter(({ status }) => isTrue(status?.conditions, 'Ready'))
      .map(({ metadata }) => metadata.name);
  }

  /** Deletes a pod without consulting the disruption budget, as a preemption does. */
  losePod(name: string): void {
    this.scene.double.core.delete(pods, { namespace, name }, { propagation: 'Background' });
  }

  configOf(pod: Pod): string | undefined {
    return configFileOf(this.scene.double.core, pod);
  }

  /** Makes all nodes report that their object store fails its check. */
  failStoreChecks(): void {
    const nodes = Array.from({ length: 9 }, (_, ordinal) => `links-${ordinal}`);
    this.scene.nodes.problems = [
      { reason: 'ObjectStoreFailing', message: 'NoSuchBucket', nodes },
      { reason: 'ObjectStoreUnchecked', message: 'the check has not passed yet', nodes },
    ];
  }

  /** Lets time pass, with one reconciliation every few seconds. */
  async wait(durationMs: number): Promise<void> {
    const stepMs = 5000;
    for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
      await this.scene.round();
      await this.scene.double.run(stepMs, stepMs);
    }
  }
}
