// SPDX-License-Identifier: Apache-2.0
import { namespacesOf } from '../kinds/infrastructure.ts';
import { configMap, configMaps, ownedBy } from './fixtures.ts';
import type { ScenarioTools } from './scenario-tools.ts';
import { sources } from './scenario.ts';
import type { Scenario } from './scenario.ts';

const finalizer = 'shortlink.dev/conformance';

async function names(t: ScenarioTools): Promise<string> {
  return (await t.list(configMaps, 'part=test')).map((one) => one.metadata.name).join();
}

const labels = { part: 'test' };

/** Creates an owner and a dependent. The dependent's finalizer makes the deletion order observable. */
async function family(t: ScenarioTools): Promise<void> {
  const owner = await t.create(configMaps, configMap('owner', { labels }));
  const ownerReferences = [ownedBy(configMaps, owner)];
  await t.create(configMaps, configMap('child', { labels, ownerReferences, finalizers: [finalizer] }));
}

async function release(t: ScenarioTools, name: string): Promise<void> {
  const object = await t.must(configMaps, name);
  await t.replace(configMaps, { ...object, metadata: { ...object.metadata, finalizers: [] } });
}

export const deletion: readonly Scenario[] = [
  {
    title: 'a background deletion removes the owner immediately, and its dependents afterwards',
    source: `${sources.garbageCollection}#background-deletion`,
    async run(t: ScenarioTools) {
      await family(t);
      await t.delete(configMaps, 'owner', { propagation: 'Background' });
      t.equal(await t.get(configMaps, 'owner'), undefined, 'the owner');
      await t.eventually('the dependent is being deleted', async () => {
        return (await t.must(configMaps, 'child')).metadata.deletionTimestamp !== undefined;
      });
      await release(t, 'child');
      await t.eventually('the owner and the dependent are gone', async () => (await names(t)) === '');
    },
  },
  {
    title: 'a foreground deletion keeps the owner until its blocking dependents are gone',
    source: `${sources.garbageCollection}#foreground-deletion`,
    async run(t: ScenarioTools) {
      await family(t);
      await t.delete(configMaps, 'owner', { propagation: 'Foreground' });
      const owner = await t.must(configMaps, 'owner');
      t.check(owner.metadata.deletionTimestamp !== undefined, 'the owner must have a deletion timestamp');
      t.equal(owner.metadata.finalizers, ['foregroundDeletion'], 'the finalizers of the owner');
      await t.eventually('the dependent is being deleted', async () => {
        return (await t.must(configMaps, 'child')).metadata.deletionTimestamp !== undefined;
      });
      await t.stays('the owner and the dependent still exist', async () => (await names(t)) === 'child,owner');
      await release(t, 'child');
      await t.eventually('the owner and the dependent are gone', async () => (await names(t)) === '');
    },
  },
  {
    title: 'an orphaning deletion keeps the dependents and removes their owner references',
    source: `${sources.garbageCollection}#orphaned-dependents`,
    async run(t: ScenarioTools) {
      await family(t);
      await t.delete(configMaps, 'owner', { propagation: 'Orphan' });
      await t.eventually('the owner is gone', async () => (await t.get(configMaps, 'owner')) === undefined);
      await t.stays('the dependent has no deletion timestamp and no owner references', async () => {
        const child = await t.must(configMaps, 'child');
        return child.metadata.deletionTimestamp === undefined && (child.metadata.ownerReferences ?? []).length === 0;
      });
      await release(t, 'child');
    },
  },
  {
    title: 'a dependent is deleted only when all of its owners have been deleted',
    source: sources.owners,
    async run(t: ScenarioTools) {
      const a = await t.create(configMaps, configMap('a', { labels }));
      const b = await t.create(configMaps, configMap('b', { labels }));
      const ownerReferences = [ownedBy(configMaps, a), ownedBy(configMaps, b)];
      await t.create(configMaps, configMap('child', { labels, ownerReferences }));
      await t.delete(configMaps, 'a');
      await t.stays('the dependent exists while it still has one owner', async () => (await names(t)) === 'b,child');
      await t.delete(configMaps, 'b');
      await t.eventually('both owners and the dependent are gone', async () => (await names(t)) === '');
    },
  },
  {
    title: 'an owner is identified by its uid, not by its name',
    source: sources.owners,
    async run(t: ScenarioTools) {
      const first = await t.create(configMaps, configMap('owner', { labels }));
      await t.delete(configMaps, 'owner');
      await t.create(configMaps, configMap('owner', { labels }));
      await t.create(configMaps, configMap('child', { labels, ownerReferences: [ownedBy(configMaps, first)] }));
      await t.eventually('the dependent is gone', async () => (await names(t)) === 'owner');
    },
  },
  {
    title: 'a finalizer delays the deletion of an object, and no finalizers can be added during the deletion',
    source: sources.finalizers,
    async run(t: ScenarioTools) {
      await t.create(configMaps, configMap('held', { labels, finalizers: [finalizer] }));
      t.equal(await t.delete(configMaps, 'held'), true, 'the response');
      const held = await t.must(configMaps, 'held');
      t.check(held.metadata.deletionTimestamp !== undefined, 'the object must have a deletion timestamp');
      const more = { ...held, metadata: { ...held.metadata, finalizers: [finalizer, 'shortlink.dev/second'] } };
      t.equal(await t.rejection(() => t.replace(configMaps, more)), '422 Invalid', 'the rejection');
      await release(t, 'held');
      t.equal(await t.get(configMaps, 'held'), undefined, 'the object');
    },
  },
  {
    title: 'a deleted namespace rejects new objects, and is removed once it is empty',
    source: sources.namespaces,
    async run(t: ScenarioTools) {
      await t.create(configMaps, configMap('held', { labels, finalizers: [finalizer] }));
      await t.create(configMaps, configMap('free', { labels }));
      await t.delete(namespacesOf, t.namespace);
      await t.eventually('objects without finalizers are deleted', async () => (await names(t)) === 'held');
      const why = await t.rejection(() => t.create(configMaps, configMap('late', { labels })));
      t.equal(why, '403 Forbidden', 'the rejection');
      t.equal((await t.must(namespacesOf, t.namespace)).status?.phase, 'Terminating', 'the phase');
      await release(t, 'held');
      await t.eventually('the namespace is gone', async () => (await t.get(namespacesOf, t.namespace)) === undefined);
    },
  },
];
