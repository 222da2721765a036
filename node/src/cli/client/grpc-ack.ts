// SPDX-License-Identifier: Apache-2.0
import { InterceptingCall } from '@grpc/grpc-js';
import type { Interceptor } from '@grpc/grpc-js';
import { ackHeader } from '@shortlink/common/data/ack-level.ts';
import type { AckLevel } from '@shortlink/common/data/ack-level.ts';

/** Sends the acknowledgement level with each call. */
export function ackInterceptor(ack: AckLevel | undefined): Interceptor {
  return (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start: (metadata, listener, next) => {
        if (ack !== undefined) metadata.set(ackHeader, String(ack));
        next(metadata, listener);
      },
    });
}
