// SPDX-License-Identifier: Apache-2.0
// Gives uploads a large HTTP/2 flow control window within a memory budget. A call that is not being read still receives
// its whole window, which no reservation covers, and the setting applies to every call on the connection.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Http2Session, IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';

const streamStarted = 'http2.server.stream.start';
const uploadPath = '/shortlink.streams.v1.StreamService/AppendLarge';
const defaultWindowBytes = 65_535;

interface Connection {
  readonly session: Http2Session;
  calls: number;
  uploads: number;
  /** True until the client acknowledges the last change. */
  isChanging: boolean;
}

/** Applies to all HTTP/2 servers of the calling thread. Returns a function that unsubscribes. */
export function widenUploadWindows(windowBytes: number, budgetBytes: number): () => void {
  const connections = new WeakMap<Http2Session, Connection>();
  const widened = new Set<Connection>();

  const fits = (connection: Connection): boolean => {
    let { calls } = connection;
    for (const other of widened) if (other !== connection) calls += other.calls;
    return calls * windowBytes <= budgetBytes;
  };
  const update = (connection: Connection): void => {
    const { session } = connection;
    if (session.destroyed) return;
    const isWide = connection.uploads > 0 && fits(connection);
    if (connection.isChanging || isWide === widened.has(connection)) return;
    if (isWide) {
      widened.add(connection);
      session.setLocalWindowSize(windowBytes);
    } else {
      widened.delete(connection);
    }
    connection.isChanging = true;
    session.settings({ initialWindowSize: isWide ? windowBytes : defaultWindowBytes }, () => {
      connection.isChanging = false;
      update(connection);
    });
  };
  const open = (session: Http2Session): Connection => {
    const connection = { session, calls: 0, uploads: 0, isChanging: false };
    connections.set(session, connection);
    session.once('close', () => widened.delete(connection));
    return connection;
  };
  const onStream = (message: unknown): void => {
    const { stream, headers } = message as { stream: ServerHttp2Stream; headers: IncomingHttpHeaders };
    if (stream.session === undefined) return;
    const connection = connections.get(stream.session) ?? open(stream.session);
    const count = (change: number): void => {
      connection.calls += change;
      if (headers[':path'] === uploadPath) connection.uploads += change;
      update(connection);
    };
    count(1);
    stream.on('close', () => count(-1));
  };
  subscribe(streamStarted, onStream);
  return () => unsubscribe(streamStarted, onStream);
}
