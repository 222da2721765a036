// SPDX-License-Identifier: Apache-2.0
// Reads the acknowledgement level from the metadata of a gRPC call.
import { Metadata } from '@grpc/grpc-js';
import { ackHeader, ackLevelOf, invalidAck } from '@shortlink/common/data/ack-level.ts';
import type { AckLevel } from '@shortlink/common/data/ack-level.ts';

interface Call {
  readonly metadata: Metadata;
  getPath(): string;
  sendMetadata(metadata: Metadata): void;
}

const servicesWithAck = /^\/shortlink\.(?:links|kv|changes|streams|topics)\./;
const appendPath = '/shortlink.streams.v1.StreamService/Append';

/** Returns the requested level, and confirms it in the response headers. @throws ServiceError invalid */
export function acceptAck(call: Call): AckLevel | undefined {
  const [text] = call.metadata.get(ackHeader);
  if (text === undefined) return undefined;
  if (!servicesWithAck.test(call.getPath())) throw invalidAck('is not supported by this method');
  const level = ackLevelOf(text.toString(), call.getPath() === appendPath);
  const confirmation = new Metadata();
  confirmation.set(ackHeader, String(level));
  call.sendMetadata(confirmation);
  return level;
}
