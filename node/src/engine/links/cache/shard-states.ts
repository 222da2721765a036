// SPDX-License-Identifier: Apache-2.0
import { equalBytes } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { shardStateKey } from '../../../core/statemachine/rows/keys.ts';
import type { ShardScope } from '../../../core/statemachine/rows/keys.ts';
import { decodeShardState } from '../../../core/statemachine/state/shard-state.ts';
import type { ShardState } from '../../../core/statemachine/state/shard-state.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';

/** A shard's local state and the row that it was decoded from. */
export interface KnownState {
  readonly scope: ShardScope;
  readonly key: Uint8Array;
  readonly row: Uint8Array;
  readonly state: ShardState;
}

/**
 * Reads and caches each shard's local state, which lists the shard's generations. With the cached copy, a reader can
 * choose which generations to search without first re-reading the state.
 */
export class ShardStates {
  readonly #reader: KvReader;
  readonly #known = new Map<ShardId, KnownState>();

  constructor(reader: KvReader) {
    this.#reader = reader;
  }

  /** Returns the cached state, which may be stale; undefined if the shard has no local state. */
  last(scope: ShardScope): KnownState | undefined {
    return this.#knownOf(scope) ?? this.read(scope);
  }

  /** Reads the current state, including all locally applied entries. */
  read(scope: ShardScope): KnownState | undefined {
    const known = this.#knownOf(scope);
    const key = known?.key ?? shardStateKey(scope);
    const row = this.#reader.get('state', key);
    if (row === undefined) return undefined;
    return known ? this.renewed(known, row) : this.#remember({ scope, key, row, state: decodeShardState(row) });
  }

  /** Updates the cache from a state row fetched in a multi-key read. */
  renewed(known: KnownState, row: Uint8Array): KnownState {
    return equalBytes(row, known.row) ? known : this.#remember({ ...known, row, state: decodeShardState(row) });
  }

  #knownOf({ shard, slot }: ShardScope): KnownState | undefined {
    const known = this.#known.get(shard);
    return known?.scope.slot === slot ? known : undefined;
  }

  #remember(known: KnownState): KnownState {
    this.#known.set(known.scope.shard, known);
    return known;
  }
}
