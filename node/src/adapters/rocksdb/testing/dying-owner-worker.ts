// SPDX-License-Identifier: Apache-2.0
// A child process in which one thread opens the store and then dies, while two other threads read continuously. A
// command-line argument selects how the thread dies.
import { Worker, isMainThread, parentPort, workerData } from 'node:worker_threads';
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { RocksKeeper } from '../rocks-keeper.ts';
import { RocksKvEngine, attachReader } from '../rocks-kv-engine.ts';
import type { RocksHandle } from '../rocks-kv-engine.ts';

type Death = 'throws' | 'exits' | 'runs out of heap';
type Role =
  | { readonly path: string; readonly keeper: bigint; readonly death: Death }
  | { readonly handle: RocksHandle };

const readers = 2;
const key = utf8('key');

function startThread(role: Role, heapMib: number): Worker {
  const resourceLimits = { maxOldGenerationSizeMb: heapMib };
  return new Worker(new URL(import.meta.url), { workerData: role, resourceLimits });
}

function supervise(path: string, death: Death): void {
  const keeper = new RocksKeeper(path);
  const owner = startThread({ path, keeper: keeper.pointer, death }, 32);
  let reading = 0;
  owner.once('message', (handle: RocksHandle) => {
    for (let i = 0; i < readers; i++) {
      startThread({ handle }, 1024).once('message', () => {
        if (++reading === readers) owner.postMessage('die', []);
      });
    }
  });
  owner.once('error', (error) => process.stdout.write(`${String(error)}\n`));
  owner.once('exit', () => {
    process.stdout.write('last log line\n');
    // This reference prevents the keeper from being garbage-collected before the process exits.
    process.exit(keeper.pointer === 0n ? 2 : 1);
  });
}

async function own(path: string, keeper: bigint, death: Death): Promise<void> {
  const store = await RocksKvEngine.open({ path, keeper });
  const batch = store.batch();
  batch.put('state', key, new Uint8Array(1000));
  store.write(batch, { sync: true });
  const port = defined(parentPort, 'parent');
  port.once('message', () => {
    if (death === 'throws') throw new Error('the owner throws');
    if (death === 'exits') process.exit(3);
    const garbage: string[][] = [];
    for (;;) garbage.push(Array.from({ length: 1000 }, (_, i) => `${i}`));
  });
  port.postMessage(store.handle);
}

function read(handle: RocksHandle): void {
  const reader = attachReader(handle);
  defined(parentPort, 'parent').postMessage('reading');
  const continueReading = (): void => {
    for (let i = 0; i < 1000; i++) reader.get('state', key);
    // Yield to the event loop, because read buffers are freed only between its iterations.
    setImmediate(continueReading);
  };
  continueReading();
}

const role = workerData as Role | null;
if (isMainThread || role === null) {
  const [path = '', death = 'throws'] = process.argv.slice(2);
  supervise(path, death as Death);
} else if ('handle' in role) read(role.handle);
else await own(role.path, role.keeper, role.death);
