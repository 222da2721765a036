// SPDX-License-Identifier: Apache-2.0
// The commands that transfer ownership from the source shards to the target shards of a split or merge. All of them
// tolerate delay and duplication.
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import type { CommandSpec } from '../base/command-spec.ts';

/** Stops a source shard from serving, so that its last changes can be copied. */
export interface Close extends ValueOf<typeof closeCodec> {}
const closeCodec = commandCodec('close', { resharding: field.varint });

/** Undoes `close` and `pin`. Proposed only after the meta group has committed the abandonment of the resharding. */
export interface Reopen extends ValueOf<typeof reopenCodec> {}
const reopenCodec = commandCodec('reopen', { resharding: field.varint });

/**
 * Lets a target shard start serving. Proposed only after the meta group has committed the completion of the resharding.
 */
export interface Open extends ValueOf<typeof openCodec> {}
const openCodec = commandCodec('open', {
  /** The proposer's clock; 0 if it is not trusted. */
  nowMs: field.varint,
});

const withoutRows = {
  rows: () => [],
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
};

export const close: CommandSpec<Close> = {
  ...closeCodec,
  ...withoutRows,
  number: 51,
  apply({ state }, { resharding: id }) {
    if (state.fill === undefined && id > (state.closure?.id ?? 0)) state.closure = { id, isClosed: true };
    return { kind: 'nothing' };
  },
};

export const reopen: CommandSpec<Reopen> = {
  ...reopenCodec,
  ...withoutRows,
  number: 52,
  apply({ state }, { resharding: id }) {
    if (state.closure?.id === id) state.closure = { id, isClosed: false };
    if (state.pin?.resharding === id) state.pin = undefined;
    return { kind: 'nothing' };
  },
};

export const open: CommandSpec<Open> = {
  ...openCodec,
  ...withoutRows,
  number: 53,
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
