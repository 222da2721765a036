// SPDX-License-Identifier: Apache-2.0
import { setFlagsFromString } from 'node:v8';

/**
 * Keeps the memory use of a streaming command independent of the size of its input. V8 on a large machine would otherwise
 * grow the old generation to four times the size of its live objects. The launcher limits the young generation.
 */
export function keepHeapSmall(): void {
  setFlagsFromString('--heap-growing-percent=60');
  // Rows live for two requests. V8 would conclude that they are long-lived, and allocate them in the old generation.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Optimizing the HTTP parser of `fetch`, which is WebAssembly, would take 30 MB, and more time than it saves.
  setFlagsFromString('--no-wasm-dynamic-tiering');
  setFlagsFromString('--no-wasm-tier-up');
  // The young generation is so small that waking helper threads costs more than the work that they take over.
  setFlagsFromString('--no-parallel-scavenge');
}
