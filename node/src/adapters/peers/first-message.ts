// SPDX-License-Identifier: Apache-2.0
// Limits what a caller on the peer port can send before it has shown that it belongs to this cluster. Until then, each
// call may send only one small message. Such a message reserves memory if it arrives in several pieces, and so does a
// part of a snapshot that exceeds the memory set aside for each transfer.
import { ServerInterceptingCall, status } from '@grpc/grpc-js';
import type { ServerInterceptor } from '@grpc/grpc-js';
import { observeFrames } from '@shortlink/proto/message-frames.ts';
import { Peer } from '@shortlink/proto/peer.ts';
import { WaitingCalls } from '@shortlink/proto/waiting-calls.ts';
import { flowControlWindowBytes } from './server-window.ts';

/** Several times the size of a formation record with the most initial nodes. A hello or snapshot header is far smaller. */
const firstMaxBytes = 64 * 1024;
/** An incomplete message may hold this many times its size, plus a socket read, however it is fragmented. */
const maxOverhead = 4;
const readBytes = 64 * 1024;
/** grpc-js joins the pieces of a message, and the handler copies its content once more. */
const copiesOfMessage = 2;
const reasonMaxChars = 512;

interface PeerReservation {
  resize(bytes: number): void;
  release(): void;
}

/** `reserveStream` and `resize` throw if the node is short of memory. */
export interface PeerMemory {
  reserveStream(): PeerReservation;
}

/** Truncates a text that may quote an unverified caller. */
export function shortened(text: string): string {
  return text.slice(0, reasonMaxChars).toWellFormed();
}

export function limitFirstMessage(memory?: PeerMemory): ServerInterceptor {
  const waiting = new WaitingCalls();
  /** One snapshot at a time continues without a reservation, or a node that stays short could never catch up. */
  let exemptCall: unknown;
  return ({ path, requestStream }, call) => {
    const isSnapshot = path.endsWith(`/${Peer.method.sendSnapshot.name}`);
    const reject = (details: string): void => {
      stream.discardInput();
      call.sendStatus({ code: status.RESOURCE_EXHAUSTED, details });
    };
    const stopWaiting = waiting.add(() => reject('too many calls are waiting for their first message'));
    let started = 0;
    /** Undefined for the frames of a verified peer, which Raft's flow control limits. */
    let message: { readonly length: number; readonly allowanceBytes: number } | undefined;
    let reservation: PeerReservation | undefined;
    const reserve = (bytes: number): void => {
      try {
        reservation ??= memory?.reserveStream();
        reservation?.resize(bytes);
      } catch (error) {
        if (!isSnapshot || started === 1 || exemptCall !== undefined) throw error;
        exemptCall = call;
      }
    };
    const stream = observeFrames(call, {
      onStart: (length, isCompressed) => {
        if (isCompressed) throw new Error('messages between nodes must not be compressed');
        const isLimited = started++ === 0 || !requestStream;
        if (isLimited && length > firstMaxBytes) throw new Error(`the message exceeds ${firstMaxBytes} bytes`);
        const allowanceBytes = isLimited ? 0 : flowControlWindowBytes;
        message = isLimited || isSnapshot ? { length, allowanceBytes } : undefined;
      },
      onBuffered: (bytes) => {
        if (message === undefined) return;
        // A complete message is handled before anything else is read.
        if (bytes === 0) return reservation?.resize(0);
        if (bytes > maxOverhead * message.length + readBytes) throw new Error('the message is sent in too many pieces');
        const excessBytes = bytes + copiesOfMessage * message.length - message.allowanceBytes;
        if (excessBytes > 0 && exemptCall !== call) reserve(excessBytes);
      },
      onError: (error) => reject((error as Error).message),
    });
    return new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMessage: (received, proceed) => {
            if (requestStream) stopWaiting();
            proceed(received);
          },
          onReceiveHalfClose: (proceed) => {
            stopWaiting();
            proceed();
          },
          onCancel: () => {
            stopWaiting();
            reservation?.release();
            if (exemptCall === call) exemptCall = undefined;
          },
        }),
      // A call that its handler rejects is never read, and would buffer its whole flow control window.
      sendStatus: (result, next) => {
        stream.discardInput();
        next({ ...result, details: shortened(result.details) });
      },
    });
  };
}
