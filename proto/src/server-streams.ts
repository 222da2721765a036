// SPDX-License-Identifier: Apache-2.0
// grpc-js does not expose the HTTP/2 streams of a server, so they are intercepted through a diagnostics channel.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';

const channelName = 'http2.server.stream.start';

export interface StartedStream {
  readonly stream: ServerHttp2Stream;
  readonly headers: IncomingHttpHeaders;
}

/** Reports each new stream of the calling thread's HTTP/2 servers. Returns a function that unsubscribes. */
export function onServerStream(listener: (started: StartedStream) => void): () => void {
  const onMessage = (message: unknown): void => listener(message as StartedStream);
  subscribe(channelName, onMessage);
  return () => unsubscribe(channelName, onMessage);
}
