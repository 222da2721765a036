// SPDX-License-Identifier: Apache-2.0
import { healthReasons } from '@shortlink/common/admin/health-states.ts';
import fc from 'fast-check';
import type { LeaseMessage } from '../../../core/lease/lease-message.ts';
import { newMessage } from '../../../core/raft/model/message.ts';
import type { Entry, EntryType, Message, MessageType, Snapshot } from '../../../core/raft/model/types.ts';
import type { ForwardReply, ForwardRequest, GroupMessage, NodeHeartbeat, PeerFrame } from '../../../ports/peers.ts';

export const everyMessageType = [
  'MsgHup',
  'MsgBeat',
  'MsgProp',
  'MsgApp',
  'MsgAppResp',
  'MsgVote',
  'MsgVoteResp',
  'MsgSnap',
  'MsgHeartbeat',
  'MsgHeartbeatResp',
  'MsgUnreachable',
  'MsgSnapStatus',
  'MsgCheckQuorum',
  'MsgTransferLeader',
  'MsgTimeoutNow',
  'MsgReadIndex',
  'MsgReadIndexResp',
  'MsgPreVote',
  'MsgPreVoteResp',
  'MsgStorageAppend',
  'MsgStorageAppendResp',
  'MsgStorageApply',
  'MsgStorageApplyResp',
  'MsgForgetLeader',
] as const satisfies readonly MessageType[];

/** Generates numbers of every varint length, up to the largest value that the project uses. */
const counter = fc.oneof(
  fc.nat({ max: 300 }),
  fc.maxSafeNat(),
  fc.constantFrom(0, 127, 128, 2 ** 31 - 1, 2 ** 31, 2 ** 32, Number.MAX_SAFE_INTEGER),
);
const uint32 = fc.oneof(fc.nat({ max: 300 }), fc.integer({ min: 0, max: 0xffff_ffff }));
const positive32 = fc.integer({ min: 1, max: 0xffff_ffff });
const bytes = fc.uint8Array({ maxLength: 300 });
const entryTypes: readonly EntryType[] = ['normal', 'confChange', 'confChangeV2'];

const entry: fc.Arbitrary<Entry> = fc.record({
  term: counter,
  index: counter,
  type: fc.constantFrom(...entryTypes),
  data: bytes,
});

const ids = fc.array(positive32, { maxLength: 5 });
const snapshot: fc.Arbitrary<Snapshot> = fc.record({
  metadata: fc.record({
    confState: fc.record({
      voters: ids,
      learners: ids,
      votersOutgoing: ids,
      learnersNext: ids,
      autoLeave: fc.boolean(),
    }),
    index: fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
    term: counter,
  }),
  data: bytes,
});

/**
 * Generates any message that a receiver accepts. The entries of a MsgApp start right after the message's `index`, and
 * the type is never MsgSnap.
 */
export const arbitraryMessage: fc.Arbitrary<Message> = fc
  .record({
    type: fc.constantFrom(...everyMessageType.filter((type) => type !== 'MsgSnap')),
    to: positive32,
    from: positive32,
    term: counter,
    logTerm: counter,
    index: counter,
    entries: fc.array(entry, { maxLength: 4 }),
    commit: counter,
    vote: uint32,
    snapshot: fc.option(snapshot, { nil: undefined }),
    reject: fc.boolean(),
    rejectHint: counter,
    context: fc.option(bytes, { nil: undefined }),
    proposed: bytes,
    plain: fc.boolean(),
  })
  .map(({ proposed, plain, ...fields }) => {
    const message = Object.assign(newMessage(fields.type, fields.to), fields);
    if (message.type === 'MsgProp' && message.entries.length === 0) {
      message.entries = [{ term: 0, index: 0, type: 'normal', data: proposed }];
    }
    if (message.type === 'MsgApp') {
      const start = Math.min(message.index, Number.MAX_SAFE_INTEGER - 10);
      message.index = start;
      message.logTerm = Math.min(message.logTerm, message.term);
      message.entries = message.entries.map((e, i) => ({ ...e, index: start + 1 + i, term: message.term }));
    }
    // The heartbeats that the Raft core creates have no extra fields, and use the compact form.
    if (plain && (message.type === 'MsgHeartbeat' || message.type === 'MsgHeartbeatResp')) {
      const { type, to, from, term, commit, context } = message;
      return Object.assign(newMessage(type, to), { from, term, commit, context });
    }
    return message;
  });

const groupMessage: fc.Arbitrary<GroupMessage> = fc.record({ shard: uint32, message: arbitraryMessage });

const request: fc.Arbitrary<ForwardRequest> = fc.record({
  id: counter,
  hops: fc.nat({ max: 10 }),
  shard: uint32,
  kind: fc.constantFrom('write', 'read', 'map', 'control', 'copy', 'search'),
  timeoutMs: fc.nat({ max: 600_000 }),
  payload: bytes,
});

const reply: fc.Arbitrary<ForwardReply> = fc.record({
  id: counter,
  status: fc.constantFrom('ok', 'unavailable', 'overloaded', 'timeout', 'refused'),
  payload: bytes,
  notes: fc.constantFrom(undefined, { ageMs: 0 }, { ageMs: 5 }, { lacksQuorum: true }, { retryAfterMs: 10_000 }),
});

const between = { from: positive32, to: positive32, term: counter };
const toLeader = { ...between, hasGateways: fc.boolean() };
const lease: fc.Arbitrary<LeaseMessage> = fc.oneof(
  fc.record({ kind: fc.constant('ask' as const), ...toLeader, ask: counter, round: counter }),
  fc.record({
    kind: fc.constant('grant' as const),
    ...between,
    ask: counter,
    round: counter,
    durationMs: uint32,
    lastIndex: counter,
    released: counter,
  }),
  fc.record({ kind: fc.constant('released' as const), ...between, released: counter }),
  fc.record({ kind: fc.constant('return' as const), ...toLeader, ask: counter }),
);

const heartbeat: fc.Arbitrary<NodeHeartbeat> = fc.record({
  chunksHeld: uint32,
  chunkBytes: counter,
  diskFreeBytes: fc.option(counter, { nil: undefined }),
  chunkProblem: fc.option(fc.string({ unit: 'binary', minLength: 1, maxLength: 80 }), { nil: undefined }),
  objectStoreProblem: fc.option(fc.string({ unit: 'binary', minLength: 1, maxLength: 80 }), { nil: undefined }),
  supportedLevel: fc.integer({ min: 1, max: 1000 }),
  eventsKeepMs: fc.constantFrom(undefined, 86_400_000, 3650 * 86_400_000),
  shortage: fc.constantFrom(undefined, 'streams', 'rows'),
  problems: fc.option(
    fc.array(
      fc.record({ reason: fc.constantFrom(...healthReasons), message: fc.string({ unit: 'binary', minLength: 1 }) }),
      { maxLength: 3 },
    ),
    { nil: undefined },
  ),
});

export const arbitraryFrame: fc.Arbitrary<PeerFrame> = fc.record({
  raft: fc.array(groupMessage, { maxLength: 12 }),
  requests: fc.array(request, { maxLength: 4 }),
  replies: fc.array(reply, { maxLength: 4 }),
  leases: fc.option(fc.array(fc.record({ shard: uint32, message: lease }), { minLength: 1, maxLength: 4 }), {
    nil: undefined,
  }),
  quietGroups: fc.option(fc.array(uint32, { minLength: 1, maxLength: 4 }), { nil: undefined }),
  packet: fc.option(fc.record({ service: uint32, payload: bytes }), { nil: undefined }),
  heartbeat: fc.option(heartbeat, { nil: undefined }),
  silentNodes: fc.option(fc.array(fc.stringMatching(/^[0-9a-f]{16}$/), { maxLength: 5 }), { nil: undefined }),
  clockMs: counter,
  mapEpoch: counter,
});
