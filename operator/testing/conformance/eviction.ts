// SPDX-License-Identifier: Apache-2.0
import { podDisruptionBudgets, pods, statefulSets } from '../kinds/workloads.ts';
import type { PodDisruptionBudget } from '../kinds/workloads.ts';
import { labels, statefulSet } from './fixtures.ts';
import type { ScenarioTools } from './scenario-tools.ts';
import { sources } from './scenario.ts';
import type { Scenario } from './scenario.ts';

function budget(spec: Partial<PodDisruptionBudget['spec']> = {}): PodDisruptionBudget {
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'web' },
    spec: { maxUnavailable: 1, selector: { matchLabels: labels }, ...spec },
  };
}

/**
 * Creates three pods and a PodDisruptionBudget, makes the first `ready` pods ready, and waits until the budget's status
 * is up to date.
 */
async function createPodsWithBudget(
  t: ScenarioTools,
  ready: number,
  spec: Partial<PodDisruptionBudget['spec']> = {},
): Promise<void> {
  await t.apply(statefulSets, statefulSet(t, { podManagementPolicy: 'Parallel' }));
  await t.apply(podDisruptionBudgets, budget(spec));
  for (let ordinal = 0; ordinal < ready; ordinal++) await t.becomesReady(`web-${ordinal}`);
  await t.eventually('all pods are running and the disruption budget counts them', async () => {
    const all = await t.list(pods);
    const { status } = await t.must(podDisruptionBudgets, 'web');
    const running = all.filter((pod) => pod.status?.phase === 'Running').length;
    return running === 3 && status?.expectedPods === 3 && status.currentHealthy === ready;
  });
}

export const eviction: readonly Scenario[] = [
  {
    title: 'is granted if the disruption budget allows it, and is otherwise rejected with 429',
    source: `${sources.eviction}#how-api-initiated-eviction-works`,
    async run(t: ScenarioTools) {
      await createPodsWithBudget(t, 3);
      const first = await t.must(pods, 'web-0');
      await t.evict('web-0');
      t.equal(await t.rejection(() => t.evict('web-1')), '429 TooManyRequests', 'the second eviction');
      await t.eventually('the pod is recreated', async () => {
        const pod = await t.get(pods, 'web-0');
        return pod !== undefined && pod.metadata.uid !== first.metadata.uid;
      });
      t.equal(
        await t.rejection(() => t.evict('web-1')),
        '429 TooManyRequests',
        'an eviction before the replacement pod is ready',
      );
      await t.becomesReady('web-0');
      await t.eventually(
        'the next eviction is allowed',
        async () => (await t.rejection(() => t.evict('web-1'))) === 'done',
      );
    },
  },
  {
    title: 'is rejected for a running but unready pod if too few other pods are ready',
    source: `${sources.disruptionBudget}#unhealthy-pod-eviction-policy`,
    async run(t: ScenarioTools) {
      await createPodsWithBudget(t, 1);
      t.equal(await t.rejection(() => t.evict('web-2')), '429 TooManyRequests', 'the response');
    },
  },
  {
    title: 'is always granted for a running but unready pod if the policy is AlwaysAllow',
    source: `${sources.disruptionBudget}#unhealthy-pod-eviction-policy`,
    async run(t: ScenarioTools) {
      await createPodsWithBudget(t, 1, { unhealthyPodEvictionPolicy: 'AlwaysAllow' });
      t.equal(await t.rejection(() => t.evict('web-2')), 'done', 'the eviction of an unready pod');
      t.equal(await t.rejection(() => t.evict('web-0')), '429 TooManyRequests', 'the eviction of a ready pod');
    },
  },
  {
    title: 'fails if the pod does not exist',
    source: sources.eviction,
    async run(t: ScenarioTools) {
      t.equal(await t.rejection(() => t.evict('none')), '404 NotFound', 'the response');
    },
  },
];
