// SPDX-License-Identifier: Apache-2.0
import { statefulSets } from '../kinds/workloads.ts';
import { configMap, configMaps, statefulSet } from './fixtures.ts';
import type { ScenarioTools } from './scenario-tools.ts';
import { sources } from './scenario.ts';
import type { Scenario } from './scenario.ts';

export const writes: readonly Scenario[] = [
  {
    title: 'create() fails for an existing object, but get() and delete() do not fail for a missing object',
    source: `${sources.apiConcepts}#single-resource-api`,
    async run(t: ScenarioTools) {
      t.equal(await t.get(configMaps, 'one'), undefined, 'the result of reading a missing object');
      t.equal(await t.delete(configMaps, 'one'), false, 'the deletion of a missing object');
      const made = await t.create(configMaps, configMap('one'));
      t.check(
        made.metadata.uid !== undefined && made.metadata.resourceVersion !== undefined,
        'the new object has a UID and a resource version',
      );
      t.equal(
        await t.rejection(() => t.create(configMaps, configMap('one'))),
        '409 AlreadyExists',
        'the second creation',
      );
      t.equal(await t.delete(configMaps, 'one'), true, 'the deletion');
    },
  },
  {
    title: 'a metadata patch removes what a create request has set, and is rejected if its resource version is stale',
    source: `${sources.apiConcepts}#patch-and-apply`,
    async run(t: ScenarioTools) {
      const { metadata } = await t.create(configMaps, configMap('one', { labels: { kept: '1', removed: '1' } }));
      const { namespace, name, resourceVersion = '' } = metadata;
      const change = { resourceVersion, labels: { removed: null, added: '1' }, annotations: {} };
      const patch = async () => t.target.api.patchMetadata(configMaps, { namespace, name }, change, t.signal);
      t.equal(Object.keys((await patch()).metadata.labels ?? {}).toSorted(), ['added', 'kept'], 'the labels');
      t.equal(await t.rejection(patch), '409 Conflict', 'a patch with a stale version');
    },
  },
  {
    title: 'a replacement is rejected if its resource version is stale or the object is missing',
    source: `${sources.apiConcepts}#resource-versions`,
    async run(t: ScenarioTools) {
      const first = await t.create(configMaps, configMap('one', {}, { n: '1' }));
      const second = await t.replace(configMaps, { ...first, data: { n: '2' } });
      t.check(second.metadata.resourceVersion !== first.metadata.resourceVersion, 'the version has changed');
      t.equal(second.metadata.uid, first.metadata.uid, 'the uid');
      t.equal(
        await t.rejection(() => t.replace(configMaps, { ...first, data: { n: '3' } })),
        '409 Conflict',
        'a replacement with a stale version',
      );
      await t.delete(configMaps, 'one');
      t.equal(
        await t.rejection(() => t.replace(configMaps, second)),
        '404 NotFound',
        'the replacement of a missing object',
      );
    },
  },
  {
    title: 'a deletion with preconditions succeeds only if the UID and resource version match',
    source: `${sources.apiConcepts}#resource-deletion`,
    async run(t: ScenarioTools) {
      const first = await t.create(configMaps, configMap('one'));
      const second = await t.replace(configMaps, { ...first, data: { n: '2' } });
      const uid = '00000000-0000-4000-8000-000000000000';
      t.equal(
        await t.rejection(() => t.delete(configMaps, 'one', { uid })),
        '409 Conflict',
        'a deletion with the wrong UID',
      );
      const { resourceVersion } = first.metadata;
      t.equal(
        await t.rejection(() => t.delete(configMaps, 'one', { resourceVersion })),
        '409 Conflict',
        'a deletion with a stale version',
      );
      const current = { uid: second.metadata.uid, resourceVersion: second.metadata.resourceVersion };
      t.equal(await t.delete(configMaps, 'one', current), true, 'a deletion with matching preconditions');
    },
  },
  {
    title: 'a no-op update does not change the resource version',
    source: `${sources.apiConcepts}#resource-versions`,
    async run(t: ScenarioTools) {
      const first = await t.create(configMaps, configMap('one', {}, { n: '1' }));
      const second = await t.replace(configMaps, first);
      t.equal(second.metadata.resourceVersion, first.metadata.resourceVersion, 'the version');
    },
  },
  {
    title: 'the generation increases when the spec changes, but not when the metadata or status changes',
    source: `${sources.statefulSetApi}#StatefulSet`,
    async run(t: ScenarioTools) {
      const set = statefulSet(t, { replicas: 0 });
      const first = await t.apply(statefulSets, set);
      t.equal(first.metadata.generation, 1, 'the initial generation');
      const labelled = await t.apply(statefulSets, { ...set, metadata: { ...set.metadata, labels: { a: 'b' } } });
      t.equal(labelled.metadata.generation, 1, 'the generation after a label change');
      const observed = await t.eventually('the status is written', async () => {
        const one = await t.must(statefulSets, 'web');
        return one.status?.observedGeneration === 1 && one;
      });
      t.equal(observed.metadata.generation, 1, 'the generation after a status change');
      const scaled = await t.apply(statefulSets, statefulSet(t, { replicas: 0, minReadySeconds: 1 }));
      t.equal(scaled.metadata.generation, 2, 'the generation after a spec change');
    },
  },
  {
    title: 'nothing can be created in a missing namespace',
    source: sources.namespaces,
    async run(t: ScenarioTools) {
      const object = { ...configMap('one'), metadata: { name: 'one', namespace: `${t.namespace}-none` } };
      const why = await t.rejection(() => t.target.api.create(configMaps, object, t.signal));
      t.equal(why, '404 NotFound', 'the rejection');
    },
  },
];
