// SPDX-License-Identifier: Apache-2.0
import { fromBinary, toBinary } from '@bufbuild/protobuf';
import type { DescMethodBiDiStreaming, MessageShape } from '@bufbuild/protobuf';
import { lengthPrefixed, MessageReader } from './grpc-framing.ts';
import type { Http2Connection, Http2Stream } from './http2-connection.ts';

export interface StreamEvents<R> {
  readonly onMessage: (message: R) => void;
  readonly onEnd: (reason: Error) => void;
}

/**
 * A bidirectional streaming call. Messages that are written in the same event loop iteration are packed into the same
 * HTTP/2 frames, as gRPC allows.
 */
export class GrpcStream<M extends DescMethodBiDiStreaming> {
  readonly #method: M;
  readonly #stream: Http2Stream;
  readonly #reader = new MessageReader();
  #waiting: Buffer[] = [];

  constructor(connection: Http2Connection, method: M, events: StreamEvents<MessageShape<M['output']>>) {
    this.#method = method;
    this.#stream = connection.startStream(`/${method.parent.typeName}/${method.name}`, {
      onData: (bytes) => {
        for (const message of this.#reader.push(bytes)) events.onMessage(this.#decode(message));
      },
      onEnd: () => events.onEnd(new Error(`${connection.address} closed the stream`)),
      onError: events.onEnd,
    });
  }

  write(message: MessageShape<M['input']>): void {
    if (this.#waiting.length === 0) {
      process.nextTick(() => {
        const messages = this.#waiting;
        this.#waiting = [];
        this.#stream.send(Buffer.concat(messages), false);
      });
    }
    this.#waiting.push(lengthPrefixed(toBinary<M['input']>(this.#method.input, message)));
  }

  #decode(bytes: Buffer): MessageShape<M['output']> {
    return fromBinary<M['output']>(this.#method.output, bytes);
  }
}
