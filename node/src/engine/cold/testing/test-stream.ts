// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { StreamResult } from '../../../core/statemachine/results/stream-result.ts';
import { encodeMessages } from '../../../core/statemachine/rows/stream-batch.ts';
import { keepAll } from '../../../core/statemachine/rows/stream-retention.ts';
import { pageOf } from '../../../services/data/streams/stream-page.ts';
import type { StreamPage } from '../../../services/data/streams/stream-page.ts';
import { engineAt, readOne, write } from '../../testing/engine-client.ts';
import type { ChunkCluster } from './chunk-cluster.ts';

let dedup = 5_000_000;

function nextDedup() {
  dedup++;
  return {
    key: Uint8Array.from({ length: 16 }, (_, i) => (dedup >>> (8 * (i % 4))) & 0xff),
    fingerprint: new Uint8Array(8),
  };
}

/** A stream in an in-memory cluster. Its commands are sent to the engine of the first node. */
export class TestStream {
  readonly #chunks: ChunkCluster;
  readonly #lineage: number;
  readonly #name: string;

  constructor(chunks: ChunkCluster, lineage: number, name = 'orders') {
    this.#chunks = chunks;
    this.#lineage = lineage;
    this.#name = name;
  }

  /** Appends `texts`, and returns the number of the first appended message. */
  async append(...texts: string[]): Promise<number> {
    const { first } = await this.#write({
      type: 'appendStream',
      dedup: nextDedup(),
      name: this.#name,
      lineage: this.#lineage,
      create: { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false },
      onlyCreates: false,
      messages: encodeMessages(texts.map((text) => ({ headers: [], value: utf8(text) }))),
      closes: false,
      contentType: undefined,
      expected: undefined,
      order: undefined,
      fence: undefined,
      producer: undefined,
    });
    return first;
  }

  async change(fields: { action: 'delete' | 'trim' | 'erase'; number: number; batch: number }): Promise<void> {
    const command = { type: 'changeStream', dedup: nextDedup(), text: undefined, retention: keepAll } as const;
    await this.#write({ ...command, name: this.#name, ...fields });
  }

  async pageFrom(from: number, maxBytes = 1_000_000): Promise<StreamPage> {
    const { cluster } = this.#chunks;
    const result = await readOne(cluster, engineAt(cluster, 0), { type: 'stream', name: this.#name, from, maxBytes });
    if (result.kind !== 'streamRead') throw new Error(result.kind);
    return pageOf(result, from);
  }

  /** Returns the messages starting at `from`, each formatted as `number text`. */
  async textsFrom(from: number): Promise<string[]> {
    return (await this.pageFrom(from)).messages.map(({ number, value }) => `${number} ${fromUtf8(value)}`);
  }

  async #write(command: Command): Promise<StreamResult> {
    const { cluster } = this.#chunks;
    const result = await write(cluster, engineAt(cluster, 0), command);
    if (result.kind !== 'stream' || result.verdict !== 'done') throw new Error(JSON.stringify(result));
    return result;
  }
}
