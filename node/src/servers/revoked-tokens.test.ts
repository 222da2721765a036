// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { utf8 } from '@shortlink/common/bytes.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { FollowRequestSchema, StreamService } from '@shortlink/proto/streams.ts';
import { AddWatchSchema, WatchRequestSchema, WatchService } from '@shortlink/proto/watch.ts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../adapters/system/system-clock.ts';
import { SystemRandom } from '../adapters/system/system-random.ts';
import { systemTimers } from '../adapters/system/system-timers.ts';
import { formed, mapOf, run } from '../core/cluster/testing/maps.ts';
import { newAuthenticator } from './auth/authenticator.ts';
import { issueToken } from './auth/issue-token.ts';
import { scopedPrincipal } from './auth/principals.ts';
import { startGrpc, withToken } from './grpc/testing/grpc-fixture.ts';
import type { GrpcFixture } from './grpc/testing/grpc-fixture.ts';
import { LiveServer } from './live/live-server.ts';
import { newStreamRoute } from './live/streams/stream-route.ts';
import { fakeServices, forApp, testTokens } from './testing/api-fixture.ts';

const settings = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };

/** Starts a gRPC server and issues two signed tokens for the stream `a`, both from the same issuer. */
async function start() {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const { signed } = fakeServices();
  const authenticator = newAuthenticator(() => testTokens, false, signed);
  const grpc = await startGrpc({ authenticator });
  onTestFinished(async () => grpc.close());
  const append = async (text: string, closes = false) =>
    grpc.streams.append(
      'a',
      { messages: [{ headers: [], value: utf8(text) }], create: settings, closes },
      { deadlineMs: Infinity },
    );
  await append('one');
  const app = scopedPrincipal({ name: forApp.name, id: forApp.issuerId }, 'admin');
  const issue = () => issueToken(signed, app, { grants: ['read stream=a', 'watch stream=a'], ttlSeconds: 900 });
  const [revoked, other] = [issue(), issue()];
  const revoke = (): void => {
    const raised = run(formed({ nodes: 1, shards: 1 }), { type: 'raiseLevel', to: newestLevel, members: ['n0'] });
    signed.keys.useRevocations(
      mapOf(run(raised, { type: 'denyTokens', ids: [revoked.id], nowMs: 0 })).deniedTokens ?? [],
    );
    vi.advanceTimersByTime(5000);
  };
  return { grpc, authenticator, append, deny: revoke, denied: revoked.token, other: other.token };
}

function watch({ client }: GrpcFixture, token: string) {
  const call = serviceClient(WatchService, client).watch(withToken(token));
  const value = create(AddWatchSchema, { streams: ['a'] });
  call.write(create(WatchRequestSchema, { watchId: 1n, request: { case: 'add', value } }));
  return call;
}

function follow({ client }: GrpcFixture, token: string) {
  return serviceClient(StreamService, client).follow(create(FollowRequestSchema, { stream: 'a' }), withToken(token));
}

it.each([
  ['watcher', watch],
  ['consumer', follow],
] as const)(
  'revoking a token disconnects the gRPC %s that uses it, and does not affect other tokens',
  async (_, open) => {
    const { grpc, append, deny, denied, other } = await start();
    const [ending, staying] = [open(grpc, denied), open(grpc, other)];
    await Promise.all([once(ending, 'data'), once(staying, 'data')]);
    deny();
    expect(await once(ending, 'error')).toMatchObject([{ code: status.UNAUTHENTICATED }]);
    await Promise.all([once(staying, 'data'), append('two')]);
    staying.cancel();
    expect(await once(staying, 'error')).toMatchObject([{ code: status.CANCELLED }]);
  },
);

it('revoking a token disconnects the idle HTTP consumer that uses it, and does not affect other tokens', async () => {
  const { grpc, authenticator, append, deny, denied, other } = await start();
  const tools = { clock: grpc.signed.clock, timers: systemTimers, random: new SystemRandom(), timeoutMs: 5000 };
  const server = new LiveServer({
    clock: systemClock,
    timeoutMs: 5000,
    routes: [newStreamRoute({ ...grpc, ...tools, tails: grpc.streamTails, onLostAppend: () => {} })],
    authenticator,
    origins: ['*'],
    maxConnections: 10,
    idleTimeoutMs: 60_000,
    onError: (error) => void grpc.errors.push(error),
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => server.close());
  const open = async (token: string) =>
    fetch(`http://127.0.0.1:${port}/streams/a?offset=-1&live=sse&access_token=${token}`);
  const [ending, staying] = [await open(denied), await open(other)];
  deny();
  expect(await ending.text()).toContain('one');
  expect((await open(denied)).status).toBe(401);
  await append('two', true);
  expect(await staying.text()).toContain('two');
  expect(grpc.errors).toEqual([]);
});

it('a token that was issued under a clock far ahead is rejected, because it could not be revoked', () => {
  const { signed } = fakeServices();
  const authenticator = newAuthenticator(() => testTokens, false, signed);
  const app = scopedPrincipal({ name: forApp.name, id: forApp.issuerId }, 'admin');
  const resultAt = (aheadMs: number) => {
    const clock = { ...signed.clock, nowMs: () => signed.clock.nowMs() + aheadMs };
    const { token } = issueToken({ ...signed, clock }, app, { grants: ['read stream=a'], ttlSeconds: 900 });
    return authenticator.authorize({ authorization: `Bearer ${token}`, hasClientCertificate: false }, []);
  };
  expect(resultAt(0)).toMatchObject({ kind: 'granted' });
  expect(resultAt(365 * 86_400_000)).toMatchObject({ kind: 'unauthenticated' });
});
