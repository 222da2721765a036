// SPDX-License-Identifier: Apache-2.0
// Lets nodes send each other large messages without waiting for round trips (HTTP/2 flow control).
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Http2Session, IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { Peer } from '@shortlink/proto/peer.ts';

/**
 * Size of HTTP/2's flow control window. With the default of 64 KiB, a frame of a megabyte takes sixteen round trips, and each
 * waits until neither event loop is blocked by an fsync.
 */
export const flowControlWindowBytes = 4 * 1024 * 1024;

const streamStarted = 'http2.server.stream.start';
const widened = new WeakSet<Http2Session>();

interface StreamStarted {
  readonly stream: ServerHttp2Stream;
  readonly headers: IncomingHttpHeaders;
}

/**
 * Widens the window of each incoming connection that calls a method under `pathPrefix`. grpc-js has this option only
 * for clients, so the connections are found through a diagnostics channel. Returns a function that stops it.
 */
export function widenServerWindows(pathPrefix: string = `/${Peer.typeName}/`): () => void {
  const onStream = (message: unknown): void => {
    const { stream, headers } = message as StreamStarted;
    const session = stream.session;
    if (session === undefined || widened.has(session) || headers[':path']?.startsWith(pathPrefix) !== true) return;
    widened.add(session);
    session.setLocalWindowSize(flowControlWindowBytes);
    session.settings({ initialWindowSize: flowControlWindowBytes });
  };
  subscribe(streamStarted, onStream);
  return () => unsubscribe(streamStarted, onStream);
}
