// SPDX-License-Identifier: Apache-2.0
// Serves the streams of a fake cluster on a loopback port.
import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Permission } from '@shortlink/api/permissions.ts';
import { systemTimers } from '../../../../adapters/system/system-timers.ts';
import type { Clock, Timers } from '../../../../ports/clock.ts';
import { Acks } from '../../../../services/data/acks/acks.ts';
import { newLargeMessages } from '../../../../services/data/streams/large/large-messages.ts';
import { StreamTails } from '../../../../services/data/streams/stream-tails.ts';
import type { StreamService } from '../../../../services/data/streams/streams.ts';
import { newStreamService } from '../../../../services/data/streams/streams.ts';
import { ShardFeeds } from '../../../../services/data/watch/shard-feeds.ts';
import { fakeDependencies, FakeShards } from '../../../../services/testing/fake-shards.ts';
import { bodyOf } from '../../../testing/body-of.ts';
import type { LiveRoute } from '../../live-route.ts';
import { newStreamRoute } from '../stream-route.ts';

export interface StreamFixture extends AsyncDisposable {
  readonly shards: FakeShards;
  readonly streams: StreamService;
  readonly tails: StreamTails;
  readonly route: LiveRoute;
  /** The base URL of streams, without a trailing slash. */
  readonly url: string;
  /** Sends a request for a stream. The name may be followed by a query string. */
  readonly request: (method: string, name: string, init?: RequestOptions) => Promise<Response>;
  /** The permissions that requests have required so far. */
  readonly required: Permission[];
  /** The errors of failed appends that used the acknowledgement level `none`. */
  readonly lostAppends: unknown[];
  /** Revokes all permissions. */
  readonly forbid: () => void;
}

export interface RequestOptions {
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array<ArrayBuffer>;
  readonly signal?: AbortSignal;
}

const maxMessageBytes = 8 * 1024 * 1024;

export async function serveStreams(
  limits: { pollMs?: number; eventsMs?: number } = {},
  time?: Clock & Timers,
): Promise<StreamFixture> {
  const shards = new FakeShards(['i']);
  const tools = { ...fakeDependencies(shards), timers: systemTimers, ...(time && { clock: time, timers: time }) };
  const streams = newStreamService(tools);
  const newSha256 = () => createHash('sha256');
  const largeMessages = newLargeMessages({ ...tools, newSha256, maxMessageBytes }, streams);
  const tails = new StreamTails({ ...tools, streams, feeds: new ShardFeeds(tools) });
  const lostAppends: unknown[] = [];
  const acks = { acks: new Acks(tools, streams), onLostAppend: (error: unknown) => void lostAppends.push(error) };
  const route = newStreamRoute({ ...tools, ...limits, ...acks, streams, largeMessages, tails, timeoutMs: 1000 });
  const required: Permission[] = [];
  let isAllowed = true;
  const server = createServer((message, response) => {
    const [path = '', query = ''] = (message.url ?? '').split('?');
    void route.handle({
      message,
      body: bodyOf(message, response),
      onFailure: () => {},
      response,
      path,
      query,
      demand: (...permissions) => {
        required.push(...permissions);
        return { name: 'app' };
      },
      isAllowed: () => isAllowed,
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/streams`;
  return {
    shards,
    streams,
    tails,
    route,
    url,
    required,
    lostAppends,
    request: async (method, name, init) => fetch(`${url}/${name}`, { method, ...init }),
    forbid: () => void (isAllowed = false),
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}
