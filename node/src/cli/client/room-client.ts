// SPDX-License-Identifier: Apache-2.0
// The gRPC client of `shortlink room`.
import { promisify } from 'node:util';
import { create } from '@bufbuild/protobuf';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import {
  ListMembersRequestSchema,
  PublishRequestSchema,
  RoomService,
  SubscribeRequestSchema,
} from '@shortlink/proto/rooms.ts';
import type { Event, ListMembersResponse, SubscribeResponse } from '@shortlink/proto/rooms.ts';
import { apiOf } from './client-flags.ts';
import type { GrpcTlsFlags } from './client-flags.ts';
import { followWithFailover } from './follow-with-failover.ts';
import type { SubscriptionOptions } from './follow-with-failover.ts';
import { grpcAddresses, grpcFailure, metadataOf, newGrpcClient } from './grpc-access.ts';
import type { GrpcFlags } from './grpc-access.ts';
import { exitOfSubscription, exitOfFailure, withService } from './grpc-call.ts';
import { tlsContextOf } from './grpc-tls.ts';

const connectTimeoutMs = 1000;
/** An idle room sends nothing, so keepalive pings detect a hung node. */
const pings = { 'grpc.keepalive_time_ms': 10_000, 'grpc.keepalive_timeout_ms': 5000 };

/**
 * Publishes through the first node that accepts a connection. The call is never retried, because a retry could
 * duplicate messages.
 */
export async function publishOnce(flags: GrpcFlags, room: string, data: readonly Uint8Array[]): Promise<number> {
  const options = { deadline: Date.now() + flags.timeout, metadata: metadataOf(flags) };
  const request = create(PublishRequestSchema, { messages: data.map((one) => ({ room, data: one })) });
  const addresses = await grpcAddresses(flags.grpc, apiOf(flags));
  for (const [i, address] of addresses.entries()) {
    const client = newGrpcClient(address, tlsContextOf(flags));
    try {
      const connect = promisify(client.waitForReady.bind(client));
      const isLast = i === addresses.length - 1;
      if (!isLast && (await connect(Date.now() + connectTimeoutMs).catch(() => 'failed')) === 'failed') continue;
      return (await serviceClient(RoomService, client).publish(request, options)).subscribers.at(-1) ?? 0;
    } catch (error) {
      const failure = grpcFailure(error);
      throw new CliError(exitOfFailure(failure), `${address}: ${failure.reason}`, { cause: error });
    } finally {
      client.close();
    }
  }
  throw new CliError('unavailable', 'the cluster advertises no gRPC address; specify one with --grpc');
}

export async function listMembers(flags: GrpcFlags, room: string): Promise<ListMembersResponse> {
  const request = create(ListMembersRequestSchema, { room });
  return withService(RoomService, flags, ({ client, options }) => client.listMembers(request, options));
}

export interface FollowingRooms extends SubscriptionOptions {
  readonly flags: GrpcTlsFlags;
  readonly request: { readonly rooms: string[]; readonly patterns: string[]; readonly member: string };
  /** Reading pauses until this resolves. */
  readonly onEvents: (events: readonly Event[]) => Promise<void>;
}

/**
 * Delivers events until `signal` is aborted. After each failover, the first event is a new `subscribed` event.
 * @throws CliError if the request is rejected
 */
export async function followRooms(following: FollowingRooms): Promise<void> {
  const { flags, signal, onEvents } = following;
  const [metadata, tls] = [metadataOf(flags), tlsContextOf(flags)];
  const request = create(SubscribeRequestSchema, following.request);
  await followWithFailover(following, async (address, onProgress) => {
    const client = newGrpcClient(address, tls, pings);
    const call = serviceClient(RoomService, client).subscribe(request, { metadata });
    const end = (): void => call.cancel();
    signal.addEventListener('abort', end);
    // A cancelled call emits its error after the loop has ended, so it needs a handler.
    call.on('error', () => undefined);
    try {
      for await (const response of call) {
        onProgress();
        await onEvents((response as SubscribeResponse).events);
        if (signal.aborted) return;
      }
    } catch (error) {
      const { code, reason, kind } = grpcFailure(error);
      const exit = kind === 'preconditionFailed' ? 'conflict' : exitOfSubscription(code);
      throw new CliError(exit, `${address}: ${reason}`, { cause: error });
    } finally {
      signal.removeEventListener('abort', end);
      end();
      client.close();
    }
  });
}
