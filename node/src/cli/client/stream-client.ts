// SPDX-License-Identifier: Apache-2.0
// The gRPC client of `shortlink stream`. A consumer keeps the position of the last response and resumes from it after a
// failover.
import type { SecureContext } from 'node:tls';
import { create } from '@bufbuild/protobuf';
import type { MessageInitShape } from '@bufbuild/protobuf';
import type { Metadata } from '@grpc/grpc-js';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import {
  AppendRequestSchema,
  DeleteStreamRequestSchema,
  FollowRequestSchema,
  GetStreamRequestSchema,
  ListStreamsRequestSchema,
  ReadRequestSchema,
  SetFenceRequestSchema,
  SetRetentionRequestSchema,
  StreamService,
  TrimRequestSchema,
} from '@shortlink/proto/streams.ts';
import type { FollowResponse } from '@shortlink/proto/streams.ts';
import { followWithFailover } from './follow-with-failover.ts';
import type { SubscriptionOptions } from './follow-with-failover.ts';
import type { GrpcFlags } from './grpc-access.ts';
import { grpcFailure, newGrpcClient } from './grpc-access.ts';
import { exitOfSubscription, withService } from './grpc-call.ts';
import type { GrpcCall } from './grpc-call.ts';

export function withStreams<T>(
  flags: GrpcFlags,
  run: (call: GrpcCall<typeof StreamService>) => Promise<T>,
): Promise<T> {
  return withService(StreamService, flags, run);
}

/** Constructors for the request messages. */
export const newStreamRequest = {
  append: (fields: MessageInitShape<typeof AppendRequestSchema>) => create(AppendRequestSchema, fields),
  read: (fields: MessageInitShape<typeof ReadRequestSchema>) => create(ReadRequestSchema, fields),
  list: (fields: MessageInitShape<typeof ListStreamsRequestSchema>) => create(ListStreamsRequestSchema, fields),
  trim: (fields: MessageInitShape<typeof TrimRequestSchema>) => create(TrimRequestSchema, fields),
  fence: (fields: MessageInitShape<typeof SetFenceRequestSchema>) => create(SetFenceRequestSchema, fields),
  retention: (fields: MessageInitShape<typeof SetRetentionRequestSchema>) => create(SetRetentionRequestSchema, fields),
  get: (fields: MessageInitShape<typeof GetStreamRequestSchema>) => create(GetStreamRequestSchema, fields),
  delete: (fields: MessageInitShape<typeof DeleteStreamRequestSchema>) => create(DeleteStreamRequestSchema, fields),
};

/** An idle stream sends nothing, so keepalive pings detect a hung node. */
const pings = { 'grpc.keepalive_time_ms': 10_000, 'grpc.keepalive_timeout_ms': 5000 };

export interface FollowingStream extends SubscriptionOptions {
  readonly metadata: Metadata;
  readonly tls: SecureContext | undefined;
  readonly stream: string;
  /** The number of the first message to deliver. */
  readonly from: bigint;
  /** Reading pauses until this resolves. */
  readonly onMessages: (response: FollowResponse) => Promise<void>;
}

/** Delivers messages until aborted. @throws CliError if the stream does not exist or the token is rejected */
export async function followMessages(following: FollowingStream): Promise<void> {
  const { metadata, tls, stream, signal, onMessages } = following;
  let position = '';
  await followWithFailover(following, async (address, onProgress) => {
    const client = newGrpcClient(address, tls, pings);
    const request = create(FollowRequestSchema, { stream, fromNumber: following.from, position });
    const call = serviceClient(StreamService, client).follow(request, { metadata });
    const end = (): void => call.cancel();
    signal.addEventListener('abort', end);
    // A cancelled call emits its error after the loop has ended, so it needs a handler.
    call.on('error', () => undefined);
    try {
      for await (const item of call) {
        // grpc-js types the items of a stream as `any`.
        const response = item as FollowResponse;
        onProgress();
        position = response.position;
        await onMessages(response);
        if (signal.aborted) return;
      }
    } catch (error) {
      const { code, reason } = grpcFailure(error);
      throw new CliError(exitOfSubscription(code), `${address}: ${reason}`, { cause: error });
    } finally {
      signal.removeEventListener('abort', end);
      end();
      client.close();
    }
  });
}
