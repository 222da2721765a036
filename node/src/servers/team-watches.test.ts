// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test } from 'vitest';
import { startLive } from './live/testing/live-fixture.ts';
import { manualRechecks } from './testing/manual-rechecks.ts';

const options = { deadlineMs: Infinity, checkNew: async () => undefined };

test("reports a link transfer to both owners' watches, and closes a team watch when its user leaves the team", async () => {
  const recheck = manualRechecks();
  const live = await startLive();
  onTestFinished(async () => live.server.close());
  await live.teams.put({ name: 'ops', groups: [], members: ['ann'] }, options);
  await live.links.create({ url: 'https://example.com/', code: 'plan', creatorId: 'ann' }, options);
  const { token } = await live.apiKeys.create({ name: 'ann', role: 'member', creatorId: 'ann' }, options);
  const authorization = `Bearer ${token}`;
  using own = await live.watch('creatorId=ann', { authorization });
  using team = await live.watch('creatorId=team:ops', { authorization, 'x-shortlink-team': 'ops' });
  await Promise.all([own.untilMark(), team.untilMark()]);

  await live.links.transfer('plan', 'team:ops', options);
  const [lost, gained] = (await Promise.all([own.untilMark(), team.untilMark()])).map((one) => JSON.stringify(one));
  expect([lost, gained]).toEqual([expect.stringContaining('plan'), expect.stringContaining('example.com')]);
  expect(lost).not.toContain('example.com');

  await live.teams.put({ name: 'ops', groups: [], members: [] }, options);
  recheck();
  while ((await team.next()) !== undefined);
  expect(team.text).toContain('was revoked');
});
