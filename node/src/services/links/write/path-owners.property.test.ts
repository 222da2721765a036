// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { ServiceError } from '@shortlink/common/errors.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { systemClock } from '../../../adapters/system/system-clock.ts';
import { newChangeService } from '../../data/transactions/transactions.ts';
import type { Caller } from '../../shared/dependencies.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newBanService } from '../bans/bans.ts';
import { DomainService } from '../domains/domains.ts';
import { exportPage } from '../import-export/export-links.ts';
import { newImportLinks } from '../import-export/import-links.ts';
import { newLinksService } from '../links.ts';
import { resolveLink } from '../visit/find-link.ts';
import type { Match } from '../visit/find-link.ts';
import { newRedirectService } from '../visit/redirect.ts';

const url = 'https://example.org/';
const asOwner = (id: string): Caller => ({ name: id, creatorId: id, writeOwner: id });
const deadlineMs = Infinity;

const combine = (starts: readonly string[], ends: readonly string[]): string[] =>
  starts.flatMap((start) => ends.map((end) => start + end));
const names = ['hr', 'Hr', 'hR', 'HR'];
const codes = combine(names, ['', '.', '/x', '/X', '/x.']);
const paths = combine(codes, ['', ')', '.', '/', '/y']);

const options = fc.constantFrom({}, { forwardPath: true }, { urlTemplate: `${url}{path}` });
const link = fc
  .tuple(fc.oneof(fc.constantFrom(...names), fc.constantFrom(...codes)), options)
  .map(([code, more]) => ({ url, code, ...more }));
const actions = [
  'create',
  'batch',
  'transaction',
  'import',
  'update',
  'disable',
  'enable',
  'delete',
  'restore',
] as const;
const step = fc.record({ action: fc.constantFrom(...actions), link });

interface Step {
  readonly action: (typeof actions)[number] | 'transfer';
  readonly link: typeof link extends fc.Arbitrary<infer T> ? T : never;
  readonly receiver?: string;
}

function newCluster(ignoresCase: boolean) {
  const shards = new FakeShards(['a']);
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const policy = { destinations, codeLength: 8, caseInsensitiveDomains: new Set(ignoresCase ? ['default'] : []) };
  const context = { ...fakeDependencies(shards), policy };
  const links = newLinksService(context, policy);
  const resolver = newRedirectService(shards, { consistency: 'linearizable', clock: systemClock, timeoutMs: 1000 });
  const visit = async (path: string): Promise<Match> =>
    resolveLink(resolver, { path, rawPath: path, domain: undefined, ignoresCase });
  const run = async (actor: Caller, { action, link: one, receiver = '' }: Step): Promise<void> => {
    const { code, ...fields } = one;
    const caller = { deadlineMs, ifCreator: actor.writeOwner, actor };
    const calls = {
      create: async () => links.create(one, caller),
      batch: async () => links.createBatch([one], caller),
      transaction: async () => newChangeService(context, policy).change([{ type: 'createLink', link: one }], caller),
      import: async () => newImportLinks(context)([one], { ...caller, onConflict: 'rename' }),
      update: async () => links.update(code, fields, caller),
      disable: async () => links.update(code, { disabled: true }, caller),
      enable: async () => links.update(code, { disabled: false }, caller),
      delete: async () => links.delete(code, caller),
      restore: async () => links.restore(code, caller),
      transfer: async () => links.transfer(code, receiver, caller),
    };
    await calls[action]().catch((error: unknown) => {
      if (!(error instanceof ServiceError)) throw error;
    });
  };
  return { context, links, visit, run };
}

test('after any operations of a second owner, the paths of the first owner and of blocked links lead where they did', async () => {
  const scenario = fc.record({
    ignoresCase: fc.boolean(),
    first: fc.array(link, { minLength: 1, maxLength: 3 }),
    isBlocked: fc.boolean(),
    steps: fc.array(step, { minLength: 4, maxLength: 12 }),
    lastCodes: fc.shuffledSubarray(codes, { minLength: codes.length }),
  });
  const property = fc.asyncProperty(scenario, async ({ ignoresCase, first, isBlocked, steps, lastCodes }) => {
    const { links, visit, run } = newCluster(ignoresCase);
    for (const one of first) await run(asOwner('ann'), { action: 'create', link: one });
    const matches = await Promise.all(paths.map(async (path) => ({ path, ...(await visit(path)) })));
    const served = matches.filter(({ code }) => code !== '');
    if (isBlocked)
      for (const code of new Set(served.map((one) => one.code))) await links.setBlocked(code, true, { deadlineMs });
    const visitAll = async () => Promise.all(served.map(async ({ path }) => ({ path, ...(await visit(path)) })));
    const before = await visitAll();
    // A block also holds against the link's own owner.
    const second = asOwner(isBlocked ? 'ann' : 'bob');
    for (const one of steps) await run(second, one);
    for (const code of lastCodes) await run(second, { action: 'create', link: { url, code } });
    expect(await visitAll()).toEqual(before);
  });
  await fc.assert(property, { numRuns: 60 });
});

test('no operation lets a banned owner write, or gives a link to an owner whom a ban or the domain excludes', async () => {
  const owners = ['ann', 'bob', 'team:ops'];
  const owner = fc.constantFrom(...owners);
  /** The ways in which `id` can act: as itself, for a team, with a token for another owner, with a team's key, and as an editor. */
  const credentials = [
    (id: string): Caller => asOwner(id),
    (id: string): Caller => ({ ...asOwner('team:ops'), memberId: id }),
    (id: string): Caller => ({ ...asOwner('ann'), issuerCreatorId: id }),
    (id: string): Caller => ({ ...asOwner('team:ops'), personCreatorId: id }),
    (id: string): Caller => ({ name: id, creatorId: id }),
  ];
  const plainLink = fc.constantFrom(...names).map((code) => ({ url, code }));
  const attempt = fc.record({
    id: owner,
    credential: fc.constantFrom(...credentials),
    action: fc.oneof(fc.constantFrom(...actions), fc.constant('transfer' as const)),
    link: plainLink,
    receiver: owner,
  });
  const scenario = fc.record({
    first: fc.array(fc.tuple(owner, plainLink), { minLength: 2, maxLength: 3 }),
    banned: owner,
    creators: fc.subarray(owners),
    attempts: fc.array(attempt, { minLength: 8, maxLength: 16 }),
  });
  const property = fc.asyncProperty(scenario, async ({ first, banned, creators, attempts }) => {
    const { context, run } = newCluster(false);
    const stored = async () => (await exportPage(context, '', { deadlineMs })).entries;
    for (const [id, one] of first) await run(asOwner(id), { action: 'create', link: one });
    await newBanService(context).add({ kind: 'owner', value: banned }, { deadlineMs });
    const domains = new DomainService(context, context.policy.destinations);
    await domains.put({ name: 'default', aliases: [], creators }, { deadlineMs });
    const allowed = (creators.length === 0 ? owners : creators).filter((id) => id !== banned);
    for (const { id, credential, ...operation } of attempts) {
      const before = await stored();
      const actor = credential(id);
      await run(actor, operation);
      const after = await stored();
      if (id === banned || actor.creatorId === banned) expect(after).toEqual(before);
      for (const { code, link: one, removal } of after) {
        const old = before.find((entry) => entry.code === code);
        const isNew = one?.creatorId !== old?.link?.creatorId || old?.removal !== undefined;
        if (isNew && removal === undefined) expect(allowed).toContain(one?.creatorId);
      }
    }
  });
  await fc.assert(property, { numRuns: 60 });
});
