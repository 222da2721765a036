// SPDX-License-Identifier: Apache-2.0
import type { KubeObject } from '../../src/ports/kube-api.ts';
import { statefulSets } from '../kinds/workloads.ts';
import type { ResourceOf } from '../server/kind.ts';
import { configMap, configMaps, statefulSet } from './fixtures.ts';
import type { ScenarioTools } from './scenario-tools.ts';
import { sources } from './scenario.ts';
import type { Scenario } from './scenario.ts';

interface Service extends KubeObject {
  readonly spec: {
    readonly selector?: Readonly<Record<string, string>>;
    readonly ports: readonly {
      readonly name: string;
      readonly port: number;
      readonly protocol?: string;
      readonly targetPort?: number;
    }[];
  };
}

const services: ResourceOf<Service> = { apiVersion: 'v1', kind: 'Service', plural: 'services', namespaced: true };

function service(ports: Service['spec']['ports']): Service {
  return { apiVersion: 'v1', kind: 'Service', metadata: { name: 'svc' }, spec: { ports } };
}

export const apply: readonly Scenario[] = [
  {
    title: 'creates a missing object, and updates an existing one',
    source: sources.apply,
    async run(t: ScenarioTools) {
      const first = await t.apply(configMaps, configMap('one', {}, { n: '1' }));
      const second = await t.apply(configMaps, configMap('one', {}, { n: '2' }));
      t.equal([second.metadata.uid, second.data], [first.metadata.uid, { n: '2' }], 'the object');
    },
  },
  {
    title: 'writes nothing if the same fields are applied again',
    source: sources.apply,
    async run(t: ScenarioTools) {
      const first = await t.apply(statefulSets, statefulSet(t, { replicas: 0 }));
      const observed = await t.eventually('the status is written', async () => {
        const set = await t.must(statefulSets, 'web');
        return set.status?.observedGeneration === first.metadata.generation && set;
      });
      const again = await t.apply(statefulSets, statefulSet(t, { replicas: 0 }));
      t.equal(again.metadata.resourceVersion, observed.metadata.resourceVersion, 'the version');
    },
  },
  {
    title: 'reports a conflict if another manager set the field to a different value, unless force is set',
    source: `${sources.apply}#conflicts`,
    async run(t: ScenarioTools) {
      await t.apply(configMaps, configMap('one', {}, { n: '1' }), { fieldManager: 'first' });
      const second = { fieldManager: 'second' };
      const change = configMap('one', {}, { n: '2' });
      t.equal(await t.rejection(() => t.apply(configMaps, change, second)), '409 Conflict', 'the rejection');
      t.equal((await t.must(configMaps, 'one')).data, { n: '1' }, 'the data');
      const forced = await t.apply(configMaps, change, { ...second, force: true });
      t.equal(forced.data, { n: '2' }, 'the data');
      const back = await t.rejection(() =>
        t.apply(configMaps, configMap('one', {}, { n: '1' }), { fieldManager: 'first' }),
      );
      t.equal(back, '409 Conflict', 'the response to the first manager after the forced apply');
    },
  },
  {
    title: 'lets two managers share a field if both apply the same value',
    source: `${sources.apply}#field-management`,
    async run(t: ScenarioTools) {
      await t.apply(configMaps, configMap('one', {}, { n: '1' }), { fieldManager: 'first' });
      await t.apply(configMaps, configMap('one', {}, { n: '1' }), { fieldManager: 'second' });
      const left = await t.apply(configMaps, configMap('one'), { fieldManager: 'first' });
      t.equal(left.data, { n: '1' }, 'the data while the second manager owns the field');
      const removed = await t.apply(configMaps, configMap('one'), { fieldManager: 'second' });
      t.equal(removed.data ?? {}, {}, 'the data once no manager owns the field');
    },
  },
  {
    title: 'removes the fields that the manager no longer applies, but keeps the fields of other managers',
    source: `${sources.apply}#field-management`,
    async run(t: ScenarioTools) {
      await t.apply(configMaps, configMap('one', { labels: { a: '1', b: '2' } }, { n: '1', m: '1' }));
      await t.apply(configMaps, configMap('one', { labels: { c: '3' } }, { o: '1' }), { fieldManager: 'other' });
      const after = await t.apply(configMaps, configMap('one', { labels: { a: '1' } }, { m: '1' }));
      t.equal(
        Object.entries(after.data ?? {}).toSorted(),
        [
          ['m', '1'],
          ['o', '1'],
        ],
        'the data',
      );
      t.equal(
        Object.entries(after.metadata.labels ?? {}).toSorted(),
        [
          ['a', '1'],
          ['c', '3'],
        ],
        'the labels',
      );
    },
  },
  {
    title: 'does not reset an omitted field that another manager has changed',
    source: `${sources.apply}#transferring-ownership`,
    async run(t: ScenarioTools) {
      const spec = { ...statefulSet(t).spec };
      delete (spec as { replicas?: number }).replicas;
      await t.apply(statefulSets, { ...statefulSet(t), spec });
      const current = await t.must(statefulSets, 'web');
      await t.apply(statefulSets, { ...statefulSet(t), spec: { ...spec, replicas: 0 } }, { fieldManager: 'scaler' });
      const again = await t.apply(statefulSets, { ...statefulSet(t), spec });
      t.equal([current.spec.replicas, again.spec.replicas], [1, 0], 'the replicas');
    },
  },
  {
    title: 'merges keyed lists by key, so that the items of several managers coexist',
    source: `${sources.apply}#merge-strategy`,
    async run(t: ScenarioTools) {
      await t.apply(services, service([{ name: 'http', port: 80 }]), { fieldManager: 'first' });
      await t.apply(services, service([{ name: 'grpc', port: 8082 }]), { fieldManager: 'second' });
      const both = await t.must(services, 'svc');
      t.equal(
        both.spec.ports.map((one) => one.port).toSorted((a, b) => a - b),
        [80, 8082],
        'the ports',
      );
      t.equal(
        both.spec.ports.map((one) => one.protocol),
        ['TCP', 'TCP'],
        'the default protocols',
      );
      const one = await t.apply(services, service([{ name: 'web', port: 8080 }]), { fieldManager: 'first' });
      t.equal(one.spec.ports.map((each) => each.name).toSorted(), ['grpc', 'web'], 'the ports');
    },
  },
  {
    title: 'replaces atomic lists as a whole',
    source: `${sources.apply}#merge-strategy`,
    async run(t: ScenarioTools) {
      const withArgs = (args: readonly string[]): ReturnType<typeof statefulSet> => {
        const set = statefulSet(t, { replicas: 0 });
        const [container] = set.spec.template.spec.containers;
        const containers = [{ ...container, name: 'main', image: t.target.image, args }];
        return {
          ...set,
          spec: { ...set.spec, template: { ...set.spec.template, spec: { ...set.spec.template.spec, containers } } },
        };
      };
      await t.apply(statefulSets, withArgs(['a', 'b']));
      const after = await t.apply(statefulSets, withArgs(['c']));
      const [container] = after.spec.template.spec.containers;
      t.equal((container as { args?: readonly string[] } | undefined)?.args, ['c'], 'the arguments');
    },
  },
  {
    title: 'returns the result of a dry run without storing it',
    source: `${sources.apiConcepts}#dry-run`,
    async run(t: ScenarioTools) {
      const dryRun = await t.apply(configMaps, configMap('one', {}, { n: '1' }), { dryRun: true });
      t.equal(dryRun.data, { n: '1' }, 'the response');
      t.equal(await t.get(configMaps, 'one'), undefined, 'the object');
    },
  },
  {
    title: 'rejects an object that has a stale resource version or includes managedFields',
    source: `${sources.apply}#operations-in-scope-for-field-management`,
    async run(t: ScenarioTools) {
      const first = await t.apply(configMaps, configMap('one', {}, { n: '1' }));
      await t.apply(configMaps, configMap('one', {}, { n: '2' }));
      const { resourceVersion } = first.metadata;
      const old = configMap('one', { resourceVersion: resourceVersion ?? '' }, { n: '3' });
      t.equal(
        await t.rejection(() => t.apply(configMaps, old)),
        '409 Conflict',
        'the response to a stale resource version',
      );
      const managed = {
        ...configMap('one'),
        metadata: { name: 'one', managedFields: [{ manager: 'x', operation: 'Apply' }] },
      };
      t.equal(
        await t.rejection(() => t.apply(configMaps, managed)),
        '400 BadRequest',
        'the response to an object with managedFields',
      );
    },
  },
  {
    title: 'rejects an object with a UID unless an existing object has the same name and UID',
    source: sources.apply,
    async run(t: ScenarioTools) {
      const uid = '00000000-0000-4000-8000-000000000000';
      const withUidOfExisting = configMap('one', { uid }, { n: '2' });
      const forced = { fieldManager: 'second', force: true };
      t.equal(
        await t.rejection(() => t.apply(configMaps, withUidOfExisting, forced)),
        '409 Conflict',
        'the response if no object exists',
      );
      const first = await t.apply(configMaps, configMap('one', {}, { n: '1' }));
      t.check(
        (await t.rejection(() => t.apply(configMaps, withUidOfExisting, forced))) !== 'done',
        'an apply with a different UID must be rejected',
      );
      t.equal((await t.must(configMaps, 'one')).data, { n: '1' }, 'the data');
      const reached = configMap('one', { uid: first.metadata.uid ?? '' }, { n: '2' });
      t.equal(
        (await t.apply(configMaps, reached, forced)).data,
        { n: '2' },
        'the data after an apply with the matching UID',
      );
    },
  },
  {
    title: 'cannot change the spec or create an object through the status subresource',
    source: `${sources.apiConcepts}#resource-uris`,
    async run(t: ScenarioTools) {
      const set = statefulSet(t, { replicas: 0 });
      await t.apply(statefulSets, set);
      const status = { replicas: 0, conditions: [{ type: 'Test', status: 'True' }] };
      const wanted = { ...set, spec: { ...set.spec, replicas: 7 }, status };
      await t.apply(statefulSets, wanted, { subresource: 'status', fieldManager: 'status' });
      const after = await t.must(statefulSets, 'web');
      t.equal(after.spec.replicas, 0, 'the replicas');
      const lost = await t.rejection(() =>
        t.apply(statefulSets, { ...wanted, metadata: { name: 'none' } }, { subresource: 'status' }),
      );
      t.equal(lost, '404 NotFound', 'the response to a status apply for a missing object');
    },
  },
];
