// SPDX-License-Identifier: Apache-2.0
// A DNS server on the loopback address (RFC 1035, section 4.1).
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { onTestFinished } from 'vitest';

const responseCodes = { address: 0, noData: 0, serverFailure: 2, nameError: 3, deniesAll: 3, refused: 5 } as const;

/**
 * `address` returns 127.0.0.1 for an A query, `silent` never responds, and `stopped` leaves the port closed. Unlike
 * `nameError`, `deniesAll` also denies that the root exists, as a DNS firewall does.
 */
export type NameServerMode = keyof typeof responseCodes | 'silent' | 'stopped';

const headerBytes = 12;
const loopbackRecord = Buffer.from('c00c000100010000000000047f000001', 'hex');

/** Returns the address and port of the server. */
export async function startNameServer(mode: NameServerMode): Promise<string> {
  const socket = createSocket('udp4');
  socket.on('message', (query, { port, address }) => {
    if (mode === 'silent' || mode === 'stopped') return;
    const typeOffset = query.indexOf(0, headerBytes) + 1;
    const records = mode === 'address' && query.readUInt16BE(typeOffset) === 1 ? [loopbackRecord] : [];
    const response = Buffer.concat([query.subarray(0, typeOffset + 4), ...records]);
    const isRoot = typeOffset === headerBytes + 1;
    response.writeUInt16BE(0x8180 + responseCodes[isRoot && mode === 'nameError' ? 'noData' : mode], 2);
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
