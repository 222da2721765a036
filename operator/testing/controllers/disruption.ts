// SPDX-License-Identifier: Apache-2.0
import { isReady, isTerminating, podDisruptionBudgets, pods, statefulSets } from '../kinds/workloads.ts';
import type { Pod, PodDisruptionBudget } from '../kinds/workloads.ts';
import { isEqual, plainCopy } from '../objects/json.ts';
import type { Core } from '../server/core.ts';
import { matchesSelector } from '../server/label-selector.ts';
import { keyOfText, textOf } from './controllers.ts';
import type { Controller } from './controllers.ts';
import { CoreClient } from './core-client.ts';

/** How long an evicted pod counts as disrupted, even if it still exists. */
const disruptedForMs = 120_000;

/** Maintains the status of PodDisruptionBudgets, which determines whether evictions are allowed. */
export class DisruptionController implements Controller {
  readonly name = 'disruption';
  readonly #client: CoreClient;

  constructor(core: Core) {
    this.#client = new CoreClient(core, 'kube-controller-manager');
  }

  keys(): readonly string[] {
    return this.#client.list(podDisruptionBudgets).map(textOf);
  }

  sync(key: string): void {
    const budget = this.#client.get(podDisruptionBudgets, keyOfText(key));
    if (budget === undefined) return;
    const { selector } = budget.spec;
    const covered = this.#client
      .list(pods, budget.metadata.namespace)
      .filter((pod) => selector !== undefined && matchesSelector(pod.metadata.labels, selector));
    const status = statusOf(budget, covered, { expected: this.#expected(covered), nowMs: this.#client.nowMs });
    if (!isEqual(plainCopy(status), budget.status)) this.#client.updateStatus(podDisruptionBudgets, budget, status);
  }

  /** Finds the owners of these pods and sums their desired replica counts. */
  #expected(covered: readonly Pod[]): number {
    let expected = 0;
    const seen = new Set<string>();
    for (const pod of covered) {
      const owner = pod.metadata.ownerReferences?.find((one) => one.controller);
      if (owner === undefined) expected++;
      if (owner === undefined || seen.has(owner.uid)) continue;
      seen.add(owner.uid);
      const set = this.#client.get(statefulSets, { namespace: pod.metadata.namespace, name: owner.name });
      expected += set?.metadata.uid === owner.uid ? (set.spec.replicas ?? 1) : 1;
    }
    return expected;
  }
}

function statusOf(
  budget: PodDisruptionBudget,
  covered: readonly Pod[],
  facts: { readonly expected: number; readonly nowMs: number },
): NonNullable<PodDisruptionBudget['status']> {
  const disrupted = Object.fromEntries(
    Object.entries(budget.status?.disruptedPods ?? {}).filter(
      ([name, since]) =>
        Date.parse(since) + disruptedForMs > facts.nowMs &&
        covered.some((pod) => pod.metadata.name === name && !isTerminating(pod)),
    ),
  );
  const healthy = covered.filter(
    (pod) => isReady(pod) && !isTerminating(pod) && disrupted[pod.metadata.name] === undefined,
  );
  const desired = desiredHealthy(budget, facts.expected);
  const allowed = facts.expected === 0 ? 0 : Math.max(0, healthy.length - desired);
  return {
    observedGeneration: budget.metadata.generation ?? 0,
    expectedPods: facts.expected,
    currentHealthy: healthy.length,
    desiredHealthy: desired,
    disruptionsAllowed: allowed,
    ...(Object.keys(disrupted).length === 0 ? {} : { disruptedPods: disrupted }),
    conditions: [
      {
        type: 'DisruptionAllowed',
        status: allowed > 0 ? 'True' : 'False',
        reason: allowed > 0 ? 'SufficientPods' : 'InsufficientPods',
      },
    ],
  };
}

function desiredHealthy(budget: PodDisruptionBudget, expected: number): number {
  const { maxUnavailable, minAvailable } = budget.spec;
  if (maxUnavailable !== undefined) return Math.max(0, expected - scaled(maxUnavailable, expected));
  return minAvailable === undefined ? 0 : scaled(minAvailable, expected);
}

function scaled(value: number | string, total: number): number {
  if (typeof value === 'number') return value;
  return Math.ceil((Number(value.replace('%', '')) / 100) * total);
}
