// SPDX-License-Identifier: Apache-2.0
// The commands that transfer ownership from the source shards to the target shards of a split or merge. All of them
// tolerate delay and duplication.
import type { ShardId } from '@shortlink/common/ids.ts';
import type { CommandSpec } from '../base/command-spec.ts';

/** Stops a source shard from serving, so that its last changes can be copied. */
export interface Close {
  readonly type: 'close';
  readonly resharding: ShardId;
}

/** Undoes `close` and `pin`. Proposed only after the meta group has committed the abandonment of the resharding. */
export interface Reopen {
  readonly type: 'reopen';
  readonly resharding: ShardId;
}

/**
 * Lets a target shard start serving. Proposed only after the meta group has committed the completion of the resharding.
 */
export interface Open {
  readonly type: 'open';
  /** The proposer's clock; 0 if it is not trusted. */
  readonly nowMs: number;
}

const withoutRows = {
  problem: () => undefined,
  rows: () => [],
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
};

export const close: CommandSpec<Close> = {
  ...withoutRows,
  number: 51,
  write: (writer, { resharding }) => void writer.varint(resharding),
  read: (reader) => ({ type: 'close', resharding: reader.varint() }),
  apply({ state }, { resharding: id }) {
    if (state.fill === undefined && id > (state.closure?.id ?? 0)) state.closure = { id, isClosed: true };
    return { kind: 'nothing' };
  },
};

export const reopen: CommandSpec<Reopen> = {
  ...withoutRows,
  number: 52,
  write: (writer, { resharding }) => void writer.varint(resharding),
  read: (reader) => ({ type: 'reopen', resharding: reader.varint() }),
  apply({ state }, { resharding: id }) {
    if (state.closure?.id === id) state.closure = { id, isClosed: false };
    if (state.pin?.resharding === id) state.pin = undefined;
    return { kind: 'nothing' };
  },
};

export const open: CommandSpec<Open> = {
  ...withoutRows,
  number: 53,
  write: (writer, { nowMs }) => void writer.varint(nowMs),
  read: (reader) => ({ type: 'open', nowMs: reader.varint() }),
  apply({ state }, { nowMs }) {
    if (state.fill === undefined) return { kind: 'nothing' };
    // Advance shard time past the creation time of every inherited link, so that new links sort after the inherited
    // links.
    state.timeMs = Math.max(nowMs, ...state.fill.map(({ timeMs }) => timeMs + 1));
    // Start a new idempotency epoch, so that the inherited idempotency rows are kept for a full idempotency window.
    state.idempotencyEpochs = [state.timeMs, ...state.idempotencyEpochs];
    state.fill = undefined;
    state.division = undefined;
    return { kind: 'nothing' };
  },
};
