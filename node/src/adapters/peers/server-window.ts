// SPDX-License-Identifier: Apache-2.0
// Enlarges the HTTP/2 flow control window, so that nodes can send large messages without waiting for round trips.
import type { Http2Session } from 'node:http2';
import { Peer } from '@shortlink/proto/peer.ts';
import { onServerStream } from '@shortlink/proto/server-streams.ts';

/**
 * The size of the HTTP/2 flow control window. With the default of 64 KiB, a 1 MiB frame would take sixteen round trips.
 * Each round trip can be delayed by an fsync that blocks either node's event loop.
 */
export const flowControlWindowBytes = 4 * 1024 * 1024;

const widened = new WeakSet<Http2Session>();

/**
 * Enlarges the window of each incoming connection that calls a method under `pathPrefix`. grpc-js offers this option
 * only for clients. Returns a function that unsubscribes.
 */
export function widenServerWindows(pathPrefix: string = `/${Peer.typeName}/`): () => void {
  return onServerStream(({ stream, headers }) => {
    const session = stream.session;
    if (session === undefined || widened.has(session) || headers[':path']?.startsWith(pathPrefix) !== true) return;
    widened.add(session);
    session.setLocalWindowSize(flowControlWindowBytes);
    session.settings({ initialWindowSize: flowControlWindowBytes });
  });
}
