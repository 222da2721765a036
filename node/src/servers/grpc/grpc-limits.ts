// SPDX-License-Identifier: Apache-2.0
// Limits the message size, the connections, the calls and the streams of the gRPC API.
import { limits } from '@shortlink/common/limits.ts';

/** Limits of the gRPC listener. */
export interface GrpcLimits {
  /** Size of one message from a client. */
  readonly messageMaxBytes: number;
  readonly maxConnections: number;
  /** Calls of one connection at the same time, streams included. */
  readonly callsPerConnectionMax: number;
  /** Messages of one stream that wait for answers; further ones are not read yet. */
  readonly streamMaxMessages: number;
  /** Memory for one stream: its requests, and answers that the client has not received yet. */
  readonly streamMaxBytes: number;
  /** Calls of the health service's Watch at the same time. */
  readonly maxWatchers: number;
  /** Watches of links and keys on one stream. */
  readonly watchesPerStreamMax: number;
  /** Bytes that name what one stream watches. */
  readonly watchedMaxBytes: number;
  /** Events that watches of one stream may hold until the client takes them; meanwhile no watch makes further ones. */
  readonly watchEventsMaxBytes: number;
  /** Watches of links and keys on all streams. */
  readonly maxWatches: number;
}

/** Space for the fields around the largest payload. */
const envelopeMaxBytes = 64 * 1024;

export const defaultGrpcLimits: GrpcLimits = {
  messageMaxBytes: limits.httpBodyMaxBytes + envelopeMaxBytes,
  maxConnections: 10_000,
  callsPerConnectionMax: 1000,
  streamMaxMessages: 1024,
  streamMaxBytes: 16 * 1024 * 1024,
  maxWatchers: 1000,
  watchesPerStreamMax: 1000,
  watchedMaxBytes: limits.httpBodyMaxBytes + envelopeMaxBytes,
  watchEventsMaxBytes: 256 * 1024,
  maxWatches: 50_000,
};
