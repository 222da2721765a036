// SPDX-License-Identifier: Apache-2.0
// Runs the billing queries of docs/own-product.md against a customer who tries to lower their bill.
import { readFileSync } from 'node:fs';
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { expect, onTestFinished, test } from 'vitest';
import { allPartitions } from '../../../core/links/clicks/rows/click-records.ts';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { foldPartitions } from '../../../services/analytics/clicks/fold/fold-partitions.ts';
import { person, recordVisits } from '../../../services/analytics/clicks/testing/click-cluster.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { runCli } from '../../testing/fake-io.ts';

const guide = readFileSync(new URL('../../../../../docs/own-product.md', import.meta.url), 'utf8');
const options = { deadlineMs: Infinity };
const url = 'https://example.com/';
// The clicks of the link `acme` are stored next to those of the owner with that ID.
const codes = ['acme', 'deleted', 'purged', 'reset', 'transferred'];

async function start() {
  const node = await startApi({ eventsKeepMs: 90 * 86_400_000 });
  onTestFinished(async () => node.server.close());
  const { token } = await node.apiKeys.create({ name: 'acme', role: 'member', creatorId: 'acme' }, options);
  const clientOf = (given: string): Api.Methods => connect({ nodes: [node.origin], token: given }).api;
  const [customer, admin] = [clientOf(token), clientOf(adminToken)];
  for (const code of codes) await customer.createLink({ body: { code, url, tags: [code] } });
  const run = async (prefix: string): Promise<string> => {
    const line = defined(new RegExp(`^shortlink (${prefix}.*?) \\|`, 'm').exec(guide)?.[1], 'the command');
    const args = line.replace('$MONTH', '2030-01').replaceAll('"', '').split(' ');
    const result = await runCli(args, { SHORTLINK_API: node.origin, SHORTLINK_TOKEN: adminToken });
    expect(result.exitCode, result.err).toBe(0);
    return result.out;
  };
  const removeAll = async (): Promise<void> => {
    for (const code of ['acme', 'reset']) await customer.resetClicks({ body: { code } });
    await customer.deleteLink({ code: 'deleted' });
    for (const tag of ['acme', 'purged']) await customer.purgeLinks({ body: { tag } });
    await admin.transferLink({ body: { code: 'transferred', creatorId: 'other' } });
  };
  return { node, customer, run, removeAll };
}

test('a link counts for its first owner until it is purged', async () => {
  const { run, removeAll } = await start();
  const owners = async (): Promise<unknown[]> =>
    (await run('events --type link.created'))
      .split('\n')
      .map((line) => JSON.parse(line) as Api.AuditEvent)
      .toSorted((a, b) => a.subject.localeCompare(b.subject))
      .map(({ creatorId }) => creatorId);
  expect(await owners()).toEqual(codes.map(() => 'acme'));
  await removeAll();
  expect(await owners()).toEqual([undefined, 'acme', undefined, 'acme', 'acme']);
});

test('a customer cannot lower their billable clicks, whether these are folded, committed or still buffered', async () => {
  const { node, customer, run, removeAll } = await start();
  const dependencies = fakeDependencies(node.shards);
  const links = await Promise.all(
    codes.map(async (code) => node.links.get(code, { ...options, consistency: 'stale' })),
  );
  const visits = links.map((link) => ({ link, visitor: person, atMs: node.shards.nowMs }));
  const fold = async (): Promise<void> => {
    for (const { id } of defined(node.shards.map(), 'the map').shards)
      await foldPartitions({ ...dependencies, keepDays: 0, pace: async () => {} }, id, allPartitions);
  };
  const billed = async (): Promise<number> => (JSON.parse(await run('link stats')) as Api.ClickStats).period.clicks;
  await recordVisits(dependencies, visits);
  await fold();
  await recordVisits(dependencies, visits);
  await removeAll();
  await recordVisits(dependencies, visits);
  await expect(customer.purgeLinks({ body: { creatorId: 'acme', everything: true } })).rejects.toMatchObject({
    status: 403,
  });
  expect(await billed()).toBe(15);
  await fold();
  expect(await billed()).toBe(15);
});
