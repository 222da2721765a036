// SPDX-License-Identifier: Apache-2.0
// Puts orders into a queue, and does them: order-queue.js add ORDER… | work
import { ShortlinkError } from '@shortlink/client';
import { shortlink } from './cluster.js';

const orders = shortlink.stream('orders');
const placeKey = 'orders/place';

async function work() {
  const place = await shortlink.keys.get(placeKey);
  let ifRevision = place?.revision ?? 0;
  for await (const { messages, next } of orders.follow({ from: place?.value })) {
    for (const { value: order } of messages) console.log(`making ${order}`);
    // Refused when another worker was faster: it goes on from there, and this one ends.
    ({ revision: ifRevision } = await shortlink.keys.set(placeKey, next, { ifRevision }));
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
