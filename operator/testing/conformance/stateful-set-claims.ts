// SPDX-License-Identifier: Apache-2.0
import { claims } from '../kinds/infrastructure.ts';
import { pods, statefulSets } from '../kinds/workloads.ts';
import type { StatefulSet } from '../kinds/workloads.ts';
import { claimTemplates, statefulSet } from './fixtures.ts';
import type { ScenarioTools } from './scenario-tools.ts';
import { sources } from './scenario.ts';
import type { Scenario } from './scenario.ts';

const base: Partial<StatefulSet['spec']> = {
  podManagementPolicy: 'Parallel',
  replicas: 2,
  volumeClaimTemplates: claimTemplates,
};

function retaining(whenDeleted: string, whenScaled: string): Partial<StatefulSet['spec']> {
  return { ...base, persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled } };
}

async function claimNames(t: ScenarioTools): Promise<string> {
  return (await t.list(claims)).map((one) => one.metadata.name).join();
}

async function upAndBound(t: ScenarioTools, spec: Partial<StatefulSet['spec']>): Promise<void> {
  await t.apply(statefulSets, statefulSet(t, spec));
  for (let ordinal = 0; ordinal < (spec.replicas ?? 0); ordinal++) await t.becomesReady(`web-${ordinal}`);
}

export const statefulSetClaims: readonly Scenario[] = [
  {
    title: 'a claim survives a scale-down and is reused by the next pod with the same ordinal',
    source: `${sources.statefulSet}#stable-storage`,
    async run(t: ScenarioTools) {
      await upAndBound(t, base);
      t.equal(await claimNames(t), 'data-web-0,data-web-1', 'the claims');
      const { uid } = (await t.must(claims, 'data-web-1')).metadata;
      await t.apply(statefulSets, statefulSet(t, { ...base, replicas: 1 }));
      await t.eventually('web-1 is gone', async () => (await t.podNames()).join() === 'web-0');
      await t.stays('the claim of web-1 is kept', async () => (await claimNames(t)) === 'data-web-0,data-web-1');
      await t.apply(statefulSets, statefulSet(t, base));
      await t.becomesReady('web-1');
      t.equal((await t.must(claims, 'data-web-1')).metadata.uid, uid, 'the claim of the recreated pod web-1');
    },
  },
  {
    title: 'claims are kept when the set is deleted',
    source: `${sources.statefulSet}#persistentvolumeclaim-retention`,
    async run(t: ScenarioTools) {
      await upAndBound(t, base);
      await t.delete(statefulSets, 'web', { propagation: 'Background' });
      await t.eventually('the pods are gone', async () => (await t.podNames()).length === 0);
      await t.stays('the claims are kept', async () => (await claimNames(t)) === 'data-web-0,data-web-1');
    },
  },
  {
    title: 'if whenScaled is Delete, a scale-down deletes only the claims of the removed pods',
    source: `${sources.statefulSet}#persistentvolumeclaim-retention`,
    async run(t: ScenarioTools) {
      await upAndBound(t, retaining('Retain', 'Delete'));
      await t.delete(pods, 'web-0');
      await t.becomesReady('web-0');
      await t.stays('a pod that is recreated keeps its claim', async () =>
        (await claimNames(t)).startsWith('data-web-0'),
      );
      await t.apply(statefulSets, statefulSet(t, { ...retaining('Retain', 'Delete'), replicas: 1 }));
      await t.eventually('one claim is left', async () => (await claimNames(t)) === 'data-web-0');
    },
  },
  {
    title: 'if whenDeleted is Delete, the claims are deleted with the StatefulSet',
    source: `${sources.statefulSet}#persistentvolumeclaim-retention`,
    async run(t: ScenarioTools) {
      await upAndBound(t, retaining('Delete', 'Retain'));
      await t.apply(statefulSets, statefulSet(t, { ...retaining('Delete', 'Retain'), replicas: 1 }));
      await t.eventually('web-1 is gone', async () => (await t.podNames()).join() === 'web-0');
      await t.stays('scaling keeps the claims', async () => (await claimNames(t)) === 'data-web-0,data-web-1');
      await t.delete(statefulSets, 'web', { propagation: 'Background' });
      await t.eventually(
        'the claim of the remaining pod is deleted',
        async () => !(await claimNames(t)).includes('web-0'),
      );
    },
  },
  {
    title: 'a deleted claim remains until no pod uses it, and the replacement pod gets a new claim',
    source: `${sources.volumes}#storage-object-in-use-protection`,
    async run(t: ScenarioTools) {
      await upAndBound(t, base);
      const { uid } = (await t.must(claims, 'data-web-1')).metadata;
      await t.delete(claims, 'data-web-1', { uid });
      await t.stays('the claim is terminating', async () => {
        const claim = await t.must(claims, 'data-web-1');
        return claim.metadata.uid === uid && claim.metadata.deletionTimestamp !== undefined;
      });
      await t.delete(pods, 'web-1');
      await t.eventually('a new claim has the same name', async () => {
        const claim = await t.get(claims, 'data-web-1');
        return claim !== undefined && claim.metadata.uid !== uid;
      });
      await t.becomesReady('web-1');
    },
  },
  {
    title: 'a claim can grow if its storage class allows expansion, and can never shrink',
    source: `${sources.volumes}#expanding-persistent-volumes-claims`,
    async run(t: ScenarioTools) {
      await upAndBound(t, { ...base, replicas: 1 });
      const sized = async (storage: string): Promise<string> => {
        const claim = await t.must(claims, 'data-web-0');
        return t.rejection(() =>
          t.replace(claims, { ...claim, spec: { ...claim.spec, resources: { requests: { storage } } } }),
        );
      };
      t.equal(await sized('32Mi'), '422 Invalid', 'the response to shrinking');
      t.equal(await sized('128Mi'), t.target.growsVolumes ? 'done' : '403 Forbidden', 'the response to growing');
      if (!t.target.growsVolumes) return;
      await t.eventually('the capacity has grown', async () => {
        return (await t.must(claims, 'data-web-0')).status?.capacity?.storage === '128Mi';
      });
    },
  },
];
