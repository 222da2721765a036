// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { namespacesOf } from '../../../testing/kinds/infrastructure.ts';
import { ClusterError } from '../../ports/cluster-api.ts';
import { clusters } from '../kube/watched.ts';
import { clusterKey, startResourceRig } from '../resources/testing/resource-rig.ts';
import { recheckMs } from './link-status.ts';

const resyncMs = 10 * 60_000;
const call = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const url = 'https://example.com/docs';
const allPods = ['10.0.0.0', '10.0.0.1', '10.0.0.2'];

let rig: Awaited<ReturnType<typeof startResourceRig>>;
beforeEach(async () => {
  rig = await startResourceRig();
  await rig.kubectl.applyCluster();
});
afterEach(async () => rig[Symbol.asyncDispose]());

/** Applies a resource, and returns its Ready condition. */
async function apply(name: string, spec: object = {}, namespace = 'web') {
  await rig.kubectl.apply(name, spec, namespace);
  await rig.settle();
  return rig.kubectl.ready(name, namespace);
}

async function remove(name: string): Promise<void> {
  rig.kubectl.delete(name);
  await rig.settle();
}

async function fail(): Promise<never> {
  throw new ClusterError('the connection was lost', false);
}

async function stored(code = 'docs') {
  return rig.node.links.get(code, call);
}

describe('a ShortLink', () => {
  const untidy = {
    url: ' HTTPS://Bücher.example:443/a b/../ü?q=1\n',
    title: ' Docs ',
    tags: ['Team A', 'team a', ' ', 'e\u0301'],
    notes: 'one\r\ntwo\n',
    forwardQuery: true,
    forwardPath: true,
    urlTemplate: 'https://Example.com/ü/{1}?q={path}',
    rules: [{ devices: ['iOS'], languages: ['pt_BR'], countries: ['uk'], url: 'https://Apps.example.com' }],
  };

  it('creates its link, and reports the short URL', async () => {
    expect(await apply('docs')).toMatchObject({ status: 'True', reason: 'Synced', observedGeneration: 1 });
    expect(rig.kubectl.get('docs')?.status).toMatchObject({ shortUrl: 'https://go.example.com/docs' });
    expect(await stored()).toMatchObject({ url, creatorId: 'k8s:web/docs', disabled: false });
    await rig.kubectl.applyCluster({ links: {} });
    await rig.settle();
    expect(rig.kubectl.get('docs')?.status?.shortUrl).toBe('http://links-redirect.platform.svc/docs');
    await rig.node.domains.rename('default', 'new.example', { deadlineMs: Infinity });
    await rig.settle(recheckMs.Synced * 2);
    expect(rig.kubectl.get('docs')?.status?.shortUrl).toBe('https://new.example/docs');
  });

  it('does not mistake normalized values for drift', async () => {
    expect(await apply('docs', untidy)).toMatchObject({ reason: 'Synced' });
    const before = [await stored(), rig.kubectl.get('docs')];
    expect(before[0]).toMatchObject({ tags: ['team a', 'é'], urlTemplate: 'https://example.com/%C3%BC/{1}?q={path}' });
    let reads = 0;
    rig.faults.wrap = (links) => (reads++, links);
    for (let i = 0; i < 10; i++) await rig.settle(resyncMs);
    expect(reads).toBe(10);
    expect([await stored(), rig.kubectl.get('docs')]).toEqual(before);
  });

  it('sets a redirect status, also on a new disabled link, and exchanges it for another option', async () => {
    expect(await apply('docs', { redirectStatus: 301, disabled: true })).toMatchObject({ reason: 'Synced' });
    expect(await stored()).toMatchObject({ redirectStatus: 301, disabled: true });
    expect(await apply('docs', { redirectStatus: 301, forwardPath: true })).toMatchObject({ reason: 'Invalid' });
    expect(await apply('docs', { forwardQuery: true })).toMatchObject({ reason: 'Synced' });
    expect(await stored()).not.toHaveProperty('redirectStatus');
  });

  it('clears the fields that are removed from the spec', async () => {
    await apply('docs', untidy);
    expect(await apply('docs')).toMatchObject({ reason: 'Synced', observedGeneration: 2 });
    const link = await stored();
    expect(Object.keys(untidy).filter((name) => Reflect.get(link, name) !== undefined)).toEqual(['url']);
  });

  it('corrects drift, but keeps restrictions that its spec cannot express, such as maxVisits', async () => {
    await apply('docs');
    await rig.node.links.update('docs', { url: `${url}/x`, disabled: true, title: 'x', maxVisits: 5 }, call);
    await rig.settle(resyncMs);
    expect(await stored()).toMatchObject({ url, disabled: false, maxVisits: 5 });
    expect((await stored()).title).toBeUndefined();
  });

  it('never redirects if its spec says disabled, even if the update that disables the new link fails', async () => {
    rig.faults.wrap = (links) => ({ ...links, update: fail });
    expect(await apply('docs', { disabled: true })).toMatchObject({ reason: 'ClusterUnavailable' });
    expect((await stored()).validFromMs).toBeGreaterThan(Date.UTC(9999, 0));
    rig.faults.wrap = (links) => links;
    await rig.settle(5000);
    expect(await stored()).toMatchObject({ disabled: true });
    expect((await stored()).validFromMs).toBeUndefined();
  });

  it.each([
    [{ url: 'example.com' }, 'must be an absolute URL'],
    [{ code: 'a b' }, 'the code must contain only'],
    [{ domain: 'links.example.org' }, 'links.example.org'],
    [{ urlTemplate: 'https://{1}.example.com/' }, 'only after the host'],
    [{ rules: [{ url }] }, 'rule 1 must name'],
  ])('reports that the spec %j is invalid', async (spec, cause) => {
    const ready = await apply('docs', spec);
    expect(ready).toMatchObject({ status: 'False', reason: 'Invalid' });
    expect(ready?.message).toContain(cause);
    await remove('docs');
    expect(rig.kubectl.get('docs')).toBeUndefined();
  });

  it('keeps its link when an update is invalid', async () => {
    await apply('docs');
    expect(await apply('docs', { url: 'ftp://example.com/' })).toMatchObject({ reason: 'Invalid' });
    expect(rig.kubectl.get('docs')?.status?.shortUrl).toBeDefined();
    expect(await stored()).toMatchObject({ url });
  });

  it('syncs the percentage of a rule', async () => {
    const split = (percent: number) => ({ rules: [{ percent, url }] });
    for (const percent of [20, 30]) {
      expect(await apply('docs', split(percent))).toMatchObject({ reason: 'Synced' });
      expect(await stored()).toMatchObject(split(percent));
    }
  });

  it('is synced only while the cluster allows its namespace', async () => {
    expect(await apply('docs', {}, 'other')).toMatchObject({ reason: 'NamespaceNotAllowed' });
    await expect(stored()).rejects.toThrow('not found');
    expect(await apply('own', { code: 'own', clusterRef: { name: 'links' } }, 'platform')).toMatchObject({
      reason: 'Synced',
    });
    await rig.kubectl.applyCluster({ linkResources: { namespaces: ['*'] } });
    await rig.settle();
    expect(rig.kubectl.ready('docs', 'other')).toMatchObject({ reason: 'Synced' });
  });

  it('is synced through any reachable node, and its status is written only once while all nodes are down', async () => {
    rig.faults.down = new Set(allPods.slice(0, 2));
    expect(await apply('docs')).toMatchObject({ reason: 'Synced' });
    rig.faults.down = new Set(allPods);
    expect(await apply('docs', { title: 'new' })).toMatchObject({ reason: 'ClusterUnavailable' });
    const waiting = rig.kubectl.get('docs');
    expect(waiting?.status?.shortUrl).toBeDefined();
    await rig.settle(5000);
    expect(rig.kubectl.get('docs')).toEqual(waiting);
    rig.faults.down.clear();
    await rig.settle(5000);
    expect(await stored()).toMatchObject({ title: 'new' });
  });

  it('is not synced while the cluster is paused', async () => {
    await rig.kubectl.applyCluster({ paused: true });
    expect((await apply('docs'))?.message).toContain('paused');
  });

  it('is synced when its CRD is installed after the operator has started', async () => {
    rig.discovery.isInstalled = false;
    await rig.settle(40_000);
    expect(await apply('docs')).toBeUndefined();
    rig.discovery.isInstalled = true;
    await rig.settle(40_000);
    expect(rig.kubectl.ready('docs')).toMatchObject({ reason: 'Synced' });
  });
});

describe('the events of a ShortLink', () => {
  it('report updates, reverts and the deletion policy, but not checks that change nothing', async () => {
    await apply('docs', { disabled: true });
    await rig.settle(resyncMs);
    await apply('docs', { title: 'Docs' });
    await rig.node.links.update('docs', { url: `${url}/x` }, call);
    await rig.settle(resyncMs);
    await remove('docs');
    await apply('gone', { code: 'gone', deletionPolicy: 'Delete' });
    await remove('gone');
    expect(rig.events).toEqual([
      'docs Normal Updated: Updated disabled, title to match the spec.',
      'docs Normal Reverted: Reverted a change to url that was made outside this resource.',
      'docs Normal Disabled: Disabled the link, because the resource was deleted.',
      'gone Normal Deleted: Deleted the link, because the resource was deleted.',
    ]);
  });

  it('include one warning for each problem, however often it is checked', async () => {
    await apply('docs');
    await apply('copy');
    await rig.settle(resyncMs);
    await remove('copy');
    rig.faults.down = new Set(allPods);
    await rig.settle(resyncMs);
    await rig.settle(5000);
    expect(rig.events.map((text) => text.split(':')[0])).toEqual([
      'copy Warning Conflict',
      'docs Warning ClusterUnavailable',
    ]);
  });
});

describe('the status that Flux and Helm read', () => {
  it('has an unobserved generation until the operator reports', async () => {
    rig.discovery.isInstalled = false;
    await rig.settle(40_000);
    await apply('docs');
    expect(rig.kubectl.get('docs')?.status).toEqual({ observedGeneration: -1 });
  });

  it('is Stalled while the link is rejected, but not during an outage', async () => {
    const conditions = () =>
      rig.kubectl.get('docs')?.status?.conditions?.map(({ type, status }) => `${type}=${status}`);
    await apply('docs', { url: 'example.com' });
    expect(conditions()).toEqual(['Ready=False', 'Stalled=True']);
    rig.faults.down = new Set(allPods);
    await apply('docs');
    expect(conditions()).toEqual(['Ready=False']);
  });
});

describe('ownership of a link', () => {
  it('stays with the first ShortLink, even if a second ShortLink with the same code is applied and deleted', async () => {
    await apply('docs');
    const before = await stored();
    const second = await apply('copy', { url: `${url}/copy`, deletionPolicy: 'Delete' });
    expect(second).toMatchObject({ status: 'False', reason: 'Conflict' });
    expect(second?.message).toBe('the link is managed by the ShortLink docs; use another code');
    expect((await apply('copy', {}, 'platform'))?.message).toContain('managed by a ShortLink in another namespace');
    expect(rig.kubectl.get('copy')?.status?.shortUrl).toBeUndefined();
    await remove('copy');
    expect(rig.kubectl.get('copy')).toBeUndefined();
    expect(await stored()).toEqual(before);
  });

  it('can be transferred with the suggested command once the owning ShortLink is deleted', async () => {
    await apply('docs');
    await remove('docs');
    expect((await apply('renamed'))?.message).toContain(
      "kubectl -n platform exec links-0 -c node -- sh -c 'SHORTLINK_TOKEN=$(cat /etc/shortlink/tokens/token) shortlink link transfer docs --to k8s:web/renamed'",
    );
  });

  it('changes when the link is transferred to or from the ShortLink resource', async () => {
    await rig.node.links.create({ code: 'docs', url: `${url}/old`, creatorId: 'ann' }, call);
    expect(await apply('docs')).toMatchObject({ reason: 'Conflict' });
    await rig.node.links.transfer('docs', 'k8s:web/docs', call);
    await rig.settle(60_000);
    expect(await stored()).toMatchObject({ url });
    await rig.node.links.transfer('docs', 'ann', call);
    await remove('docs');
    expect(await stored()).toMatchObject({ creatorId: 'ann', disabled: false });
  });

  it('is checked again if the link is transferred between the read and the write', async () => {
    await apply('docs');
    rig.faults.wrap = (links) => ({
      ...links,
      async update(...args) {
        await rig.node.links.transfer('docs', 'ann', call);
        return links.update(...args);
      },
    });
    expect(await apply('docs', { url: `${url}/new` })).toMatchObject({ reason: 'Conflict' });
    expect(await stored()).toMatchObject({ url });
  });

  it('does not allow a ShortLink to change its link while the link is blocked', async () => {
    await apply('docs');
    await rig.node.links.setBlocked('docs', true, call);
    rig.faults.wrap = (links) => ({ ...links, update: fail, delete: fail });
    expect(await apply('docs', { title: 'new', deletionPolicy: 'Delete' })).toMatchObject({ reason: 'Blocked' });
    await rig.settle(resyncMs);
    await remove('docs');
    expect(rig.kubectl.get('docs')).toBeUndefined();
    expect(await apply('docs', { title: 'new' })).toMatchObject({ status: 'False', reason: 'Blocked' });
    rig.faults.wrap = (links) => links;
    await rig.node.links.setBlocked('docs', false, call);
    await rig.settle(60_000);
    expect(await stored()).toMatchObject({ title: 'new', disabled: false });
  });

  it('goes to exactly one ShortLink if two ShortLinks with the same code are applied concurrently', async () => {
    await rig.kubectl.apply('one', { deletionPolicy: 'Delete' });
    await apply('two', { deletionPolicy: 'Delete' });
    const [winner, loser] = (await stored()).creatorId === 'k8s:web/one' ? ['one', 'two'] : ['two', 'one'];
    expect([winner, loser].map((name) => rig.kubectl.ready(name)?.reason)).toEqual(['Synced', 'Conflict']);
    await remove(loser);
    expect(await stored()).toMatchObject({ disabled: false });
  });

  it("is denied if the code is beneath another owner's go link", async () => {
    await apply('jira', { code: 'jira', forwardPath: true }, 'platform');
    expect((await apply('ticket', { code: 'jira/ABC-1' }))?.message).toContain('would divert its visitors');
    expect(await apply('ticket', { code: 'jira/ABC-1' }, 'platform')).toMatchObject({ reason: 'Synced' });
  });

  it('is denied if a node reports that the code would divert visitors of another namespace', async () => {
    await apply('wiki', { code: 'wiki' }, 'platform');
    const denied = { reason: 'Conflict', message: expect.stringContaining('would divert its visitors') };
    expect(await apply('copy', { code: 'wiki.' })).toMatchObject(denied);
    expect(await apply('copy', { code: 'wiki.' }, 'platform')).toMatchObject({ reason: 'Synced' });
  });

  it('does not allow a ShortLink to recreate a link that was deleted through the API', async () => {
    await apply('docs');
    await rig.node.links.delete('docs', { ...call, actor: { name: 'ann' } });
    await rig.settle(resyncMs);
    expect(rig.kubectl.ready('docs')).toMatchObject({ status: 'False', reason: 'CodeGone' });
  });
});

describe('after a restore has moved its link to the trash', () => {
  // Like a restore, this deletion has no actor.
  beforeEach(async () => {
    await apply('docs');
    await rig.node.links.delete('docs', call);
  });

  it('a ShortLink brings the link back, with its current spec', async () => {
    expect(await apply('docs', { title: 'Docs' })).toMatchObject({ reason: 'Synced' });
    expect(await stored()).toMatchObject({ url, title: 'Docs', creatorId: 'k8s:web/docs' });
  });

  it.each([
    ['blocked', async () => rig.node.links.setBlocked('docs', true, call)],
    ['purged', async () => rig.node.links.purge('docs', call)],
  ])('a link that was also %s stays as it is', async (_, withdraw) => {
    await withdraw();
    expect(await apply('docs', { title: 'Docs' })).toMatchObject({ status: 'False' });
    await expect(stored()).rejects.toMatchObject({ kind: 'gone' });
  });

  it('another ShortLink with its code does not get the link', async () => {
    await rig.kubectl.apply('docs', { deletionPolicy: 'Retain' });
    rig.kubectl.delete('docs');
    expect(await apply('other', { code: 'docs' })).toMatchObject({ reason: 'CodeGone' });
  });
});

describe('the card, external ID and click events of a link', () => {
  const declared = {
    cardTitle: ' Docs ',
    cardDescription: 'The manual',
    cardImageUrl: 'https://Example.com/card.png',
    externalId: 'doc-1',
    reportClicks: true,
  };

  it('are set without drift, and cleared by empty values', async () => {
    expect(await apply('docs', declared)).toMatchObject({ reason: 'Synced' });
    const before = await stored();
    expect(before).toMatchObject({ cardTitle: 'Docs', externalId: 'doc-1', reportClicks: true });
    await rig.settle(resyncMs * 2);
    expect(await stored()).toEqual(before);
    await apply('docs', { ...declared, cardTitle: '', externalId: '', reportClicks: false });
    const { cardTitle, cardDescription, externalId, reportClicks } = await stored();
    expect([cardTitle, cardDescription, externalId, reportClicks]).toEqual([
      undefined,
      'The manual',
      undefined,
      undefined,
    ]);
  });

  it('keep the values that were set another way if the resource omits them', async () => {
    await apply('docs');
    await rig.node.links.update('docs', { cardTitle: 'Docs', reportClicks: true }, { ...call, actor: { name: 'ann' } });
    await apply('docs', { title: 'New' });
    expect(await stored()).toMatchObject({ title: 'New', cardTitle: 'Docs', reportClicks: true });
  });
});

describe('deleting a ShortLink', () => {
  it('disables the link by default, and applying the ShortLink again re-enables the link', async () => {
    await apply('docs');
    await remove('docs');
    expect(rig.kubectl.get('docs')).toBeUndefined();
    expect(await stored()).toMatchObject({ disabled: true });
    expect(await apply('docs')).toMatchObject({ reason: 'Synced' });
    expect(await stored()).toMatchObject({ disabled: false });
  });

  it('deletes the link if the policy is Delete', async () => {
    await apply('docs', { deletionPolicy: 'Delete' });
    await remove('docs');
    await expect(stored()).rejects.toThrow('was deleted');
  });

  it('is blocked while the cluster is unavailable, unless the policy is changed to Retain', async () => {
    await apply('docs');
    rig.faults.down = new Set(allPods);
    await remove('docs');
    expect(rig.kubectl.ready('docs')?.message).toContain('set spec.deletionPolicy to Retain');
    await apply('docs', { deletionPolicy: 'Retain' });
    expect(rig.kubectl.get('docs')).toBeUndefined();
    expect(await stored()).toMatchObject({ disabled: false });
  });

  it('leaves the link unchanged if the cluster no longer allows the namespace', async () => {
    await apply('docs', { deletionPolicy: 'Delete' });
    await rig.kubectl.applyCluster({ linkResources: {} });
    await remove('docs');
    expect(rig.kubectl.get('docs')).toBeUndefined();
    expect(await stored()).toMatchObject({ disabled: false });
  });

  it('completes after the cluster has been deleted', async () => {
    await apply('docs');
    rig.double.core.delete(clusters, clusterKey, {});
    await rig.settle();
    expect(rig.kubectl.ready('docs')?.message).toContain('platform/links does not exist');
    await remove('docs');
    expect(rig.kubectl.get('docs')).toBeUndefined();
  });

  it.each(['web', 'platform'])('completes when the namespace %s is deleted', async (name) => {
    await apply('docs', {}, name);
    const key = { namespace: undefined, name };
    rig.double.core.delete(namespacesOf, key, {});
    for (let i = 0; i < 4; i++) {
      await rig.double.settle();
      await rig.settle(30_000);
    }
    expect(rig.double.core.get(namespacesOf, key)).toBeUndefined();
  });
});
