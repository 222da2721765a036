// SPDX-License-Identifier: Apache-2.0
import type { PlantedFault } from './steps.ts';

/** A bug that is injected into a copy of a parser. Fuzzing `target` must reveal the bug. */
export interface Mutant extends PlantedFault {
  /** The file in `targets/` that defines the target. */
  readonly table: 'peers' | 'chunks' | 'texts';
  readonly target: string;
}

const reader = 'common/src/byte-reader.ts';

/** One mutant per failure mode: a crash, a wrong error, a wrong value, an infinite loop and excessive memory use. */
export const mutants: readonly Mutant[] = [
  {
    name: 'unchecked-length',
    table: 'peers',
    target: 'command-list',
    file: reader,
    from: 'if (length > this.remaining) throw',
    to: 'if (length < 0) throw',
  },
  {
    name: 'unchecked-utf8',
    table: 'peers',
    target: 'read-result',
    file: reader,
    from: "throw new DecodeError('text is not UTF-8', { cause });",
    to: 'throw cause;',
  },
  {
    name: 'unchecked-count',
    table: 'chunks',
    target: 'chunk-index',
    file: 'node/src/core/chunk/tail/block-index.ts',
    from: 'if (blockCount > chunkLimits.blocksMax || blockCount * 10 > bytes.length)',
    to: 'if (blockCount < 0)',
  },
  {
    name: 'unknown-message',
    table: 'peers',
    target: 'peer-frame',
    file: 'node/src/adapters/peers/raft-message-codec.ts',
    from: 'if (type === undefined) throw new WireError(`unknown Raft message type ${number}`);',
    to: '',
  },
  {
    name: 'same-request-again',
    table: 'texts',
    target: 'http-head',
    file: 'node/src/servers/redirect/request-reader.ts',
    from: "if (result.kind === 'request') this.#offset = result.end;",
    to: '',
  },
];
