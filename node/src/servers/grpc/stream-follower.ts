// SPDX-License-Identifier: Apache-2.0
// Handles the gRPC Follow call, which pushes a stream's messages to the client.
import { create } from '@bufbuild/protobuf';
import type { handleServerStreamingCall, ServerWritableStream } from '@grpc/grpc-js';
import { ServiceError } from '@shortlink/common/errors.ts';
import { FollowRequestSchema, FollowResponseSchema } from '@shortlink/proto/streams.ts';
import type { FollowRequest } from '@shortlink/proto/streams.ts';
import type { StreamPage } from '../../services/streams/stream-page.ts';
import type { FollowedStream, StreamTails } from '../../services/streams/stream-tails.ts';
import { followUpdates, isLast, shouldDeliver } from '../../services/streams/stream-update.ts';
import type { ReadStart, StreamUpdate } from '../../services/streams/stream-update.ts';
import type { StreamService } from '../../services/streams/streams.ts';
import type { TtlRefresher } from '../../services/streams/ttl-refresher.ts';
import { actorOf } from './authorization.ts';
import { countAnswer, publicError } from './call-context.ts';
import type { GrpcContext, OpenStream } from './call-context.ts';
import { statusOf } from './grpc-errors.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';
import { updateFields, notFoundStream, startOf } from './stream-messages.ts';

type Call = ServerWritableStream<Buffer, Buffer>;

interface StreamTools {
  readonly streams: StreamService;
  readonly tails: StreamTails;
  readonly uses: TtlRefresher;
}

export function followStream(
  context: GrpcContext,
  { streams, tails, uses }: StreamTools,
): handleServerStreamingCall<Buffer, Buffer> {
  return (call) => {
    const follower = new StreamFollower(call);
    context.openStreams.add(follower);
    const startedMs = context.clock.monotonicMs();
    const run = async (): Promise<void> => {
      const request = decodeMessage(FollowRequestSchema, call.request);
      const from = await findStart(streams, request, context.timeoutMs);
      const followed = await tails.open(request.stream);
      try {
        countAnswer(context, startedMs, undefined);
        await follower.follow(followed, { from, onPage: ({ head }) => uses.note(request.stream, head, actorOf(call)) });
      } finally {
        followed.close();
      }
    };
    run()
      .catch((error: unknown) => {
        const failure = publicError(context, error);
        countAnswer(context, startedMs, failure);
        call.emit('error', statusOf(failure));
      })
      .finally(() => context.openStreams.delete(follower));
  };
}

async function findStart(streams: StreamService, request: FollowRequest, timeoutMs: number): Promise<ReadStart> {
  const head = await streams.head(request.stream, { timeoutMs, consistency: 'linearizable' });
  if (head === undefined) throw notFoundStream();
  return request.onlyNew && request.position === '' ? head.next : startOf(request);
}

class StreamFollower implements OpenStream {
  readonly #call: Call;
  #followed: FollowedStream | undefined;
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
    followed: FollowedStream,
    { from, onPage }: { readonly from: ReadStart; readonly onPage: (page: StreamPage) => void },
  ): Promise<void> {
    this.#followed = followed;
    const isOver = (): boolean => this.#call.cancelled || this.#isDraining;
    let last: StreamUpdate | undefined;
    for await (const news of followUpdates(followed, from, isOver)) {
      if (isOver()) break;
      onPage(news.page);
      // Always send the first response, which gives the client a position.
      if (last === undefined || shouldDeliver(news)) await this.#send(news);
      last = news;
    }
    if (this.#call.cancelled) return;
    if (last === undefined || !isLast(last)) throw new ServiceError('unavailable', 'the node is shutting down');
    this.#call.end();
  }

  async #send(news: StreamUpdate): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    // The write callback never fires for data that is still unsent when the client disconnects.
    this.#call.once('cancelled', resolve);
    this.#call.write(encodeNews(news), () => resolve());
    if (!this.#call.cancelled) await promise;
    this.#call.off('cancelled', resolve);
  }
}

/** Readers at the same position share one encoded response. `own` covers the fields not derived from the page. */
const encodedPages = new WeakMap<StreamPage, { readonly own: string; readonly bytes: Buffer }>();

function encodeNews(news: StreamUpdate): Buffer {
  const own = JSON.stringify([news.position.first, news.gone]);
  const known = encodedPages.get(news.page);
  if (known?.own === own) return known.bytes;
  const response = create(FollowResponseSchema, { ...updateFields(news), isClosed: isLast(news) });
  const bytes = encodeMessage(FollowResponseSchema, response);
  encodedPages.set(news.page, { own, bytes });
  return bytes;
}
