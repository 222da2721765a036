// SPDX-License-Identifier: Apache-2.0
// Limits on the message size, connections, calls and streams of the gRPC API.
import { limits } from '@shortlink/common/limits.ts';

export interface GrpcLimits {
  /** The maximum size of a message from a client. */
  readonly messageMaxBytes: number;
  readonly maxConnections: number;
  /** Concurrent calls per connection, including streams. */
  readonly callsPerConnectionMax: number;
  /** Pending requests per stream. At this limit, the server stops reading from the stream. */
  readonly streamMaxMessages: number;
  /** Memory per stream, for its pending requests and the responses that the client has not received yet. */
  readonly streamMaxBytes: number;
  /** The memory that all pipelined streams share. */
  readonly pipelinesMaxBytes: number;
  /** The total size of the events that wait for slow room subscribers. */
  readonly outputMaxBytes?: number;
  /** Concurrent `Watch` calls to the health service. */
  readonly maxWatchers: number;
  /** Link and key watches per stream. */
  readonly watchesPerStreamMax: number;
  /** The total size of the watch requests on one stream. */
  readonly watchedMaxBytes: number;
  /**
   * The maximum size of undelivered watch events per stream. At this limit, the stream's watches pause until the client
   * reads.
   */
  readonly watchEventsMaxBytes: number;
  /** Link and key watches across all streams. */
  readonly maxWatches: number;
}

/** An allowance for the fields around the largest payload. */
const envelopeMaxBytes = 64 * 1024;

export const defaultGrpcLimits: GrpcLimits = {
  messageMaxBytes: limits.httpBodyMaxBytes + envelopeMaxBytes,
  maxConnections: 10_000,
  callsPerConnectionMax: 1000,
  streamMaxMessages: 1024,
  streamMaxBytes: 16 * 1024 * 1024,
  pipelinesMaxBytes: Number.POSITIVE_INFINITY,
  maxWatchers: 1000,
  watchesPerStreamMax: 1000,
  watchedMaxBytes: limits.httpBodyMaxBytes + envelopeMaxBytes,
  watchEventsMaxBytes: 256 * 1024,
  maxWatches: 50_000,
};
