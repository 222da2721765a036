// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { isClusterMap } from '../../core/cluster/map-shapes.ts';
import { equivalentConfStates } from '../../core/raft/confchange/restore.ts';
import { rebaseKey, shardStateKey } from '../../core/statemachine/rows/keys.ts';
import { decodeShardState } from '../../core/statemachine/state/shard-state.ts';
import type { KvEngine } from '../../ports/kv-engine.ts';
import type { SnapshotSink } from '../../ports/peers.ts';
import { MetaMachine } from '../machines/meta-machine.ts';
import { decodePart, isConfState } from './snapshot-codec.ts';
import type { SnapshotHeader } from './snapshot-codec.ts';

export interface SnapshotWriterOptions {
  readonly kv: KvEngine;
  readonly header: SnapshotHeader;
  /** A staging slot: its rows are garbage until the replica's record points to it. */
  readonly slot: number;
  /** Throws when the disk has no room for more rows. */
  readonly checkRoom: () => void;
  /** All parts have arrived; `bytes` is their size. */
  readonly complete: (bytes: number) => void;
  /** The stream ended before the last part. */
  readonly abandoned: () => void;
}

/**
 * Writes the rows of an arriving Raft snapshot to RocksDB, under its staging slot. Nothing refers to these rows until
 * Raft has accepted the snapshot and one batch moves the pointer. So a crash or a broken stream leaves only garbage,
 * which the slot's staging mark names.
 */
export class SnapshotWriter implements SnapshotSink {
  readonly #options: SnapshotWriterOptions;
  #rowCount = 0;
  #bytes = 0;
  #complete = false;
  #over = false;

  constructor(options: SnapshotWriterOptions) {
    this.#options = options;
  }

  part(bytes: Uint8Array): void {
    assert(!this.#over && !this.#complete, 'a part after the end of a snapshot');
    this.#bytes += bytes.length;
    const part = decodePart(bytes);
    if (part.kind === 'end') {
      assert(part.rowCount === this.#rowCount, `snapshot of ${part.rowCount} rows arrived with ${this.#rowCount}`);
      checkStagedState(this.#options);
      this.#complete = true;
      return;
    }
    this.#options.checkRoom();
    const batch = this.#options.kv.batch();
    for (const row of part.rows) batch.put('state', rebaseKey(row.key, this.#options.slot), row.value);
    // Not synchronous: the synchronous batch that moves the pointer makes everything before it durable, too.
    this.#options.kv.write(batch, { sync: false });
    this.#rowCount += part.rows.length;
  }

  end(): void {
    if (this.#over) return;
    if (!this.#complete) return this.abort();
    this.#over = true;
    this.#options.complete(this.#bytes);
  }

  abort(): void {
    if (this.#over) return;
    this.#over = true;
    this.#options.abandoned();
  }
}

/**
 * Throws unless the staged state can be read and is the one that the header names. Once the pointer has moved, the old
 * state is gone, and such a fault would end the process at every start.
 */
function checkStagedState({ kv, header: { shard, metadata }, slot }: SnapshotWriterOptions): void {
  const row = kv.get('state', shardStateKey({ shard, slot }));
  assert(row !== undefined, `snapshot of shard ${shard} without a state row`);
  const { appliedIndex, appliedTerm, confState } = shard === metaShardId ? stagedMeta(kv, slot) : decodeShardState(row);
  assert(
    appliedIndex === metadata.index && appliedTerm === metadata.term,
    `snapshot at ${metadata.index} of term ${metadata.term} holds the state at ${appliedIndex} of term ${appliedTerm}`,
  );
  assert(
    isConfState(confState) && equivalentConfStates(confState, metadata.confState),
    'the state in a snapshot has another configuration than its header',
  );
}

/** Reads the state of the meta group without publishing its map, since Raft may yet ignore the snapshot. */
function stagedMeta(kv: KvEngine, slot: number): MetaMachine {
  return new MetaMachine(kv, slot, (map) => assert(isClusterMap(map), 'the state in a snapshot has a malformed map'));
}
