// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import net from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { forwardPort } from './port-forward.ts';
import type { OpenTunnel, Tunnel } from './port-forward.ts';

const stopping: AbortController[] = [];
afterEach(() => {
  for (const one of stopping.splice(0)) one.abort();
});

async function listen(open: OpenTunnel): Promise<{ readonly connect: () => net.Socket; readonly stop: () => void }> {
  const controller = new AbortController();
  stopping.push(controller);
  const [host = '', port = ''] = (await forwardPort(open, controller.signal)).split(':');
  return { connect: () => net.connect(Number(port), host), stop: () => controller.abort() };
}

class FakeTunnel extends EventTarget implements Tunnel {
  closed = 0;

  close(): void {
    this.closed++;
  }
}

/**
 * Simulates a pod that echoes its input. As in client-node's tunnels, each channel starts with a frame that contains
 * the port number.
 */
function echo(tunnels: FakeTunnel[]): OpenTunnel {
  return async (socket, errorStream) => {
    await Promise.resolve();
    const tunnel = new FakeTunnel();
    tunnels.push(tunnel);
    socket.write('');
    errorStream.write('');
    socket.on('data', (data: Buffer) => {
      if (data.toString() === 'complain') errorStream.write('connection refused');
      else socket.write(data);
    });
    return tunnel;
  };
}

async function responseOf(socket: net.Socket, text: string): Promise<string> {
  socket.write(text);
  const [data] = (await once(socket, 'data')) as [Buffer];
  return data.toString();
}

describe('a forwarded port', () => {
  it('opens a tunnel for each connection, and closes the tunnel when the connection closes', async () => {
    const tunnels: FakeTunnel[] = [];
    const { connect } = await listen(echo(tunnels));
    const [one, two] = [connect(), connect()];
    expect(await responseOf(one, 'first')).toBe('first');
    expect(await responseOf(two, 'second')).toBe('second');
    expect(tunnels).toHaveLength(2);
    one.end();
    await once(one, 'close');
    expect(await responseOf(two, 'still')).toBe('still');
    expect(tunnels.map(({ closed }) => closed).toSorted()).toEqual([0, 1]);
  });

  it('closes a connection when its tunnel closes or when the pod refuses the connection', async () => {
    const tunnels: FakeTunnel[] = [];
    const { connect } = await listen(echo(tunnels));
    const rejected = connect();
    rejected.write('complain');
    await once(rejected, 'close');
    const dropped = connect();
    await responseOf(dropped, 'x');
    tunnels.at(-1)?.dispatchEvent(new Event('close'));
    await once(dropped, 'close');
  });

  it('closes a connection if its tunnel cannot be opened', async () => {
    const { connect } = await listen(() => Promise.reject(new Error('403')));
    const socket = connect();
    await once(socket, 'close');
    expect(socket.bytesRead).toBe(0);
  });

  it('stops listening when aborted', async () => {
    const { connect, stop } = await listen(echo([]));
    const open = connect();
    await responseOf(open, 'x');
    stop();
    await once(open, 'close');
    const late = connect();
    const [error] = (await once(late, 'error')) as [Error];
    expect(error.message).toContain('ECONNREFUSED');
    await expect(forwardPort(echo([]), AbortSignal.abort())).rejects.toMatchObject({ name: 'AbortError' });
  });
});
