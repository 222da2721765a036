// SPDX-License-Identifier: Apache-2.0
import type { WritableChunkModel } from '../../links/chunk/chunk-model.ts';
import { encodeIndexBlock } from '../../links/chunk/index-block-encoder.ts';
import { isIndexNamespace } from '../../links/chunk/index-row-parts.ts';
import { encodeLinkBlock } from '../../links/chunk/link-block-encoder.ts';
import type { WritableLinkModel } from '../../links/chunk/link-model.ts';
import { trainLinkModel } from '../../links/chunk/train-link-model.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import { chooseDictionary } from '../format/choose-dictionary.ts';
import type { ChunkParameters } from '../format/chunk-parameters.ts';
import type { ChunkRow } from '../format/chunk-row.ts';
import type { Compression } from '../format/frame.ts';
import { encodeRowBlock, rowBlockPayload } from './row-block-encoder.ts';

/**
 * Encodes and compresses the blocks of a chunk, using a different layout for each kind of row. The encoder trains its
 * dictionaries and tables on the first link blocks and the first key-value blocks.
 */
export class BlockEncoder {
  readonly #compression: Compression;
  readonly #parameters: ChunkParameters;
  #links: WritableLinkModel | undefined;
  #rowDictionary: Uint8Array | undefined;

  constructor(compression: Compression, parameters: ChunkParameters) {
    this.#compression = compression;
    this.#parameters = parameters;
  }

  /** Returns true if `train` must be called before the first block of the namespace is encoded. */
  static needsTraining(namespace: number): boolean {
    return namespace === namespaces.link || namespace === namespaces.kv;
  }

  /** Trains the encoder with the first blocks of a namespace. */
  train(namespace: number, blocks: readonly (readonly ChunkRow[])[]): void {
    const parameters = this.#parameters;
    if (namespace === namespaces.link) {
      this.#links = trainLinkModel(blocks.flat(), { compression: this.#compression, parameters });
    } else {
      const { dictionaryMaxBytes } = parameters;
      this.#rowDictionary = chooseDictionary(blocks.map(rowBlockPayload), dictionaryMaxBytes, this.#compression);
    }
  }

  encode(namespace: number, rows: readonly ChunkRow[]): Uint8Array {
    if (namespace === namespaces.link && this.#links !== undefined)
      return encodeLinkBlock(rows, this.#links, this.#compression);
    if (isIndexNamespace(namespace)) return encodeIndexBlock(rows, this.#compression);
    return encodeRowBlock(rows, this.#compression, this.#rowDictionary);
  }

  /** Returns the model (the trained dictionaries and tables) that a reader needs to decode the encoded blocks. */
  model(): WritableChunkModel {
    return { links: this.#links, rowDictionary: this.#rowDictionary };
  }
}
