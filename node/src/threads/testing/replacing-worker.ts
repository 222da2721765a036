// SPDX-License-Identifier: Apache-2.0
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import { defined } from '@shortlink/common/assert.ts';
import { collectionsDuring } from './collections.ts';

// Keeps 80 MB of rows and replaces them one by one. This imitates idle watches, which keep replacing the objects that
// they wait on. Reports the number of major garbage collections.

const template = Array.from({ length: 100 }, () => 0);
const rows = Array.from({ length: 100_000 }, (_, at) => template.with(0, at));
const collections = await collectionsDuring(async () => {
  for (let at = 0; at < 25 * rows.length; at++) {
    rows[at % rows.length] = template.with(0, at);
    if (at % 500 === 0) await nextTurn();
  }
});
defined(parentPort, 'the parent thread').postMessage(collections);
