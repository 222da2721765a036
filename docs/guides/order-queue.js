// SPDX-License-Identifier: Apache-2.0
// Puts orders into a queue, and does them: order-queue.js add ORDER… | work
import { ShortlinkError } from '@shortlink/client';
import { shortlink } from './cluster.js';

const orders = shortlink.stream('orders');
const placeKey = 'orders/place';

// The first order creates the stream.
async function untilThereIsAQueue() {
  let hasSaidSo = false;
  for await (const { changes, mark } of shortlink.watch({ streams: ['orders'] })) {
    if (changes.some((change) => 'value' in change)) return;
    if (mark === undefined || hasSaidSo) continue;
    console.log('waiting for the first order');
    hasSaidSo = true;
  }
}

async function work() {
  await untilThereIsAQueue();
  const place = await shortlink.keys.get(placeKey);
  let ifRevision = place?.revision ?? 0;
  for await (const { messages } of orders.follow({ from: place?.value })) {
    for (const { number, value: order } of messages) {
      // Takes the order. Refused when another worker was faster: that one does it, and this one ends.
      ({ revision: ifRevision } = await shortlink.keys.set(placeKey, `${number + 1}`, { ifRevision }));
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
