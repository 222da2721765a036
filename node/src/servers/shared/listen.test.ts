// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { dualStackHost } from '@shortlink/common/config/host-port.ts';
import { expect, it } from 'vitest';
import { boundAddress, checkFree, listen, ListenError } from './listen.ts';

/** On macOS, Node.js rejects `reusePort`. */
const canSharePorts = process.platform !== 'darwin';

it('reports an address that is already in use', async () => {
  const first = createServer();
  await listen(first, { host: '127.0.0.1', port: 0 });
  const address = boundAddress(first);
  const second = listen(createServer(), address);
  await expect(second).rejects.toThrow(ListenError);
  await expect(second).rejects.toThrow(`cannot listen on 127.0.0.1:${address.port}: the address is already in use`);
  first.close();
});

it('reports an address that is not local', async () => {
  const far = listen(createServer(), { host: '192.0.2.1', port: 80 });
  await expect(far).rejects.toThrow(/^cannot listen on 192\.0\.2\.1:80: .*choose a local address/);
});

it.runIf(canSharePorts)(
  'reports that an address is in use even if another listener has bound it as a shared port',
  async () => {
    const other = createServer();
    await listen(other, { host: '127.0.0.1', port: 0 }, true);
    const address = boundAddress(other);
    await expect(checkFree(address)).rejects.toThrow(`cannot listen on 127.0.0.1:${address.port}: the address`);
    await new Promise((resolve) => other.close(resolve));
    await checkFree(address);
    await listen(other, address);
    other.close();
  },
);

it.each(canSharePorts ? [false, true] : [false])(
  'accepts IPv4 and IPv6 connections (shared port: %s)',
  async (isShared) => {
    const host = dualStackHost(networkInterfaces());
    const server = createServer();
    await listen(server, { host, port: 0 }, isShared);
    const { port } = boundAddress(server);
    for (const client of ['127.0.0.1', ...(host === '::' ? ['::1'] : [])]) {
      const socket = connect({ host: client, port });
      await once(socket, 'connect');
      socket.destroy();
    }
    server.close();
  },
);
