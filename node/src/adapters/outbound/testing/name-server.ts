// SPDX-License-Identifier: Apache-2.0
// A DNS server on the loopback address (RFC 1035, section 4.1).
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { onTestFinished } from 'vitest';

const responseCodes = {
  address: 0,
  noData: 0,
  emptyAll: 0,
  serverFailure: 2,
  nameError: 3,
  deniesAll: 3,
  refused: 5,
} as const;

/**
 * `address` returns 127.0.0.1 for an A query, `silent` never responds, and `stopped` leaves the port closed. `nameError`
 * and `noData` know the top-level domains `test` and `wiki`, but no other name. `deniesAll` and `emptyAll` give those two
 * responses to every query, as DNS firewalls do.
 */
export type NameServerMode = keyof typeof responseCodes | 'silent' | 'stopped';

const headerBytes = 12;
const loopbackRecord = Buffer.from('c00c000100010000000000047f000001', 'hex');
const nameServerRecord = Buffer.from('c00c00020001000000000002c00c', 'hex');

/** Returns the address and port of the server. */
export async function startNameServer(mode: NameServerMode): Promise<string> {
  const socket = createSocket('udp4');
  socket.on('message', (query, { port, address }) => {
    if (mode === 'silent' || mode === 'stopped') return;
    const typeOffset = query.indexOf(0, headerBytes) + 1;
    const type = query.readUInt16BE(typeOffset);
    const name = query.toString('latin1', headerBytes + 1, typeOffset - 1);
    const isZone = (mode === 'nameError' || mode === 'noData') && type === 2 && ['test', 'wiki'].includes(name);
    const records = isZone ? [nameServerRecord] : mode === 'address' && type === 1 ? [loopbackRecord] : [];
    const response = Buffer.concat([query.subarray(0, typeOffset + 4), ...records]);
    response.writeUInt16BE(0x8180 + (isZone ? 0 : responseCodes[mode]), 2);
    response.writeUInt16BE(records.length, 6);
    response.writeUInt16BE(0, 10);
    socket.send(response, port, address);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  const { port } = socket.address();
  if (mode === 'stopped') await once(socket.close(), 'close');
  else onTestFinished(() => void socket.close());
  return `127.0.0.1:${port}`;
}
