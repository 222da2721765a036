// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Compares each explanation with the response of a redirect server on the same shards.
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import { runCli } from '../../../cli/testing/fake-io.ts';
import { VisitorClassifier } from '../../../services/analytics/visitors/visitors.ts';
import { servedMap } from '../../../services/links/bans/domain-destinations.ts';
import { tableOf } from '../../../services/links/blocklist/testing/blocklists.ts';
import { LinkGate } from '../../../services/links/visit/link-gate.ts';
import { newRedirectService } from '../../../services/links/visit/redirect.ts';
import { currentMap } from '../../../services/shared/find-shard.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { SharedReadiness } from '../../shared/ready-route.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';
import { DomainTable } from '../domain-table.ts';
import { RedirectServer } from '../redirect-server.ts';
import { UrlExplainer } from './url-explainer.ts';

const url = 'https://example.org/';
const options = { deadlineMs: Infinity, ifCreator: undefined };

async function start() {
  const readiness = new SharedReadiness();
  readiness.set('ready');
  const { server, origin, shards, blocklist } = await startApi({ readiness });
  // The fake random source would repeat the idempotency keys of the API.
  const dependencies = { ...fakeDependencies(shards), random: new SystemRandom(), blocklist };
  const { clock, scrypt } = dependencies;
  const domains = new DomainTable();
  const visitors = new VisitorClassifier({ countryOf: () => undefined });
  const redirects = new RedirectServer({
    resolver: newRedirectService(shards, { consistency: 'linearizable', clock, timeoutMs: 60_000, blocklist }),
    gate: new LinkGate({
      ...dependencies,
      scrypt: defined(scrypt, 'scrypt'),
      visitors,
      clientAddress: (peer) => peer,
      timeoutMs: 60_000,
    }),
    domains,
    readiness,
    clock,
    metrics: noMetrics,
    status: 302,
    maxAgeSeconds: 0,
    maxConnections: 100,
    onError: (error) => expect.fail(String(error)),
  });
  const { port } = await redirects.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => void (await Promise.all([server.close(), redirects.close()])));
  const visit = async (pasted: string) => {
    domains.update(servedMap(currentMap(shards), blocklist));
    const { host, pathname, search } = new URL(`https://${pasted}`);
    const request = {
      host: '127.0.0.1',
      port,
      path: pathname + search,
      headers: { host, accept: 'text/html' },
      agent: false,
    };
    const response = await new Promise<IncomingMessage>((resolve) => void get(request, resolve));
    return { status: response.resume().statusCode, location: response.headers.location };
  };
  const { api } = connect({ nodes: [origin], token: adminToken });
  await api.putDomain({ domain: 'a.example', body: { previewPage: true, caseInsensitive: true } });
  const create = async (code: string, fields: Partial<Api.NewLink> = {}) =>
    api.createLink({ body: { code, domain: 'a.example', url, creatorId: 'acme', ...fields } });
  return { api, origin, shards, blocklist, dependencies, create, visit };
}

test('every state of a link is explained with the response of a visit, and nothing is written', async () => {
  const { api, shards, blocklist, create, visit } = await start();
  const soon = new Date(shards.nowMs + 1000).toISOString();
  for (const code of ['sale', 'deleted', 'disabled', 'blocked', 'purged']) await create(code);
  await create('docs', { forwardPath: true, forwardQuery: true });
  await create('moved', { redirectStatus: 308 });
  await create('alias', { url: 'alias-of:sale' });
  await create('ruled', { url: 'alias-of:blocked', rules: [{ devices: ['ios'], url }] });
  await create('secret', { password: 'open sesame' });
  await create('ticket', { maxVisits: 1 });
  for (const code of ['once', 'used']) await create(code, { maxVisits: 1, confirmVisit: false });
  await create('later', { validFrom: new Date(shards.nowMs + 60_000).toISOString() });
  await create('over', { expiresAt: soon, expiredUrl: `${url}over` });
  await create('over-listed', { expiresAt: soon, expiredUrl: 'https://listed.example/' });
  await create('listed', { rules: [{ devices: ['ios'], url: 'https://www.listed.example/' }] });
  await create('host-ban', { url: 'https://www.banned.example/' });
  await create('owner-ban', { creatorId: 'eve' });
  await api.putDomain({ domain: 'b.example', body: { rootUrl: `${url}root`, notFoundUrl: `${url}?q={path}` } });
  await api.putDomain({ domain: 'old.example', body: {} });
  await create('sale', { domain: 'old.example' });
  await api.deleteDomain({ domain: 'old.example' });
  await api.deleteLink({ code: 'deleted@a.example' });
  await api.purgeLink({ body: { code: 'purged@a.example' } });
  await api.updateLink({ code: 'disabled@a.example', body: { disabled: true } });
  await api.blockLink({ body: { code: 'blocked@a.example' } });
  await api.putBan({ kind: 'host', value: '*.banned.example' });
  await api.putBan({ kind: 'owner', value: 'eve' });
  blocklist.table = tableOf('||listed.example^');
  await visit('a.example/used');
  shards.nowMs += 2000;

  const sale = { code: 'sale@a.example', creatorId: 'acme', destination: url };
  const expected: Readonly<Record<string, Partial<Api.UrlExplanation>>> = {
    'a.example/sale': { reason: 'redirect', ...sale },
    'A.example:443/Sale).#top': { reason: 'redirect', ...sale },
    'a.example/sale+': { reason: 'preview', ...sale },
    'a.example/docs/a%20b?c=d': { reason: 'redirect', location: `${url}a%20b?c=d`, code: 'docs@a.example' },
    'a.example/moved': { reason: 'redirect', status: 308 },
    'a.example/alias': { reason: 'alias', target: expect.objectContaining({ location: url, ...sale }) },
    'a.example/ruled': { reason: 'brokenAlias', warnings: [expect.stringContaining('has rules')] },
    'a.example/secret': { reason: 'password' },
    'a.example/secret+': { reason: 'noPreview', code: 'secret@a.example' },
    'a.example/ticket': { reason: 'confirmation' },
    'a.example/once': { reason: 'redirect' },
    'a.example/used': { reason: 'usedUp' },
    'a.example/later': { reason: 'scheduled' },
    'a.example/over': { reason: 'expired', location: `${url}over`, creatorId: 'acme' },
    'a.example/over-listed': { reason: 'expired', status: 410, blocklistEntry: '*.listed.example' },
    'a.example/deleted': { reason: 'deleted', creatorId: 'acme' },
    'a.example/deleted/more': { reason: 'deleted', code: 'deleted@a.example' },
    'a.example/purged': { reason: 'deleted', code: 'purged@a.example' },
    'a.example/disabled': { reason: 'disabled' },
    'a.example/blocked': { reason: 'blocked' },
    'a.example/listed': { reason: 'blocklisted', blocklistEntry: '*.listed.example' },
    'a.example/host-ban': { reason: 'banned', ban: { kind: 'host', value: '*.banned.example' } },
    'a.example/owner-ban': { reason: 'banned', message: 'an administrator has banned the owner eve' },
    'a.example/~ready': { reason: 'healthCheck', status: 200 },
    'a.example/%zz': { reason: 'malformed' },
    'b.example': { reason: 'root', location: `${url}root` },
    'b.example/sale': { reason: 'unknownCode', location: `${url}?q=sale` },
    'old.example/sale': { reason: 'retiredHost', code: 'sale@old.example' },
    'www.a.example/sale': { reason: 'retiredHost' },
    'elsewhere.example/sale': { reason: 'unknownCode', warnings: [expect.stringContaining('elsewhere.example')] },
  };
  const write = vi.spyOn(shards, 'write');
  for (const [pasted, fields] of Object.entries(expected)) {
    write.mockClear();
    const explanation = await api.explainUrl({ url: pasted });
    expect.soft(write, pasted).not.toHaveBeenCalled();
    expect.soft(explanation, pasted).toMatchObject(fields);
    expect.soft({ status: explanation.status, location: explanation.location }, pasted).toEqual(await visit(pasted));
  }
  expect(await api.explainUrl({ url: ' http://a.example/purged\n' })).not.toHaveProperty('destination');
});

test('a member learns nothing about the links of others', async () => {
  const { api, origin, create } = await start();
  await create('own');
  await create('foreign', { creatorId: 'globex', url: `${url}private`, rules: [{ devices: ['ios'], url }] });
  await create('alias', { url: 'alias-of:foreign' });
  const { token } = await api.createApiKey({ body: { name: 'acme', role: 'member' } });
  const member = connect({ nodes: [origin], token }).api;
  expect(await member.explainUrl({ url: 'a.example/own' })).toMatchObject({ code: 'own@a.example' });
  for (const path of ['foreign', 'foreign+', 'unused', ''])
    await expect(member.explainUrl({ url: `a.example/${path}` })).rejects.toThrow('the URL names none of your links');
  const alias = await member.explainUrl({ url: 'a.example/alias' });
  expect(alias).toMatchObject({ reason: 'alias', location: './foreign' });
  expect(JSON.stringify(alias)).not.toMatch(/globex|private|rules/);
});

test('the node options apply: the path of the public URL, the status, and go links', async () => {
  const { api, dependencies, create } = await start();
  await api.createLink({ body: { code: 'sale', url: `${url}default` } });
  await api.putDomain({ domain: 'default', body: { notFoundUrl: url } });
  await create('sale');
  const explainer = new UrlExplainer(dependencies, {
    links: { publicUrl: 'https://a.example/go', ownHosts: [] },
    redirect: { status: 301, statusWithQuery: false, goLinkDomains: ['default'] },
  });
  expect(await explainer.explain('a.example/go/SALE', options)).toMatchObject({
    status: 301,
    code: 'sale',
    warnings: undefined,
  });
  expect(await explainer.explain('a.example/sale', options)).toMatchObject({
    code: 'sale@a.example',
    warnings: undefined,
  });
  expect(await explainer.explain('a.example/go/unknown', options)).toMatchObject({ status: 404 });
});

test.for([' <https://a.example/sale> ', '(a.example/sale)', '"a.example/sale"', 'sale@a.example'])(
  'a URL can be pasted as %s',
  async (pasted) => {
    const { api, create } = await start();
    await create('sale');
    expect(await api.explainUrl({ url: pasted })).toEqual(await api.explainUrl({ url: 'a.example/sale' }));
  },
);

test('a text that is no URL is rejected, and an unavailable shard is not reported as a missing link', async () => {
  const { api, shards, dependencies } = await start();
  for (const text of ['', '/sale', 'ftp://a.example/sale', 'two words/sale'])
    await expect(api.explainUrl({ url: text })).rejects.toMatchObject({ status: 422 });
  vi.spyOn(shards, 'resolve').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  const redirect = { status: 302, statusWithQuery: false, goLinkDomains: [] } as const;
  const explainer = new UrlExplainer(dependencies, { links: { publicUrl: '', ownHosts: [] }, redirect });
  await expect(explainer.explain('a.example/sale.', options)).rejects.toMatchObject({ kind: 'unavailable' });
});

test('the command shows an alias and its target, with every cause that stops it', async () => {
  const { api, origin, blocklist, create } = await start();
  await create('sale');
  await create('alias', { url: 'alias-of:sale' });
  await api.blockLink({ body: { code: 'sale@a.example' } });
  blocklist.table = tableOf('example.org');
  const { exitCode, out } = await runCli(['link', 'explain', 'a.example/alias'], {
    SHORTLINK_API: origin,
    SHORTLINK_TOKEN: adminToken,
  });
  expect(exitCode).toBe(0);
  expect(out).toMatch(/302.*alias@a\.example.*404.*on the blocklist, as example\.org; an administrator has blocked/s);
});
