// SPDX-License-Identifier: Apache-2.0
// Encodes and decodes peer frames, which carry all traffic on the stream between two nodes. Snapshots use a separate
// call. A large frame is split into gRPC messages of limited size.
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type {
  ChannelPacket,
  ForwardReply,
  ForwardRequest,
  GroupLease,
  GroupMessage,
  NodeHeartbeat,
  PeerFrame,
} from '../../ports/peers.ts';
import { readReply, readRequest, writeReply, writeRequest } from './forward-codec.ts';
import { readNodeHeartbeat, readSilentNodes, writeNodeHeartbeat, writeSilentNodes } from './heartbeat-codec.ts';
import { readLease, writeLease } from './lease-codec.ts';
import { faultOf } from './message-check.ts';
import {
  isCompactHeartbeat,
  readHeartbeat,
  readRaftMessage,
  writeHeartbeat,
  writeRaftMessage,
} from './raft-message-codec.ts';
import { WireError, WireReader } from './wire-reader.ts';
import { WireWriter } from './wire-writer.ts';

/** Fields of shortlink.peer.v1.PeerFrame. */
const fields = {
  messages: 2,
  requests: 3,
  replies: 4,
  heartbeats: 5,
  heartbeatResponses: 6,
  clockMs: 7,
  mapEpoch: 8,
  heartbeat: 9,
  silence: 10,
  isSalvaged: 35,
  leases: 11,
  quietGroups: 12,
  packet: 65,
} as const;

/**
 * The maximum number of Raft messages, requests and replies in one gRPC message. It keeps a receiver from allocating
 * millions of objects at once.
 */
export const partMaxItems = 16_384;

export interface EncodedFrame {
  /** The gRPC messages, in the order in which they must be sent. */
  readonly parts: readonly Buffer[];
  readonly bytes: number;
  /** The number of items that were dropped because they exceed the gRPC message size limit. */
  readonly tooLarge: number;
}

/**
 * Encodes frames into gRPC messages of at most `maxBytes`. Reuse one encoder for all frames, because it keeps its
 * buffer.
 */
export class FrameEncoder {
  readonly #writer = new WireWriter();
  readonly #maxBytes: number;
  #parts: Buffer[] = [];
  #bytes = 0;
  #items = 0;
  #tooLarge = 0;
  #stampBytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  encode(frame: PeerFrame): EncodedFrame {
    this.#parts = [];
    this.#bytes = 0;
    this.#tooLarge = 0;
    this.#begin(frame);
    if (frame.heartbeat !== undefined) this.#add(frame, frame.heartbeat, writeHeartbeatField);
    if (frame.silentNodes !== undefined) this.#add(frame, frame.silentNodes, writeSilenceField);
    if (frame.isSalvaged === true) this.#add(frame, 1, (writer, flag) => writer.uint(fields.isSalvaged, flag));
    for (const message of frame.raft) this.#add(frame, message, writeGroupMessage);
    for (const lease of frame.leases ?? []) this.#add(frame, lease, writeLeaseField);
    for (const shard of frame.quietGroups ?? []) this.#add(frame, shard, writeQuietGroupField);
    for (const request of frame.requests) this.#add(frame, request, writeRequestField);
    for (const reply of frame.replies) this.#add(frame, reply, writeReplyField);
    if (frame.packet !== undefined) this.#add(frame, frame.packet, writePacketField);
    // A gRPC message without items is sent only if the frame itself was empty, not if all its items were dropped. Such
    // a message still delivers the sender's clock and map epoch.
    if (this.#items > 0 || (this.#parts.length === 0 && this.#tooLarge === 0)) this.#cut(this.#writer.length);
    this.#writer.reset();
    return { parts: this.#parts, bytes: this.#bytes, tooLarge: this.#tooLarge };
  }

  #begin(frame: PeerFrame): void {
    this.#writer.reset();
    this.#writer.uint(fields.clockMs, frame.clockMs);
    this.#writer.uint(fields.mapEpoch, frame.mapEpoch);
    this.#stampBytes = this.#writer.length;
    this.#items = 0;
  }

  #add<T>(frame: PeerFrame, item: T, write: (writer: WireWriter, item: T) => void): void {
    const writer = this.#writer;
    if (this.#items === partMaxItems) {
      this.#cut(writer.length);
      this.#begin(frame);
    }
    const start = writer.length;
    write(writer, item);
    this.#items++;
    if (writer.length <= this.#maxBytes) return;
    const itemBytes = writer.length - start;
    if (this.#stampBytes + itemBytes > this.#maxBytes) {
      this.#tooLarge++;
      this.#items--;
      writer.truncate(start);
      return;
    }
    const overhang = writer.copy(start, writer.length);
    this.#cut(start);
    this.#begin(frame);
    writer.append(overhang);
    this.#items = 1;
  }

  #cut(end: number): void {
    this.#parts.push(this.#writer.copy(0, end));
    this.#bytes += end;
  }
}

function writeGroupMessage(writer: WireWriter, group: GroupMessage): void {
  if (!isCompactHeartbeat(group.message)) writeRaftMessage(writer, fields.messages, group);
  else if (group.message.type === 'MsgHeartbeat') writeHeartbeat(writer, fields.heartbeats, group);
  else writeHeartbeat(writer, fields.heartbeatResponses, group);
}

function writeRequestField(writer: WireWriter, request: ForwardRequest): void {
  writeRequest(writer, fields.requests, request);
}

function writeReplyField(writer: WireWriter, reply: ForwardReply): void {
  writeReply(writer, fields.replies, reply);
}

function writeLeaseField(writer: WireWriter, lease: GroupLease): void {
  writeLease(writer, fields.leases, lease);
}

function writeQuietGroupField(writer: WireWriter, shard: ShardId): void {
  writer.presentUint(fields.quietGroups, shard);
}

function writeHeartbeatField(writer: WireWriter, heartbeat: NodeHeartbeat): void {
  writeNodeHeartbeat(writer, fields.heartbeat, heartbeat);
}

function writeSilenceField(writer: WireWriter, nodes: readonly NodeId[]): void {
  writeSilentNodes(writer, fields.silence, nodes);
}

function writePacketField(writer: WireWriter, { service, payload }: ChannelPacket): void {
  const start = writer.begin(fields.packet, payload.length + 8);
  writer.uint(1, service);
  writer.bytes(2, payload);
  writer.end(start);
}

function readPacket(reader: WireReader): ChannelPacket {
  let service = 0;
  let payload: Uint8Array = new Uint8Array(0);
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) service = reader.uint32();
    else if (field === 2) payload = reader.bytes();
    else reader.skip();
  }
  return { service, payload };
}

export interface FaultyFrame {
  /** Describes the fault, for the log. */
  readonly fault: string;
}

/** Decodes one gRPC message. The returned payloads are views of `bytes`, which must not be modified afterwards. */
export function decodeFrame(bytes: Uint8Array): PeerFrame | FaultyFrame {
  try {
    return readFrame(new WireReader(bytes));
  } catch (error) {
    if (error instanceof WireError) return { fault: error.message };
    throw error;
  }
}

function readFrame(reader: WireReader): PeerFrame {
  const raft: GroupMessage[] = [];
  const requests: ForwardRequest[] = [];
  const replies: ForwardReply[] = [];
  let leases: GroupLease[] | undefined;
  let quietGroups: ShardId[] | undefined;
  let packet: ChannelPacket | undefined;
  let clockMs = 0;
  let mapEpoch = 0;
  let heartbeat: NodeHeartbeat | undefined;
  let isSalvaged: true | undefined;
  let silentNodes: readonly NodeId[] | undefined;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === fields.messages) raft.push(reader.nested(readRaftMessage));
    else if (field === fields.requests) requests.push(reader.nested(readRequest));
    else if (field === fields.replies) replies.push(reader.nested(readReply));
    else if (field === fields.heartbeats) raft.push(reader.nested((r) => readHeartbeat(r, 'MsgHeartbeat')));
    else if (field === fields.heartbeatResponses) raft.push(reader.nested((r) => readHeartbeat(r, 'MsgHeartbeatResp')));
    else if (field === fields.leases) (leases ??= []).push(reader.nested(readLease));
    else if (field === fields.quietGroups) (quietGroups ??= []).push(reader.uint32());
    else if (field === fields.clockMs) clockMs = reader.uint();
    else if (field === fields.mapEpoch) mapEpoch = reader.uint();
    else if (field === fields.heartbeat) heartbeat = reader.nested(readNodeHeartbeat);
    else if (field === fields.isSalvaged) isSalvaged = reader.uint() === 0 ? undefined : true;
    else if (field === fields.silence) silentNodes = reader.nested(readSilentNodes);
    else if (field === fields.packet) packet = reader.nested(readPacket);
    else reader.skip();
    if (
      raft.length + requests.length + replies.length + (leases?.length ?? 0) + (quietGroups?.length ?? 0) >
      partMaxItems
    )
      throw new WireError(`the batch has more than ${partMaxItems} messages`);
  }
  for (const { message } of raft) {
    const fault = faultOf(message);
    if (fault !== undefined) throw new WireError(fault);
  }
  return {
    raft,
    requests,
    replies,
    leases,
    quietGroups,
    packet,
    heartbeat,
    silentNodes,
    isSalvaged,
    clockMs,
    mapEpoch,
  };
}
