// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { isClusterMap } from '../../core/cluster/cluster-map.ts';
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
  /** The staging slot. Its rows are garbage until the replica's record points to it. */
  readonly slot: number;
  /** Throws if there is no disk space for more rows. */
  readonly checkDiskSpace: () => void;
  /** Called with the total size once all parts have arrived. */
  readonly complete: (bytes: number) => void;
  /** Called if the stream ends before the last part. */
  readonly abandoned: () => void;
}

/**
 * Writes the rows of an incoming Raft snapshot to a staging slot in RocksDB. Nothing references these rows until Raft
 * accepts the snapshot and one batch points the replica at the slot. A crash or broken stream therefore leaves only
 * garbage, which the slot's staging marker identifies.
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
    this.#options.checkDiskSpace();
    const batch = this.#options.kv.batch();
    for (const row of part.rows) batch.put('state', rebaseKey(row.key, this.#options.slot), row.value);
    // No fsync is needed, because the synchronous batch that installs the snapshot also makes earlier writes durable.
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
 * Throws unless the staged state is readable and matches the header. After installation the old state is gone, so an
 * invalid state would crash the process at every start.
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
    'the configuration in a snapshot differs from its header',
  );
}

/** Reads the meta group's staged state without publishing its map, because Raft may still ignore the snapshot. */
function stagedMeta(kv: KvEngine, slot: number): MetaMachine {
  return new MetaMachine(kv, slot, (map) => assert(isClusterMap(map), 'the state in a snapshot has a malformed map'));
}
