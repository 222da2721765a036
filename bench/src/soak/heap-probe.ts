// SPDX-License-Identifier: Apache-2.0
// The `soak` workload preloads this module into every thread of a node. On SIGUSR2, each thread runs a full garbage
// collection and writes a report file. The report contains the thread's live heap size and the process's live malloc
// size.
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { BroadcastChannel, isMainThread, threadId } from 'node:worker_threads';

const root = process.env['SHORTLINK_SOAK_HEAPS'] ?? '.';
const directory = join(root, String(process.pid));
const mallocBytes = createRequire(import.meta.url)(join(root, 'malloc-probe.node')) as () => number;
const channel = new BroadcastChannel('collect the heap');
let sequence = 0;

function collect(): void {
  setFlagsFromString('--expose-gc');
  const gc = runInNewContext('globalThis.gc') as (options: object) => void;
  // Other collection flavors leave free pages in a V8 pool outside the heap. Those pages would look like a native leak.
  gc({ type: 'major', execution: 'sync', flavor: 'last-resort' });
  sequence++;
  write(getHeapStatistics().used_heap_size);
}

/** Writes atomically, so that readers never see a partial file. */
function write(heapBytes: number): void {
  const unfinished = `${directory}.${threadId}`;
  writeFileSync(unfinished, JSON.stringify({ sequence, heapBytes, mallocBytes: mallocBytes() }));
  renameSync(unfinished, join(directory, String(threadId)));
}

mkdirSync(directory, { recursive: true });
write(0);
channel.addEventListener('message', collect);
channel.unref();
if (isMainThread) {
  process.on('SIGUSR2', () => {
    channel.postMessage(undefined);
    collect();
  });
}
