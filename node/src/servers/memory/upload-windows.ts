// SPDX-License-Identifier: Apache-2.0
// Gives uploads a large HTTP/2 flow control window within a memory budget. A call that is not being read still receives
// its whole window, which no reservation covers, and the setting applies to every call on the connection.
import type { Http2Session, ServerHttp2Stream } from 'node:http2';
import { onServerStream } from '@shortlink/proto/server-streams.ts';

const uploadPath = '/shortlink.streams.v1.StreamService/AppendLarge';
const defaultWindowBytes = 65_535;

interface Connection {
  readonly session: Http2Session;
  /** The calls whose request has not been read completely. */
  readonly calls: Set<ServerHttp2Stream>;
  uploads: number;
  isWide: boolean;
  /** True until the client acknowledges the last change. */
  isChanging: boolean;
}

/** Applies to all HTTP/2 servers of the calling thread. Returns a function that unsubscribes. */
export function widenUploadWindows(windowBytes: number, budgetBytes: number): () => void {
  const connections = new WeakMap<Http2Session, Connection>();
  const uploading = new Set<Connection>();
  /** The calls that have had the large window. Shrinking it does not free what they have received. */
  const charged = new Set<ServerHttp2Stream>();
  const maxCalls = budgetBytes / windowBytes;

  const fits = ({ calls }: Connection): boolean =>
    Math.max(calls.size, charged.size) <= maxCalls && new Set([...charged, ...calls]).size <= maxCalls;
  const update = (connection: Connection): void => {
    const { session, calls, uploads } = connection;
    if (uploads > 0) uploading.add(connection);
    else uploading.delete(connection);
    const isWide = uploads > 0 && fits(connection);
    if (session.destroyed || connection.isChanging || isWide === connection.isWide) return;
    if (isWide) {
      for (const call of calls) charged.add(call);
      session.setLocalWindowSize(windowBytes);
    }
    connection.isWide = isWide;
    connection.isChanging = true;
    session.settings({ initialWindowSize: isWide ? windowBytes : defaultWindowBytes }, () => {
      connection.isChanging = false;
      update(connection);
    });
  };
  const open = (session: Http2Session): Connection => {
    const connection: Connection = { session, calls: new Set(), uploads: 0, isWide: false, isChanging: false };
    connections.set(session, connection);
    return connection;
  };
  return onServerStream(({ stream, headers }) => {
    if (stream.session === undefined) return;
    const connection = connections.get(stream.session) ?? open(stream.session);
    const isUpload = headers[':path'] === uploadPath;
    const release = (): void => {
      if (!connection.calls.delete(stream)) return;
      if (isUpload) connection.uploads--;
      if (charged.delete(stream)) for (const other of uploading) update(other);
      update(connection);
    };
    stream.on('end', release).on('close', release);
    connection.calls.add(stream);
    if (isUpload) connection.uploads++;
    if (connection.isWide || connection.isChanging) charged.add(stream);
    update(connection);
  });
}
