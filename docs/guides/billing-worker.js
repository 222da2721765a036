// SPDX-License-Identifier: Apache-2.0
// Bills orders as a member of a consumer group. Start several copies to share the work.
import { shortlink } from './cluster.js';

const orders = shortlink.topic('orders');
await orders.create(4);

const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stop.abort());

await orders.consume({ group: 'billing', leaseMs: 5000, signal: stop.signal }, ({ partition, messages }) => {
  for (const { number, value } of messages) console.log(`${partition}/${number} billing ${JSON.stringify(value)}`);
});
