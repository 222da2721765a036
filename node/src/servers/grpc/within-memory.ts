// SPDX-License-Identifier: Apache-2.0
import { ServerInterceptingCall } from '@grpc/grpc-js';
import type { ServerInterceptingCallInterface, ServerMethodDefinition } from '@grpc/grpc-js';
import { copiesOfRequest, copiesOfResponse } from '../shared/request-memory.ts';
import type { Release, RequestMemory } from '../shared/request-memory.ts';
import { asPublicError, statusOf } from './grpc-errors.ts';

/** Rejects a call before its messages are read if the node has no memory for it. */
export function withinMemory(
  memory: RequestMemory,
  { path, requestStream, responseStream }: ServerMethodDefinition<unknown, unknown>,
  call: ServerInterceptingCallInterface,
): ServerInterceptingCallInterface {
  let release: Release | undefined;
  let usedBytes = 0;
  return new ServerInterceptingCall(call, {
    start: (next) =>
      next({
        onReceiveMetadata: (metadata, proceed) => {
          try {
            // Streams limit their own buffers.
            if (requestStream || responseStream) memory.checkSpare();
            else release = memory.reserve(path);
          } catch (error) {
            return call.sendStatus(statusOf(asPublicError(error)));
          }
          proceed(metadata);
        },
        onReceiveMessage: (message: Buffer, proceed) => {
          usedBytes += copiesOfRequest * message.length;
          proceed(message);
        },
        // grpc-js calls this when the call has ended, for whatever reason.
        onCancel: () => {
          release?.(usedBytes);
          release = undefined;
        },
      }),
    sendMessage: (message: Buffer, next) => {
      usedBytes += copiesOfResponse * message.length;
      next(message);
    },
  });
}
