// SPDX-License-Identifier: Apache-2.0
// Node.js loads this into every thread of a node under `soak`. When the process gets SIGUSR2, each thread collects its whole heap and writes
// down what lives.
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { BroadcastChannel, isMainThread, threadId } from 'node:worker_threads';

const folder = join(process.env['SHORTLINK_SOAK_HEAPS'] ?? '.', String(process.pid));
const channel = new BroadcastChannel('collect the heap');
let collections = 0;

function collect(): void {
  setFlagsFromString('--expose-gc');
  const gc = runInNewContext('globalThis.gc') as (options: object) => void;
  // After other collections V8 keeps the free pages in a pool, which is no part of the heap and would look like a leak outside of it.
  gc({ type: 'major', execution: 'sync', flavor: 'last-resort' });
  collections++;
  write(getHeapStatistics().used_heap_size);
}

/** Whoever reads the file finds all of it. */
function write(liveBytes: number): void {
  const unfinished = `${folder}.${threadId}`;
  writeFileSync(unfinished, JSON.stringify({ collections, liveBytes }));
  renameSync(unfinished, join(folder, String(threadId)));
}

mkdirSync(folder, { recursive: true });
write(0);
channel.addEventListener('message', collect);
channel.unref();
if (isMainThread) {
  process.on('SIGUSR2', () => {
    channel.postMessage(undefined);
    collect();
  });
}
