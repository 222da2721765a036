// SPDX-License-Identifier: Apache-2.0
// Tries every role against every operation. Each caller is Ann, who belongs to the team ops.
import { status } from '@grpc/grpc-js';
import type { Operation } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { presetOperations } from '@shortlink/api/resources/presets.ts';
import { connect, ShortlinkError } from '@shortlink/client';
import { roles } from '@shortlink/common/people/roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { describe, expect, onTestFinished, test } from 'vitest';
import { systemClock } from '../adapters/system/system-clock.ts';
import { SystemRandom } from '../adapters/system/system-random.ts';
import { systemTimers } from '../adapters/system/system-timers.ts';
import { noRoomsObserver } from '../services/data/rooms/testing/local-rooms.ts';
import { contracts } from './grpc/grpc-server.ts';
import { startGrpc } from './grpc/testing/grpc-fixture.ts';
import { LiveServer } from './live/live-server.ts';
import { roomRoutes } from './live/rooms/room-routes.ts';
import { newStreamRoute } from './live/streams/stream-route.ts';
import { startLive } from './live/testing/live-fixture.ts';
import { startApi } from './testing/api-fixture.ts';
import { callOnce, linkOperations } from './testing/link-operations.ts';
import type { LinkOperation } from './testing/link-operations.ts';

const cases = {
  own: { creatorId: 'ann', team: undefined },
  team: { creatorId: 'team:ops', team: 'ops' },
  unselectedTeam: { creatorId: 'team:ops', team: undefined },
  ownFromTeam: { creatorId: 'ann', team: 'ops' },
  foreign: { creatorId: 'bob', team: undefined },
  foreignFromTeam: { creatorId: 'bob', team: 'ops' },
  foreignTeam: { creatorId: 'team:hr', team: 'hr' },
} as const;

type Cases = readonly string[];
const selected: Cases = ['own', 'team'];
const belonging: Cases = [...selected, 'unselectedTeam', 'ownFromTeam'];
const all: Cases = [...belonging, 'foreign', 'foreignFromTeam'];

/**
 * The cases in which each role may perform each kind of operation. Regardless of role, a caller may select a team only
 * if the caller belongs to it.
 */
const allowed: Record<Role, Partial<Record<LinkOperation['needs'], Cases>>> = {
  viewer: { read: all, watchCode: all },
  member: { read: selected, create: selected, write: selected, transfer: belonging, erase: ['own'] },
  contributor: { read: all, watchCode: all, create: selected, write: selected, transfer: belonging, erase: ['own'] },
  editor: { read: all, watchCode: all, create: all, write: all, transfer: all, erase: ['own'] },
  auditor: { read: all, watchCode: all },
  admin: { read: all, watchCode: all, create: all, write: all, transfer: all, erase: all, admin: all },
};

/** These requests name no owner and no link, so they cover only the selected team. */
const lists = new Set([
  'listTrash',
  'searchLinks',
  'listTags',
  'listCreators',
  'exportLinks',
  'exportClicks',
  'listAttention',
]);

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const url = 'https://example.com/';

async function start(role: Role) {
  const live = await startLive();
  const { server: _, errors: __, ...services } = live;
  const [api, grpc] = await Promise.all([
    startApi({ ...services, shortUrlBase: 'https://s.example' }),
    startGrpc(services),
  ]);
  onTestFinished(async () => void (await Promise.all([live.server.close(), api.server.close(), grpc.close()])));
  const teamOptions = { ...options, checkNew: async () => undefined };
  await live.teams.put({ name: 'ops', groups: [], members: ['ann'] }, teamOptions);
  await live.teams.put({ name: 'hr', groups: [], members: ['bob'] }, teamOptions);
  const { token } = await live.apiKeys.create({ name: 'Ann', role, creatorId: 'ann' }, options);
  const { links } = live;
  let count = 0;
  const newTarget = async (creatorId: string) => {
    const code = `a${count++}x`;
    await links.create({ url, code, creatorId }, options);
    await links.update(code, { tags: [code], externalId: code }, options);
    await links.create({ url, code: `${code}-gone`, creatorId }, options);
    await links.delete(`${code}-gone`, options);
    const { report } = await live.sharedReports.create({ code, issuerId: '' }, options);
    return { code, creatorId, reportId: report.id };
  };
  const caller = { origin: api.origin, grpc: grpc.client, watchUrl: live.url, token, team: undefined };
  return { api, services, links, caller, newTarget };
}

async function outcomeOf(request: Promise<unknown>): Promise<unknown> {
  return request.then(
    () => true,
    (error: unknown) => (error instanceof ShortlinkError ? error.status : error),
  );
}

describe.each(roles)('a caller with the %s role', { tags: ['integration'] }, (role) => {
  test('can access exactly the permitted links, and a denied operation changes nothing', async () => {
    const { services, links, caller, newTarget } = await start(role);
    for (const { name, needs, run } of linkOperations) {
      const succeeded: string[] = [];
      for (const [label, { creatorId, team }] of Object.entries(cases)) {
        const target = await newTarget(creatorId);
        if (name === 'listAttention')
          await services.attention.reportChecks([{ code: target.code, deadUrls: [url] }], options);
        const before = await links.get(target.code, options);
        if (await run({ ...caller, team }, target)) succeeded.push(label);
        else expect(await links.get(target.code, options)).toEqual(before);
      }
      const expected = (allowed[role][needs] ?? []).filter((label) => !(lists.has(name) && label.endsWith('FromTeam')));
      expect.soft(succeeded, `${name} (${needs})`).toEqual(expected);
    }
  });

  test('can read the presets of everyone and of their team, and change those whose links they can change', async () => {
    const { caller } = await start(role);
    const design = { color: '#000000', background: '#ffffff', transparent: false, pixels: 512, millimeters: 0 };
    for (const [team, mayRead, mayWrite] of [
      [undefined, true, role === 'editor' || role === 'admin'],
      ['ops', true, allowed[role].write !== undefined],
      ['hr', false, false],
    ] as const) {
      const { api } = connect({ nodes: [caller.origin], token: caller.token, team });
      const outcomes = [
        await outcomeOf(api.listUtmPresets()),
        await outcomeOf(api.getQrDesign()),
        await outcomeOf(api.setUtmPreset({ name: 'a', body: { source: 'a' } })),
        await outcomeOf(api.deleteUtmPreset({ name: 'a' })),
        await outcomeOf(api.setQrDesign({ body: { ...design, correction: 'M', logo: '' } })),
      ];
      expect.soft(outcomes, team).toEqual([mayRead, mayRead, mayWrite, mayWrite, mayWrite].map((may) => may || 403));
    }
  });

  test('cannot use HTTP and gRPC operations that are unrelated to links, unless the role includes them', async () => {
    const { api, caller } = await start(role);
    const isCovered = (name: string): boolean =>
      forEveryone.has(name) || name in presetOperations || linkOperations.some((one) => one.name === name);
    for (const [id, { method, path, body, access }] of Object.entries<Operation>(operations)) {
      if (isCovered(id) || access === 'public' || access === 'authenticated') continue;
      const filled = path.replaceAll(/\{\w+\}/g, '1') + (id === 'trimStream' ? '?before=1' : '');
      const response = await api.request(method, filled, { token: caller.token, body: body && (bodies[id] ?? {}) });
      const isAllowed =
        role === 'admin' ||
        (id === 'fetchTitle' && allowed[role].create !== undefined) ||
        (role === 'auditor' && forAuditors.has(id));
      expect.soft(response.status === 403, `${id}: ${JSON.stringify(response.body)}`).toBe(!isAllowed);
    }
    for (const method of contracts.flatMap(({ methods }) => methods)) {
      const name = `${method.parent.name}.${method.name}`;
      if (isCovered(name)) continue;
      const outcome = await callOnce(caller, method, requests[name] ?? {});
      expect.soft(outcome === status.PERMISSION_DENIED, `${name}: ${outcome}`).toBe(role !== 'admin');
    }
  });

  test('cannot use streams, rooms or key watches on the live port, unless the role is admin', async () => {
    const { services, caller } = await start(role);
    const tools = {
      ...services,
      clock: services.signed.clock,
      timers: systemTimers,
      random: new SystemRandom(),
      timeoutMs: 5000,
    };
    const server = new LiveServer({
      clock: systemClock,
      timeoutMs: 5000,
      routes: [
        newStreamRoute({ ...tools, tails: services.streamTails, onLostAppend: () => undefined }),
        ...roomRoutes({ ...tools, maxSubscribers: 1, stuckAfterMs: 60_000, observer: noRoomsObserver }),
      ],
      authenticator: services.authenticator,
      origins: [],
      maxConnections: 100,
      idleTimeoutMs: 60_000,
      onError: (error) => expect.soft(error).toBeUndefined(),
    });
    const origin = `http://127.0.0.1:${(await server.listen({ host: '127.0.0.1', port: 0 })).port}`;
    onTestFinished(async () => server.close());
    const routes = [
      ...['PUT', 'POST', 'GET', 'HEAD', 'DELETE'].map((method) => [method, `${origin}/streams/news`] as const),
      ['GET', `${origin}/api/v1/rooms/events?room=hall`],
      ['GET', `${origin}/api/v1/rooms/members?room=hall`],
      ['POST', `${origin}/api/v1/rooms/messages?room=hall`],
      ['GET', `${caller.watchUrl}?key=a`],
      ['GET', `${caller.watchUrl}?stream=news`],
    ] as const;
    const headers = { authorization: `Bearer ${caller.token}`, 'content-type': 'text/plain' };
    for (const [method, target] of routes) {
      const response = await fetch(target, { method, headers, body: method === 'POST' ? 'a' : null });
      await response.body?.cancel();
      expect.soft(response.ok || response.status, `${method} ${target}`).toBe(role === 'admin' || 403);
    }
  });
});

const forAuditors = new Set([
  'listEvents',
  'listUsers',
  'getUser',
  'listApiKeys',
  'getApiKey',
  'listBans',
  'getDomainSite',
  'getCluster',
]);
const forEveryone = new Set([
  'getDomainBrand',
  'getDestinationPolicy',
  'getExpiryPolicy',
  'LinksService.GetRoutingHint',
]);

/**
 * Valid request bodies for the operations that validate the request and identify its resource before they check
 * permissions.
 */
const bodies: Record<string, unknown> = {
  fetchTitle: { url },
  addToSeries: { sums: { views: 1 } },
  configureSeries: { keepSeconds: 86_400 },
  createTopic: { partitions: 1 },
  appendToTopic: { messages: [{ value: 1 }] },
  resetOffsets: { to: 'latest' },
  commitOffset: { partition: 0, epoch: 1, offset: 1 },
};
const key = { key: Uint8Array.of(1) };
const requests: Record<string, Record<string, unknown>> = {
  'KvService.Batch': { operations: [key] },
  'KvService.Mutate': { mutation: { case: 'put', value: key } },
  'KvService.Read': { read: { case: 'get', value: key } },
  'StreamService.AppendLarge': { part: { case: 'append', value: { stream: 'news' } } },
  'StreamService.Produce': { append: { stream: 'news' } },
  'RoomService.Publish': { messages: [{ room: 'hall' }] },
  'RoomService.Subscribe': { rooms: ['hall'] },
};

test('even an admin cannot change or transfer a blocked link through any API', async () => {
  const { links, caller, newTarget } = await start('admin');
  const target = await newTarget('ann');
  await links.setBlocked(target.code, true, options);
  const before = await links.get(target.code, options);
  // These need the same permission as a change, but leave the link as it is.
  const annotations = new Set(['dismissAttention', 'reportLinkChecks']);
  const changes = linkOperations.filter(
    ({ name, needs }) => (needs === 'write' || needs === 'transfer') && !annotations.has(name),
  );
  for (const { name, run } of changes.filter((one) => one.name !== 'importLinks'))
    await expect(run(caller, target), name).rejects.toThrow(/is blocked|failed with 9$/);
  // An import reports a conflict in its results. One of them restores the deleted link.
  await links.setBlocked(`${target.code}-gone`, true, options);
  for (const { run } of changes.filter((one) => one.name === 'importLinks'))
    expect(await run(caller, target)).toBe(false);
  expect(await links.get(target.code, options)).toEqual(before);
});
