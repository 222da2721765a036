// SPDX-License-Identifier: Apache-2.0
// An at-most-once work queue. Usage: order-queue.js add ORDER… | work
import { ShortlinkError } from '@shortlink/client';
import { shortlink } from './cluster.js';

const orders = shortlink.stream('orders');
const cursorKey = 'orders/place';

// The first order creates the stream.
async function waitForQueue() {
  let hasLogged = false;
  for await (const { changes, mark } of shortlink.watch({ streams: ['orders'] })) {
    if (changes.some((change) => 'value' in change)) return;
    if (mark === undefined || hasLogged) continue;
    console.log('waiting for the first order');
    hasLogged = true;
  }
}

async function work() {
  await waitForQueue();
  const cursor = await shortlink.keys.get(cursorKey);
  let ifRevision = cursor?.revision ?? 0;
  for await (const { messages } of orders.follow({ from: cursor?.value })) {
    for (const { number, value: order } of messages) {
      // Claim the order. If another worker claimed it first, this throws 412 and we exit.
      ({ revision: ifRevision } = await shortlink.keys.set(cursorKey, `${number + 1}`, { ifRevision }));
      console.log(`making ${order}`);
    }
  }
}

const [action, ...items] = process.argv.slice(2);
try {
  if (action === 'add') await orders.appendAll(items);
  else await work();
} catch (error) {
  if (!(error instanceof ShortlinkError) || error.status !== 412) throw error;
  console.log('another worker has taken over');
}
