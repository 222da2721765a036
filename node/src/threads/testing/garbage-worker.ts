// SPDX-License-Identifier: Apache-2.0
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import { defined } from '@shortlink/common/assert.ts';
import { collectionsDuring } from './collections.ts';

// Allocates buffers as the engine does, and reports the number of major garbage collections.

// Like pending requests, these objects survive two minor collections and become garbage soon after.
let waiting: { readonly at: number; readonly bytes: Uint8Array }[] = [];
const collections = await collectionsDuring(async () => {
  for (let turn = 0; turn < 200; turn++) {
    for (let at = 0; at < 10_000; at++) waiting.push({ at, bytes: new Uint8Array(64) });
    if (waiting.length > 100_000) waiting = [];
    await nextTurn();
  }
});
defined(parentPort, 'the parent thread').postMessage(collections);
