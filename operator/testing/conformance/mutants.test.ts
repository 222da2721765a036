// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import type { KubeApi } from '../../src/ports/kube-api.ts';
import { namespacesOf } from '../kinds/infrastructure.ts';
import { kubeApiWith } from '../kube-api-with.ts';
import { KubeDouble } from '../kube-double.ts';
import { ScriptedRuntime } from '../pod-runtime.ts';
import { ScenarioTools } from './scenario-tools.ts';
import { conformance } from './suite.ts';

interface Mutant {
  readonly name: string;
  readonly area: keyof typeof conformance;
  /** Overrides API methods with the faulty behaviour. */
  readonly api?: (api: KubeApi) => Partial<KubeApi>;
  readonly paused?: string;
}

/** Each of these clusters has one deliberate fault. The scenarios of the given area must detect that fault. */
const mutants: readonly Mutant[] = [
  {
    name: 'deletions that ignore preconditions',
    area: 'writes',
    api: (api) => ({ delete: (resource, key, _options, signal) => api.delete(resource, key, {}, signal) }),
  },
  {
    name: 'replacements that ignore the resource version',
    area: 'writes',
    api: (api) => ({
      replace: async (resource, object, signal) => {
        const { namespace, name } = object.metadata;
        const live = await api.get(resource, { namespace, name }, signal);
        const { resourceVersion, ...metadata } = { ...object.metadata, ...live?.metadata };
        return api.replace(
          resource,
          { ...object, metadata: { ...metadata, resourceVersion: resourceVersion ?? '' } },
          signal,
        );
      },
    }),
  },
  {
    name: 'applies that are always forced',
    area: 'apply',
    api: (api) => ({
      apply: (resource, object, options, signal) => api.apply(resource, object, { ...options, force: true }, signal),
    }),
  },
  {
    name: 'applies that all use the same field manager',
    area: 'apply',
    api: (api) => ({
      apply: (resource, object, options, signal) =>
        api.apply(resource, object, { ...options, fieldManager: 'one' }, signal),
    }),
  },
  {
    name: 'dry runs that persist changes',
    area: 'apply',
    api: (api) => ({
      apply: (resource, object, options, signal) => api.apply(resource, object, { ...options, dryRun: false }, signal),
    }),
  },
  {
    name: 'watches that omit deletions',
    area: 'reads',
    api: (api) => ({
      async *watch(resource, options, signal) {
        for await (const event of api.watch(resource, options, signal)) {
          if (event.type !== 'DELETED') yield event;
        }
      },
    }),
  },
  {
    name: 'lists that ignore selectors',
    area: 'reads',
    api: (api) => ({
      list: (resource, options, signal) => api.list(resource, { ...options, labelSelector: undefined }, signal),
    }),
  },
  {
    name: 'lists that ignore the name filter',
    area: 'reads',
    api: (api) => ({
      list: (resource, options, signal) => api.list(resource, { ...options, name: undefined }, signal),
    }),
  },
  {
    name: 'evictions that are deletions',
    area: 'eviction',
    api: (api) => ({
      evict: async (pod, options, signal) => {
        await api.delete({ apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true }, pod, options, signal);
      },
    }),
  },
  { name: 'a missing garbage collector', area: 'deletion', paused: 'garbage-collector' },
  { name: 'a missing namespace controller', area: 'deletion', paused: 'namespaces' },
  { name: 'no controller creates pods', area: 'stateful sets', paused: 'stateful-sets' },
  { name: 'no controller updates pods', area: 'updates of stateful sets', paused: 'stateful-sets' },
  { name: 'no controller binds volumes', area: 'claims of stateful sets', paused: 'volumes' },
  { name: 'no controller updates disruption budgets', area: 'eviction', paused: 'disruption' },
];

async function failures({ area, api, paused }: Mutant): Promise<readonly string[]> {
  const runtime = new ScriptedRuntime();
  runtime.badImages.add('none:1');
  const double = new KubeDouble({ runtime });
  await double.settle();
  if (paused !== undefined) double.controllers.pause(paused);
  const client = double.connect();
  const whole = kubeApiWith(client, api?.(client) ?? {});
  const settle = (): Promise<void> => double.run(1000);
  const target = {
    api: whole,
    settle,
    maxSettles: 4,
    quietSettles: 1,
    image: 'a:1',
    brokenImage: 'none:1',
    growsVolumes: true,
  };
  const failed: string[] = [];
  for (const [number, { title, run }] of (conformance[area] ?? []).entries()) {
    const tools = new ScenarioTools(target, `mutant-${number}`);
    await tools.create(namespacesOf, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: tools.namespace } });
    await run(tools).catch(() => failed.push(title));
  }
  return failed;
}

test.each(mutants)('the suite detects the fault: $name ($area)', async (mutant) => {
  expect(await failures(mutant)).not.toEqual([]);
});
