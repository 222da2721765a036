// SPDX-License-Identifier: Apache-2.0
// A chat in the terminal. Usage: chat.js ROOM NAME
import { createInterface } from 'node:readline';
import { shortlink } from './cluster.js';

const [name, member] = process.argv.slice(2);
const room = shortlink.room(`chat.${name}`);
const input = new AbortController();

async function publishInput() {
  for await (const text of createInterface({ input: process.stdin })) await room.publish({ member, text });
  input.abort();
}

for await (const event of room.events({ member, signal: input.signal })) {
  if (event.type === 'message') console.log(`${event.value.member}: ${event.value.text}`);
  if (event.type === 'joined' || event.type === 'left') console.log(`${event.member} ${event.type}`);
  if (event.type === 'interrupted') console.log('some messages may be missing');
  if (event.type === 'subscribed') {
    console.log(`present: ${(await room.members()).members.join(', ')}`);
    void publishInput();
  }
}
