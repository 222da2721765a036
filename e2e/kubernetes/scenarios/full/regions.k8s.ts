// SPDX-License-Identifier: Apache-2.0
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import type { KeyedCertificate } from '@shortlink/common/admin/pki.ts';
import { expect } from 'vitest';
import { secretText } from '../../../../operator/src/reconcile/certificates/secret-states.ts';
import { createLink, follow, visitWithRetry } from '../../../harness/links-api.ts';
import type { LinksTarget } from '../../../harness/links-api.ts';
import { eventually } from '../../../harness/wait.ts';
import { asTarget } from '../../contract/provider.ts';
import { Load } from '../../world/load.ts';
import { Manual } from '../../world/manual.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { condition, isConverged } from '../../world/tested-cluster.ts';
import type { Fields, TestedCluster } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const limitMs = 600_000;
const tls = { mode: 'Secret', secretRef: { name: 'peers' } };
const validity = { notBeforeMs: Date.now() - 3_600_000, notAfterMs: Date.now() + 90 * 86_400_000 };
const peerCIDRs = ['10.0.0.0/8'];

interface Regions {
  readonly first: World;
  readonly other: World;
  readonly eu: TestedCluster;
  readonly authority: KeyedCertificate;
  /** The fields that all regions share. */
  readonly spec: Fields;
}

/**
 * Returns a pod's fully qualified host name. The test uses this name instead of the default peer host to simulate
 * regions in different Kubernetes clusters.
 */
const hostOf = (world: World, cluster: string, pod: string): string =>
  `${pod}.${cluster}-nodes.${world.namespace}.svc.cluster.local`;

async function issue(world: World, cluster: string, authority: KeyedCertificate): Promise<void> {
  const names = [`*.${cluster}-nodes.${world.namespace}.svc`, hostOf(world, cluster, '*'), hostOf(world, 'typo', '*')];
  const { certificate, key } = nodePki.issue(authority, cluster, names, validity);
  const data = { 'ca.crt': btoa(authority.certificate), 'tls.crt': btoa(certificate), 'tls.key': btoa(key) };
  const metadata = { name: tls.secretRef.name, namespace: world.namespace };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata, data };
  await world.objects.apply(kinds.secrets, secret);
}

async function untilReason(cluster: TestedCluster, reason: string, text = ''): Promise<void> {
  await cluster.until(
    `RegionsHealthy to report ${reason} ${text}`,
    (seen) => {
      const found = condition(seen, 'RegionsHealthy');
      return found?.reason === reason && found.message.includes(text);
    },
    limitMs,
  );
}

async function expectLinks(target: LinksTarget): Promise<void> {
  for (const code of ['cold', 'far'])
    expect(await visitWithRetry(target, code)).toEqual({ status: 302, location: `https://example.com/${code}` });
}

async function deleteWithVolumes({ provider, namespace }: World, cluster: TestedCluster): Promise<void> {
  await cluster.delete();
  await provider.kubectl('-n', namespace, 'delete', 'pvc', '-l', cluster.selector);
}

/**
 * Checks the errors that a misconfigured region reports. The region first has a wrong port, then a wrong CA, and
 * finally only a node name that the first region already uses. Afterwards, this function deletes the region's
 * ShortLinkCluster.
 */
async function misconfigure({ first, other, authority, spec }: Regions): Promise<void> {
  const host = hostOf(first, 'links', 'links-0');
  await issue(other, 'links', nodePki.newAuthority('another CA', validity));
  const twin = await other.createWithoutWaiting({
    ...spec,
    replicas: 1,
    region: { name: 'us', join: [`${host}:8099`] },
  });
  await untilReason(twin, 'PeersUnreachable', `${host}:8099`);
  await twin.apply({ region: { join: [`${host}:8083`] } });
  await untilReason(twin, 'CertificateRejected');
  await issue(other, 'links', authority);
  // Restart the pod, because the kubelet would take a minute to update the certificate files.
  await twin.deletePod(0);
  await untilReason(twin, 'DuplicateName', 'links-0');
  await deleteWithVolumes(other, twin);
}

async function requestSecond(
  { first, other, spec }: Regions,
  fields: Fields,
  host = 'links-us',
): Promise<TestedCluster> {
  const join = [0, 1, 2].map((i) => `${hostOf(first, 'links', `links-${i}`)}:8083`);
  const region = { name: 'us', join, peerHost: hostOf(other, host, '{pod}'), peerCIDRs };
  return other.createWithoutWaiting({ ...spec, region, ...fields }, 'links-us');
}

async function untilReaders(us: TestedCluster): Promise<void> {
  await us.until(
    'every shard to have two readers',
    (seen) => isConverged(seen) && seen.status?.shards?.every(({ readers }) => readers === 2) === true,
    limitMs,
  );
}

async function addHome(eu: TestedCluster, us: TestedCluster): Promise<void> {
  await eu.apply({ regions: { homes: ['eu', 'us'] } });
  await untilReason(eu, 'TooFewNodes', 'spec.regions is not applied: region us has 2 nodes');
  await us.apply({ replicas: 3 });
  await us.until(
    'a shard leader in the new home region',
    (seen) =>
      isConverged(seen) &&
      seen.status?.shards?.some(({ home, leader = '' }) => home === 'us' && leader.startsWith('links-us-')) === true,
    limitMs,
  );
}

async function drop({ other, eu }: Regions, us: TestedCluster): Promise<void> {
  await us.apply({ region: { leave: true } });
  await eu.apply({ regions: { homes: ['eu'] } });
  await untilReason(us, 'Left');
  await deleteWithVolumes(other, us);
  await eu.until(
    'only one region to remain',
    (seen) => isConverged(seen) && seen.status?.regions?.length === 1,
    limitMs,
  );
}

/** Adds the second region again, first with a peer host that has no DNS records and then with the correct one. */
async function rejoin(regions: Regions): Promise<TestedCluster> {
  const { other } = regions;
  const us = await requestSecond(regions, { replicas: 2 }, 'typo');
  await untilReason(us, 'PeersUnreachable', hostOf(other, 'typo', '{pod}'));
  await us.apply({ region: { peerHost: hostOf(other, 'links-us', '{pod}') } });
  await untilReaders(us);
  return us;
}

/**
 * Deletes the home region, and then follows the manual to salvage the cluster from the other region's read replicas.
 */
async function loseHome({ first, other, eu, spec }: Regions, us: TestedCluster): Promise<void> {
  const far = asTarget(await other.expose(us), await us.token());
  await expectLinks(far);
  const { clusterID } = (await us.read())?.status ?? {};

  await deleteWithVolumes(first, eu);
  await untilReason(us, 'PeersUnreachable', hostOf(first, 'links', 'links-0'));
  await eventually('a stale redirect', async () => (await follow(far, 'far')).isStale, limitMs);
  await expectLinks(far);

  using manual = new Manual(other, 'operations/regions.md');
  const printed = await manual.run('Recover from a lost home on Kubernetes');
  expect(printed.at(-1)).toContain('remove spec.region.join');
  await us.delete();
  await eventually('the old pods to terminate', async () => (await us.pods()).length === 0, limitMs);
  const bootstrap = { fromObjectStore: { clusterID } };
  const salvaged = await other.createWithoutWaiting(
    { ...spec, replicas: 3, region: { name: 'us' }, bootstrap },
    'links-us',
  );
  await untilReason(salvaged, 'Connected', '1 region: us.');
  await salvaged.untilConverged(limitMs);
  await expectLinks(far);
}

scenario(
  'a second region can be added and removed, and can restore the cluster if the first region is lost',
  { limitMs: 3_000_000, needs: ['namespaces', 'objectStore'], isExclusive: true },
  async (world) => {
    const other = await world.sibling('us');
    await world.separateOperators();
    const { spec: objectStore } = await world.objectStoreSpec();
    await other.objectStoreSpec();
    const eu = await world.cluster({ objectStore, shards: { initial: 2 } });
    const home = asTarget(await world.expose(eu), await eu.token());
    await using load = await Load.start(home);
    await createLink(home, { code: 'cold', url: 'https://example.com/cold' });
    await eu.requestUpload();
    await eu.untilUploaded(limitMs);

    // Both regions use the CA that the operator created, so the nodes trust each other at every step.
    const ca = await world.objects.get(kinds.secrets, { namespace: world.namespace, name: 'links-ca' });
    const authority = { certificate: secretText(ca, 'tls.crt'), key: secretText(ca, 'tls.key') };
    const regions = { first: world, other, eu, authority, spec: { objectStore, tls } };
    await issue(world, 'links', authority);
    await world.timed('naming the first region', async () => {
      const peerNames = ['links', 'links-us'].map((cluster) => hostOf(other, cluster, '*'));
      await eu.apply({ tls, region: { name: 'eu', peerHost: hostOf(world, 'links', '{pod}'), peerNames, peerCIDRs } });
      await eu.untilConverged(limitMs);
    });
    await misconfigure(regions);

    await issue(other, 'links-us', authority);
    const us = await requestSecond(regions, { replicas: 2 });
    await world.timed('adding a region', async () => untilReaders(us));
    const far = asTarget(await other.expose(us), await us.token());
    await createLink(far, { code: 'far', url: 'https://example.com/far' });
    await expectLinks(far);
    await world.timed('adding a home region', async () => addHome(eu, us));
    await world.timed('rolling update of both regions', async () => {
      // Pods that start at the same time would starve each other of CPU time, and their requests would time out.
      for (const cluster of [eu, us]) {
        await cluster.apply({ image: world.provider.images.next });
        await cluster.untilConverged(limitMs);
      }
    });
    await expectLinks(far);
    await world.timed('dropping the region', async () => drop(regions, us));
    await expectLinks(home);
    await load.waitForProgress();
    world.measure('load', load.summary);
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);

    await loseHome(regions, await rejoin(regions));
  },
);
