// SPDX-License-Identifier: Apache-2.0
import type { ShardSize } from '../../core/cluster/shard-load.ts';
import { readChunks } from '../../core/statemachine/reads/read-lifecycle.ts';
import type { ShardScope } from '../../core/statemachine/rows/keys.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';
import type { StateReader } from '../../core/statemachine/state/state-reader.ts';

/** Reports the size of a shard. It reads the chunk records only after the chunk set has changed. */
export class SizeGauge {
  readonly #reader: StateReader;
  readonly #scope: ShardScope;
  #chunks = { version: 0, bytes: 0 };

  constructor(reader: StateReader, scope: ShardScope) {
    this.#reader = reader;
    this.#scope = scope;
  }

  of({ generations, chunkSetVersion: version }: ShardState): ShardSize {
    if (this.#chunks.version !== version) {
      const bytes = readChunks(this.#reader, this.#scope).reduce((sum, { object }) => sum + object.sizeBytes, 0);
      this.#chunks = { version, bytes };
    }
    const hotBytes = generations.reduce((sum, { bytes }) => sum + bytes, 0);
    return { hotBytes, chunkBytes: this.#chunks.bytes };
  }
}
