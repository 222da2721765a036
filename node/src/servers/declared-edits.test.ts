// SPDX-License-Identifier: Apache-2.0
// The edits that the Kubernetes operator would revert are rejected, and all others still work.
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemTimers } from '../adapters/system/system-timers.ts';
import { runCli } from '../cli/testing/fake-io.ts';
import type { RingNode, RingReport } from '../ports/ring-report.ts';
import { CacheService } from '../services/data/caches/caches.ts';
import { fakeDependencies, FakeShards } from '../services/testing/fake-shards.ts';
import { adminToken, servicesOver, startApi } from './testing/api-fixture.ts';

const call = { deadlineMs: Infinity };
const url = 'https://example.com/';
const everything = ['caches', 'regions', 'site:Git.example'];

/** @param declared undefined if no operator runs the node */
async function start(declared: readonly string[] | undefined) {
  const shards = new FakeShards(['i']);
  const dependencies = { ...fakeDependencies(shards), declared: declared && (() => declared) };
  const caches = new CacheService({ ...dependencies, timers: systemTimers, execute: () => expect.unreachable() });
  const services = { ...servicesOver(dependencies), caches };
  const api = await startApi(services);
  onTestFinished(async () => api.server.close());
  const first = await services.links.create({ url: `${url}old`, code: 'docs', creatorId: 'k8s:web/docs' }, call);
  await services.links.update('docs', { url }, call);
  await services.links.create({ url, code: 'mine' }, call);
  await services.domains.sync([{ name: 'git.example', aliases: [] }], () => undefined, call);
  await services.domains.put({ name: 'manual.example', aliases: [] }, call);
  const settings = { role: 'member', requestsPerMinute: undefined, expiresAtMs: shards.nowMs + 3_600_000 };
  const { key } = await services.managedKeys.create({ region: '', creatorId: 'k8s-key:web/shop' }, settings, call);
  const run = async (line: string) => {
    const words = line.replace('KEY', key.id).replace('REVISION', String(first.revision)).split(' ');
    return runCli(words, { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
  };
  return { ...services, shards, api, run };
}

const reverted = [
  ['link update docs --disabled true', 'shortlink link block docs'],
  [`link update docs --url ${url}new`, 'change url in the ShortLink docs in the namespace web'],
  ['link update docs --title Docs', 'change title'],
  ['link restore docs --revision REVISION', 'change url'],
  [`domain update git.example --root-url ${url}`, 'spec.domains'],
  ['domain rename git.example new.example', 'spec.domains'],
  ['domain remove git.example', 'spec.domains'],
  ['domain customize git.example --organization Acme', 'spec.domains'],
  ['api-key limit KEY --requests-per-minute 5', 'spec.requestsPerMinute'],
  ['api-key expire KEY --no-expiry', 'spec.rotation'],
] as const;

it.each(reverted)('`%s` is rejected, and names "%s"', async (line, remedy) => {
  const { run } = await start(everything);
  const { exitCode, err } = await run(line);
  expect(err).toContain(remedy);
  expect(exitCode).not.toBe(0);
});

it.each(reverted)('`%s` works if no operator runs the node', async (line) => {
  expect(await (await start(undefined)).run(line)).toMatchObject({ exitCode: 0 });
});

it.each([
  [`link update docs --url ${url} --max-visits 5`],
  ['link block docs'],
  ['link delete docs', 'link restore docs'],
  ['link transfer docs --to anonymous', 'link update docs --disabled true'],
  ['link update mine --disabled true'],
  [`domain update manual.example --root-url ${url}`],
  ['domain customize git.example --organization Acme'],
  ['api-key expire KEY', 'api-key revoke KEY'],
])('the operator would keep `%s`, so it works', async (...lines) => {
  const { run } = await start([]);
  for (const line of lines) expect(await run(line)).toMatchObject({ exitCode: 0 });
});

it('caches and regions can be changed only by the operator while the spec declares them', async () => {
  const { caches, admin, shards } = await start(everything);
  const options = { ...call, actor: { name: 'admin', isAdmin: true } };
  await expect(caches.put({ name: 'a', sizeBytes: 2 ** 24 }, options)).rejects.toThrow('spec.caches');
  await expect(caches.drop('a', options)).rejects.toThrow('spec.caches');
  await expect(admin.setRegions({ readers: 1 }, options)).rejects.toThrow('spec.regions');
  vi.spyOn(shards, 'admin').mockResolvedValue({ type: 'accepted' });
  await admin.setRegions({ readers: 1 }, { ...call, actor: { ...options.actor, isOperator: true } });
});

it('only a node that is not alive can be removed by hand', async () => {
  const { admin, shards } = await start([]);
  const id = shards.map()?.nodes[0]?.id ?? expect.unreachable();
  const real = shards.admin.bind(shards);
  const remove = async (state: string): Promise<void> => {
    vi.spyOn(shards, 'admin').mockImplementation(async (request, options) => {
      if (request.type === 'ring')
        return { type: 'ring', report: { nodes: [{ id, state } as RingNode] as readonly RingNode[] } as RingReport };
      return request.type === 'removeNode' ? { type: 'accepted' } : real(request, options);
    });
    await admin.removeNode(id, { ...call, actor: { name: 'admin', isAdmin: true } });
  };
  await expect(remove('ALIVE')).rejects.toThrow('spec.drainedNodes');
  await expect(remove('OUT')).resolves.toBeUndefined();
});
