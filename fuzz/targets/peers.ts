// SPDX-License-Identifier: Apache-2.0
// Fuzz targets for peer traffic: frames, requests and responses, snapshots, and cluster formation requests.
import { utf8 } from '@shortlink/common/bytes.ts';
import { decodeFrame, FrameEncoder } from '../../node/src/adapters/peers/frame-codec.ts';
import { decodeHello, encodeHello } from '../../node/src/adapters/peers/hello.ts';
import { arbitraryFrame } from '../../node/src/adapters/peers/testing/arbitrary-frames.ts';
import { decodeMap, encodeJson } from '../../node/src/core/cluster/map-codec.ts';
import { formed, mapOf, nodeInfo } from '../../node/src/core/cluster/testing/maps.ts';
import type { GatewayRequest, GatewayResponse } from '../../node/src/core/lease/gateway-message.ts';
import { newMessage } from '../../node/src/core/raft/model/message.ts';
import { decodeCommand, encodeCommand } from '../../node/src/core/statemachine/command-codec.ts';
import {
  decodeReadOp,
  decodeReadResult,
  encodeReadOp,
  encodeReadResult,
} from '../../node/src/core/statemachine/reads/read-codec.ts';
import { decodeResult, encodeResult } from '../../node/src/core/statemachine/results/result-codec.ts';
import * as arbitraries from '../../node/src/core/statemachine/testing/arbitraries.ts';
import { lifecycleCommand } from '../../node/src/core/statemachine/testing/lifecycle-arbitraries.ts';
import { decodePacket, encodePacket } from '../../node/src/engine/channel/packet.ts';
import type { Packet } from '../../node/src/engine/channel/packet.ts';
import { readRequest } from '../../node/src/engine/cluster/formation-messages.ts';
import {
  decodePart,
  decodeSnapshotHeader,
  encodeEndPart,
  encodeRowsPart,
} from '../../node/src/engine/snapshots/snapshot-codec.ts';
import { decodeChunkCopyRange, encodeChunkCopyRange } from '../../node/src/engine/wire/chunk-copy-range-codec.ts';
import {
  decodeGatewayRequest,
  decodeGatewayResponse,
  encodeGatewayRequest,
  encodeGatewayResponse,
} from '../../node/src/engine/wire/gateway-lease-codec.ts';
import { decodeList, encodeList } from '../../node/src/engine/wire/shard-payload.ts';
import type { PeerFrame } from '../../node/src/ports/peers.ts';
import { decodeHubMessage, encodeHubMessage } from '../../node/src/services/data/rooms/room-codec.ts';
import type { HubMessage } from '../../node/src/services/data/rooms/room-codec.ts';
import { withCrc32c } from '../base/seals.ts';
import { codecTarget, sampled } from '../base/target.ts';
import type { Target } from '../base/target.ts';

const frameMaxBytes = 8 * 1024 * 1024;
const self = { nodeId: 'n1', clusterId: () => 'c', level: () => 1 };
const founders = [nodeInfo('n0'), nodeInfo('n1')];
const record = { clusterId: 'c', founders, initialShards: 4, policy: { shardReplicas: 3, reuseDeadCodes: false } };
const confState = { voters: [1, 2], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
const row = { key: new Uint8Array(14).fill(1), value: utf8('value') };

/**
 * The samples include short frames, because a random mutation of a long frame rarely changes just one specific field.
 */
const shortFrames = (['MsgApp', 'MsgAppResp', 'MsgHeartbeat', 'MsgVote', 'MsgVoteResp', 'MsgReadIndex'] as const).map(
  (type): PeerFrame => ({
    clockMs: 1,
    mapEpoch: 1,
    raft: [{ shard: 1, message: { ...newMessage(type, 2), from: 1 } }],
    requests: [],
    replies: [],
  }),
);

/** If the decoder accepts the frame, re-encodes it and checks that another node could decode the result. */
function parseFrame(bytes: Uint8Array): void {
  const frame = decodeFrame(bytes);
  if ('fault' in frame) return;
  for (const part of new FrameEncoder(frameMaxBytes).encode(frame).parts) {
    const again = decodeFrame(part);
    if ('fault' in again) throw new Error(`the input was accepted, but rejected after re-encoding: ${again.fault}`);
  }
}

export const targets: readonly Target[] = [
  {
    name: 'peer-frame',
    samples: [...sampled(arbitraryFrame), ...shortFrames].flatMap(
      (frame) => new FrameEncoder(frameMaxBytes).encode(frame).parts,
    ),
    parse: parseFrame,
    errors: [],
  },
  { name: 'peer-hello', samples: [encodeHello('c', self, 'n2')], parse: decodeHello, errors: [] },
  codecTarget<Packet>('channel-packet', {
    values: [
      { from: 7, to: 0, offset: 0, received: 0, wantsAck: false, items: [] },
      {
        from: 7,
        to: 9,
        offset: 70,
        received: 64,
        wantsAck: true,
        items: [{ kind: 'request', id: 1, payload: row.value }],
      },
    ],
    encode: encodePacket,
    decode: decodePacket,
  }),
  codecTarget<HubMessage>('room-message', {
    values: [
      { type: 'message', room: 'chat', data: row.value },
      { type: 'joined', room: 'chat', member: 'ann' },
      { type: 'interest', version: 3, entries: [{ isPattern: true, name: 'chat.*', count: 2 }] },
      { type: 'confirm', version: 3 },
      { type: 'lost', rooms: ['a', 'b'] },
      { type: 'listMembers', room: 'chat' },
      { type: 'members', members: ['ann', 'bob'] },
    ],
    encode: encodeHubMessage,
    decode: decodeHubMessage,
  }),
  codecTarget('command', {
    values: [...sampled(arbitraries.command), ...sampled(lifecycleCommand)],
    encode: encodeCommand,
    decode: decodeCommand,
  }),
  codecTarget('command-list', {
    values: [sampled(arbitraries.command), []],
    encode: (commands) => encodeList(commands, encodeCommand),
    decode: (bytes) => decodeList(bytes, decodeCommand),
  }),
  codecTarget('command-result', {
    values: sampled(arbitraries.commandResult),
    encode: encodeResult,
    decode: decodeResult,
  }),
  codecTarget('read', { values: sampled(arbitraries.readOp), encode: encodeReadOp, decode: decodeReadOp }),
  codecTarget('read-result', {
    values: sampled(arbitraries.readResult),
    encode: encodeReadResult,
    decode: decodeReadResult,
  }),
  codecTarget('chunk-copy-range', {
    values: [{ name: 'c/chunks/1', offset: 7, length: 4096 }],
    encode: encodeChunkCopyRange,
    decode: decodeChunkCopyRange,
  }),
  codecTarget<GatewayRequest>('gateway-request', {
    values: [
      { kind: 'poll', id: 2 ** 50, term: 3, acked: 9, settled: 7 },
      { kind: 'return', id: 1 },
    ],
    encode: encodeGatewayRequest,
    decode: decodeGatewayRequest,
  }),
  codecTarget<GatewayResponse>('gateway-response', {
    values: [
      { kind: 'grant', term: 3, durationMs: 900, timeMs: 5, settled: 7, changed: [1, 300], through: 9, changing: [4] },
      { kind: 'denial', lead: 2 },
    ],
    encode: encodeGatewayResponse,
    decode: decodeGatewayResponse,
  }),
  codecTarget('cluster-map', {
    values: [mapOf(formed({ nodes: 3, shards: 4 })), undefined],
    encode: (map) => encodeJson(map ?? null),
    decode: decodeMap,
  }),
  {
    name: 'formation-question',
    samples: [
      { kind: 'hello', name: 'n1', member: { clusterId: 'c', nodeId: 'n1', address: 'n1:1' } },
      { kind: 'promise', record },
      { kind: 'start', clusterId: 'c' },
      { kind: 'join', node: founders[0], supportedLevel: 2 },
    ].map(encodeJson),
    parse: readRequest,
    errors: [],
  },
  codecTarget('snapshot-header', {
    values: [{ clusterId: 'c', shard: 1, from: 1, to: 2, term: 3, metadata: { confState, index: 9, term: 2 } }],
    encode: encodeJson,
    decode: decodeSnapshotHeader,
  }),
  {
    name: 'snapshot-part',
    samples: [encodeRowsPart([row, row, row]), encodeRowsPart([]), encodeEndPart(3)],
    parse: decodePart,
    errors: ['DecodeError'],
    seal: withCrc32c,
  },
];
