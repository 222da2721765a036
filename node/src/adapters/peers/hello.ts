// SPDX-License-Identifier: Apache-2.0
// The handshake between two nodes. Each checks the other's cluster ID, node IDs, protocol version and feature levels.
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import type { ClusterId, NodeId } from '@shortlink/common/ids.ts';
import { firstLevel, levelRejection, newestLevel } from '@shortlink/common/levels.ts';
import { PeerFrameSchema } from '@shortlink/proto/peer.ts';
import type { Hello } from '@shortlink/proto/peer.ts';

/**
 * The version of the peer protocol. Increase it for a change that an older node would misinterpret. A new field that
 * older nodes can skip needs no new version. Two nodes use the lower of their versions, so a node rejects only peers
 * that are too old.
 */
export const protocolVersion = 2;
const oldestProtocolVersion = 2;

export interface Self {
  readonly nodeId: NodeId;
  /** Undefined until the node belongs to a cluster. Until then, it exchanges only formation requests. */
  readonly clusterId: () => ClusterId | undefined;
  /** The feature level of the cluster. */
  readonly level: () => number;
}

export function encodeHello(clusterId: ClusterId, { nodeId, level }: Self, to: NodeId): Buffer {
  const levels = { supportedLevel: newestLevel, clusterLevel: level() };
  const hello = { clusterId, fromNodeId: nodeId, toNodeId: to, protocolVersion, ...levels };
  return Buffer.from(toBinary(PeerFrameSchema, create(PeerFrameSchema, { hello })));
}

/** Decodes the first message of a stream. Returns undefined if it is not a hello. */
export function decodeHello(bytes: Uint8Array): Hello | undefined {
  try {
    return fromBinary(PeerFrameSchema, bytes, { readUnknownFields: false }).hello;
  } catch {
    return undefined;
  }
}

/**
 * Returns the reason for rejecting the sender of a hello, or undefined to accept the sender. Both nodes log the reason.
 */
export function rejectionOf(hello: Hello | undefined, self: Self): string | undefined {
  const clusterId = self.clusterId();
  const { nodeId } = self;
  if (hello === undefined) return 'the stream did not begin with a hello';
  if (clusterId === undefined) return `node ${nodeId} is not part of a cluster yet`;
  if (hello.clusterId !== clusterId)
    return `node ${nodeId} belongs to cluster ${clusterId}, node ${hello.fromNodeId} to cluster ${hello.clusterId}`;
  if (hello.protocolVersion < oldestProtocolVersion)
    return (
      `node ${nodeId} supports protocol versions ${oldestProtocolVersion} to ${protocolVersion}, but node ` +
      `${hello.fromNodeId} uses version ${hello.protocolVersion}`
    );
  const tooOld = levelRejection(self.level(), Math.max(firstLevel, hello.supportedLevel));
  if (tooOld !== undefined) return `rejected node ${hello.fromNodeId}: ${tooOld}`;
  const selfTooOld = levelRejection(hello.clusterLevel, newestLevel);
  if (selfTooOld !== undefined) return selfTooOld;
  if (hello.toNodeId !== nodeId) return `expected node ${hello.toNodeId} at this address, but reached node ${nodeId}`;
  if (hello.fromNodeId === '' || hello.fromNodeId === nodeId) return `node ${nodeId} cannot connect to itself`;
  return undefined;
}
