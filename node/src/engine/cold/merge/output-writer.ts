// SPDX-License-Identifier: Apache-2.0
import { compareBytes, toHex } from '@shortlink/common/bytes.ts';
import { ChunkWriter } from '../../../core/chunk/chunk-writer.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { describeStateRow } from '../../../core/chunk/rows/describe-state-row.ts';
import type { ChunkOrigin } from '../../../core/chunk/tail/chunk-properties.ts';
import { chunkName } from '../../../core/lifecycle/chunk-names.ts';
import type { ChunkNameParts } from '../../../core/lifecycle/chunk-names.ts';
import { shareKeys } from '../../../core/lifecycle/chunk-set.ts';
import type { ChunkFormat, ChunkObject, ChunkRecord } from '../../../core/lifecycle/types.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { recordKinds } from '../../../core/statemachine/rows/record-row.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { objectOf } from '../object-store/chunk-object.ts';
import { ObjectSink } from '../object-store/object-sink.ts';

interface OutputContext extends Pick<ChunkContext, 'objects' | 'codec' | 'random' | 'pace'> {
  readonly supersession: Pick<ChunkContext['supersession'], 'assertNot'>;
}

export interface OutputOptions {
  readonly names: ChunkNameParts;
  /**
   * The origin metadata shared by all outputs. Each output adds its own `inputs`: the input chunks whose key ranges
   * overlap it.
   */
  readonly origin: Omit<ChunkOrigin, 'inputs'>;
  readonly inputs: readonly ChunkRecord[];
  readonly format: ChunkFormat;
  /** The size at which an output is closed. */
  readonly targetBytes: number;
}

const attemptBytes = 8;
/** The estimated compression ratio of rows that are still buffered. */
const compression = 4;

/**
 * The keys that separate rows with different reasons for an erasure: links, their indexes and key-value pairs, records
 * such as clicks, events, and streams.
 */
const borders: readonly Uint8Array[] = [
  Uint8Array.of(namespaces.link + 1),
  Uint8Array.of(namespaces.record),
  Uint8Array.of(namespaces.record, recordKinds.event),
  Uint8Array.of(namespaces.stream),
];
/** An output below both this size and this share of the target continues across a border, as it is cheap to rewrite. */
const small = { bytes: 64 * 1024, share: 1 / 8 };

interface OpenOutput {
  readonly name: string;
  readonly writer: ChunkWriter;
  readonly sink: ObjectSink;
  readonly firstKey: Uint8Array;
  lastKey: Uint8Array;
}

/**
 * Writes a merge's rows to the object store as chunks of about `chunks.mergeTargetBytes` each. An output is closed
 * early at a border, or if its index fills up.
 */
export class OutputWriter {
  readonly #context: OutputContext;
  readonly #options: OutputOptions;
  readonly outputs: ChunkObject[] = [];
  #open: OpenOutput | undefined;
  #emittedBytes = 0;
  #pacedBytes = 0;
  /** The borders after the last row. */
  #borders = borders;

  constructor(context: OutputContext, options: OutputOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** @throws ObjectStoreError */
  async add(rows: readonly ChunkRow[]): Promise<void> {
    const { targetBytes } = this.#options;
    for (const row of rows) {
      const endsAtBorder =
        this.#crossesBorder(row.key) && this.#openBytes >= Math.min(small.bytes, small.share * targetBytes);
      if (endsAtBorder || this.#open?.writer.canAdd(row) === false) await this.#end();
      const open = (this.#open ??= this.#begin(row.key));
      open.writer.add(row);
      open.lastKey = row.key;
      if (this.#openBytes >= targetBytes) await this.#end();
    }
    await this.#flush();
  }

  /**
   * Completes the last output.
   * @returns all outputs.
   * @throws ObjectStoreError, SupersededError
   */
  async finish(): Promise<readonly ChunkObject[]> {
    await this.#end();
    return this.outputs;
  }

  /** Aborts the output in progress. Completed outputs remain in `outputs`. */
  async abort(): Promise<void> {
    await this.#open?.sink.abort();
    this.#open = undefined;
  }

  get #openBytes(): number {
    return this.#open === undefined ? 0 : this.#emittedBytes + this.#open.writer.waitingBytes / compression;
  }

  #crossesBorder(key: Uint8Array): boolean {
    const next = this.#borders[0];
    if (next === undefined || compareBytes(key, next) < 0) return false;
    this.#borders = borders.filter((border) => compareBytes(key, border) < 0);
    return true;
  }

  #begin(firstKey: Uint8Array): OpenOutput {
    const { origin, names, format } = this.#options;
    const { codec, random, objects } = this.#context;
    const name = chunkName(origin.clusterId, origin.shard, names, toHex(random.bytes(attemptBytes)));
    const sink = new ObjectSink(objects, name, (bytes) => codec.crc32(bytes));
    this.#emittedBytes = 0;
    this.#pacedBytes = 0;
    const emit = (bytes: Uint8Array): void => {
      this.#emittedBytes += bytes.length;
      sink.push(bytes);
    };
    const whole = { ...origin, inputs: [] };
    const writer = new ChunkWriter({ codec, origin: whole, describe: describeStateRow, emit, parameters: format });
    return { name, writer, sink, firstKey, lastKey: firstKey };
  }

  async #end(): Promise<void> {
    const open = this.#open;
    if (open === undefined) return;
    const lineage = this.#options.inputs.filter(({ object }) => shareKeys(object, open));
    const summary = open.writer.finish(lineage.map(({ object }) => object.name));
    await this.#flush();
    await this.#context.supersession.assertNot(this.#options.origin.clusterId);
    await open.sink.finish();
    this.outputs.push(objectOf(open.name, summary));
    this.#open = undefined;
  }

  async #flush(): Promise<void> {
    if (this.#open === undefined) return;
    await this.#context.pace(this.#emittedBytes - this.#pacedBytes);
    this.#pacedBytes = this.#emittedBytes;
    await this.#open.sink.flush();
  }
}
