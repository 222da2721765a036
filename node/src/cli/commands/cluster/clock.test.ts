// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { runCli } from '../../testing/fake-io.ts';
import { apiWithBodies } from '../../testing/test-api.ts';

const times = { clock: '2030-01-02T00:00:00Z', clusterTime: '2031-01-01T00:00:00Z', heldAt: '2030-01-01T00:00:00Z' };
const status = { ...times, confirm: { changes: true }, correct: { changes: true } };
const runs = [
  { flags: [], methods: ['GET', 'POST'] },
  { flags: ['--dry-run'], methods: ['GET'] },
];

describe.each([
  { name: 'confirm', consequence: `whose retention ended between ${times.heldAt} and ${times.clock}` },
  { name: 'correct', consequence: `back from ${times.clusterTime} to ${times.clock}` },
])('clock $name', ({ name, consequence }) => {
  it.each(runs)('with $flags prints the consequences, and sends $methods', async ({ flags, methods }) => {
    const api = await apiWithBodies(status, {});
    const { err, exitCode } = await runCli(['clock', name, ...flags, '--api', api.url]);
    expect(exitCode).toBe(0);
    expect(err).toContain(consequence);
    expect([...new Set(api.seen.map(({ method }) => method))]).toEqual(methods);
  });

  it('fails a dry run if the node would reject the command', async () => {
    const api = await apiWithBodies({ ...status, [name]: { changes: false, rejection: 'fix the clock' } });
    const { err, exitCode } = await runCli(['clock', name, '--dry-run', '--api', api.url]);
    expect(exitCode).toBe(4);
    expect(err).toContain('fix the clock');
    expect(err).not.toContain('there is nothing to');
  });

  it('announces no consequences if the command would change nothing', async () => {
    const api = await apiWithBodies({ ...status, [name]: { changes: false } });
    const { err } = await runCli(['clock', name, '--dry-run', '--api', api.url]);
    expect(err).toContain(`there is nothing to ${name}`);
  });
});

it.each([
  { keepDays: 30, count: '0 of this cluster’s 3 backups' },
  { keepDays: 1, count: '2 of this cluster’s 3 backups' },
])('a dry run of clock confirm counts the backups that are older than $keepDays days', async ({ keepDays, count }) => {
  const own = ['31', '30', '29'].map((day) => ({ name: day, clusterId: 'a', startedAt: `2029-12-${day}T00:00:00Z` }));
  const backups = [...own, { name: 'other', clusterId: 'b', startedAt: '2020-01-01T00:00:00Z' }];
  const backupStatus = { url: 'file:///backups', last: own[0], keepMs: keepDays * 86_400_000 };
  const api = await apiWithBodies(status, backupStatus, { backups });
  expect((await runCli(['clock', 'confirm', '--dry-run', '--api', api.url])).err).toContain(`- ${count}, and`);
});
