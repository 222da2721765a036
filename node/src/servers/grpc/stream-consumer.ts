// SPDX-License-Identifier: Apache-2.0
// Handles the gRPC Follow call, which pushes a stream's messages to the client.
import { create } from '@bufbuild/protobuf';
import type { handleServerStreamingCall, ServerWritableStream } from '@grpc/grpc-js';
import { ServiceError } from '@shortlink/common/errors.ts';
import { FollowRequestSchema, FollowResponseSchema } from '@shortlink/proto/streams.ts';
import type { FollowRequest } from '@shortlink/proto/streams.ts';
import { readWithin } from '../../ports/deadline.ts';
import type { ReadOptions } from '../../ports/shards.ts';
import type { StreamPage } from '../../services/data/streams/stream-page.ts';
import type { StreamSubscription, StreamTails } from '../../services/data/streams/stream-tails.ts';
import { followUpdates, isLast, shouldDeliver } from '../../services/data/streams/stream-update.ts';
import type { ReadStart, StreamUpdate } from '../../services/data/streams/stream-update.ts';
import type { StreamService } from '../../services/data/streams/streams.ts';
import type { TtlRefresher } from '../../services/data/streams/ttl-refresher.ts';
import { actorOf } from './authorization.ts';
import { countResponse, publicError } from './call-context.ts';
import type { GrpcContext, OpenStream } from './call-context.ts';
import { statusOf } from './grpc-errors.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';
import { updateFields, notFoundStream, startOf } from './stream-messages.ts';

type Call = ServerWritableStream<Buffer, Buffer>;

interface StreamTools {
  readonly streams: StreamService;
  readonly tails: StreamTails;
  readonly ttlRefresher: TtlRefresher;
}

export function followStream(
  context: GrpcContext,
  { streams, tails, ttlRefresher }: StreamTools,
): handleServerStreamingCall<Buffer, Buffer> {
  return (call) => {
    const consumer = new StreamConsumer(call);
    context.openStreams.add(consumer);
    const startedMs = context.clock.monotonicMs();
    const run = async (): Promise<void> => {
      const request = decodeMessage(FollowRequestSchema, call.request);
      const from = await findStart(streams, request, readWithin(context.clock, context.timeoutMs));
      const subscription = await tails.open(request.stream);
      try {
        countResponse(context, call, { startedMs });
        await consumer.follow(subscription, {
          from,
          onPage: ({ head }) => ttlRefresher.note(request.stream, head, actorOf(call)),
        });
      } finally {
        subscription.close();
      }
    };
    run()
      .catch((error: unknown) => {
        const failure = publicError(context, error);
        countResponse(context, call, { startedMs, error: failure, isOpenEnded: true });
        call.emit('error', statusOf(failure));
      })
      .finally(() => context.openStreams.delete(consumer));
  };
}

async function findStart(streams: StreamService, request: FollowRequest, options: ReadOptions): Promise<ReadStart> {
  const head = await streams.head(request.stream, options);
  if (head === undefined) throw notFoundStream();
  return request.onlyNew && request.position === '' ? head.next : startOf(request);
}

class StreamConsumer implements OpenStream {
  readonly #call: Call;
  #followed: StreamSubscription | undefined;
  #isDraining = false;

  constructor(call: Call) {
    this.#call = call;
    call.on('cancelled', () => this.#followed?.close());
  }

  drain(): void {
    this.#isDraining = true;
    this.#followed?.close();
  }

  /** Resolves when the client disconnects or reaches the end of a closed stream. */
  async follow(
    subscription: StreamSubscription,
    { from, onPage }: { readonly from: ReadStart; readonly onPage: (page: StreamPage) => void },
  ): Promise<void> {
    this.#followed = subscription;
    const isCancelled = (): boolean => this.#call.cancelled || this.#isDraining;
    let last: StreamUpdate | undefined;
    for await (const update of followUpdates(subscription, from, isCancelled)) {
      if (isCancelled()) break;
      onPage(update.page);
      // Always send the first response, which gives the client a position.
      if (last === undefined || shouldDeliver(update)) await this.#send(update);
      last = update;
    }
    if (this.#call.cancelled) return;
    if (last === undefined || !isLast(last)) throw new ServiceError('unavailable', 'the node is shutting down');
    this.#call.end();
  }

  async #send(update: StreamUpdate): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    // The write callback never fires for data that is still unsent when the client disconnects.
    this.#call.once('cancelled', resolve);
    this.#call.write(encodeUpdate(update), () => resolve());
    if (!this.#call.cancelled) await promise;
    this.#call.off('cancelled', resolve);
  }
}

/**
 * Caches the encoded response for each page, so that readers at the same position share it. `own` holds the response
 * fields that do not come from the page; a cached response is reused only if they match.
 */
const encodedPages = new WeakMap<StreamPage, { readonly own: string; readonly bytes: Buffer }>();

function encodeUpdate(update: StreamUpdate): Buffer {
  const own = JSON.stringify([update.position.first, update.gone]);
  const known = encodedPages.get(update.page);
  if (known?.own === own) return known.bytes;
  const response = create(FollowResponseSchema, { ...updateFields(update), isClosed: isLast(update) });
  const bytes = encodeMessage(FollowResponseSchema, response);
  encodedPages.set(update.page, { own, bytes });
  return bytes;
}
