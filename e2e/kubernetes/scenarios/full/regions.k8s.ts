// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { nodePki } from '../../../../operator/src/adapters/node-pki.ts';
import type { KeyedCertificate } from '../../../../operator/src/ports/pki.ts';
import { secretText } from '../../../../operator/src/reconcile/certificates/secret-states.ts';
import { createLink, visit } from '../../../harness/links-api.ts';
import { asTarget } from '../../contract/provider.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { condition, isWhole } from '../../world/tested-cluster.ts';
import type { Fields, TestedCluster } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const limitMs = 300_000;
const tls = { mode: 'Secret', secretRef: { name: 'peers' } };
const validity = { notBeforeMs: Date.now() - 3_600_000, notAfterMs: Date.now() + 90 * 86_400_000 };

/** Differs from the default name, as it would between Kubernetes clusters. */
const hostOf = (world: World, cluster: string, pod: string): string =>
  `${pod}.${cluster}-nodes.${world.namespace}.svc.cluster.local`;

async function issue(world: World, cluster: string, authority: KeyedCertificate): Promise<void> {
  const names = [`*.${cluster}-nodes.${world.namespace}.svc`, hostOf(world, cluster, '*')];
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

/** Tries a duplicate name with a wrong port, a wrong CA and both corrected, and removes that object again. */
async function misconfigure(first: World, other: World, authority: KeyedCertificate, spec: Fields): Promise<void> {
  const host = hostOf(first, 'links', 'links-0');
  await issue(other, 'links', nodePki.newAuthority('another CA', validity));
  const twin = await other.request({ ...spec, replicas: 1, region: { name: 'us', join: [`${host}:8099`] } });
  await untilReason(twin, 'PeersUnreachable', `${host}:8099`);
  await twin.apply({ region: { join: [`${host}:8083`] } });
  await untilReason(twin, 'CertificateRejected');
  await issue(other, 'links', authority);
  // The kubelet would take a minute to update the files.
  await twin.deletePod(0);
  await untilReason(twin, 'DuplicateName', 'links-0');
  await twin.delete();
}

scenario(
  'a cluster gains a region in another namespace, makes it a home and drops it, and no request fails',
  { limitMs: 1_800_000, needs: ['namespaces', 'tls', 'objectStore'] },
  async (world) => {
    const { spec: objectStore } = await world.objectStoreSpec();
    const eu = await world.cluster({ objectStore, shards: { initial: 2 } });
    await using load = await world.load(eu);
    const home = asTarget(await world.expose(eu), await eu.token());
    await createLink(home, { code: 'cold', url: 'https://example.com/cold' });
    await eu.requestUpload();
    await eu.untilUploaded(limitMs);

    // Both regions use the CA that the operator created, so the nodes trust each other throughout.
    const ca = await world.objects.get(kinds.secrets, { namespace: world.namespace, name: 'links-ca' });
    const authority = { certificate: secretText(ca, 'tls.crt'), key: secretText(ca, 'tls.key') };
    await issue(world, 'links', authority);
    await world.timed('naming the first region', async () => {
      await eu.apply({
        tls,
        region: { name: 'eu', peerHost: hostOf(world, 'links', '{pod}'), peerCIDRs: ['10.0.0.0/8'] },
      });
      await eu.untilWhole(limitMs);
    });

    const other = await world.sibling('us');
    await other.objectStoreSpec();
    await misconfigure(world, other, authority, { objectStore, tls });

    await issue(other, 'links-us', authority);
    const join = [0, 1, 2].map((i) => `${hostOf(world, 'links', `links-${i}`)}:8083`);
    const region = { name: 'us', join, peerHost: hostOf(other, 'links-us', '{pod}'), peerCIDRs: ['10.0.0.0/8'] };
    const us = await other.request({ objectStore, tls, region, replicas: 2 }, 'links-us');
    await world.timed('adding a region', async () =>
      us.until(
        'two readers of every shard',
        (seen) => isWhole(seen) && seen.status?.shards?.every(({ readers }) => readers === 2) === true,
        limitMs,
      ),
    );
    const far = asTarget(await other.expose(us), await us.token());
    await createLink(far, { code: 'far', url: 'https://example.com/far' });
    const expectLinks = async (target: typeof home): Promise<void> => {
      for (const code of ['cold', 'far'])
        expect(await visit(target, code)).toMatchObject({ status: 302, location: `https://example.com/${code}` });
    };
    await expectLinks(far);

    await eu.apply({ regions: { homes: ['eu', 'us'] } });
    await untilReason(eu, 'TooFewNodes', 'region us has 2 nodes');
    await world.timed('adding a home', async () => {
      await us.apply({ replicas: 3 });
      await us.until(
        'a shard to be led in the new home',
        (seen) =>
          isWhole(seen) &&
          seen.status?.shards?.some(
            ({ home: at, leader }) => at === 'us' && leader?.startsWith('links-us-') === true,
          ) === true,
        limitMs,
      );
    });

    await world.timed('rolling update of both regions', async () => {
      for (const cluster of [eu, us]) await cluster.apply({ image: world.provider.images.next });
      for (const cluster of [eu, us]) await cluster.untilWhole(limitMs);
    });
    await expectLinks(far);

    await world.timed('dropping the region', async () => {
      await us.apply({ region: { leave: true } });
      await eu.apply({ regions: { homes: ['eu'] } });
      await untilReason(us, 'Left');
      await us.delete();
      await eu.until('one region', (seen) => isWhole(seen) && seen.status?.regions?.length === 1, limitMs);
    });
    await expectLinks(home);
    await load.goesOn();
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
    world.measure('load', load.summary);
  },
);
