// SPDX-License-Identifier: Apache-2.0
// Starts three nodes that listen as the operator's pods do, creates a link on the first and follows it on the last.
// Usage: pod-like-cluster.ts DIRECTORY. The ports are fixed, so run it with `inOwnNetwork`.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { createLink, follow } from './links-api.ts';
import { shortlink } from './program.ts';
import { eventually } from './wait.ts';

const directory = defined(process.argv[2], 'the data directory');
const ports = { redirect: 8000, api: 8100, grpc: 8200, peer: 8300, ops: 8400 };
const nodes = [0, 1, 2];
/** Returns a listener's address by host name, as peers and Services use it. */
const addressOf = (listener: keyof typeof ports, node: number): string => `localhost:${ports[listener] + node}`;

const children = nodes.map((node) => {
  const options = {
    'node.name': `n${node}`,
    'node.dualStack': true,
    'data.dir': join(directory, `n${node}`),
    'cluster.initialNodes': nodes.map((other) => `n${other}=${addressOf('peer', other)}`).join(),
    'peer.advertise': addressOf('peer', node),
    'peer.address': `0.0.0.0:${ports.peer + node}`,
    'peer.allowPlaintext': true,
    'redirect.address': `0.0.0.0:${ports.redirect + node}`,
    'ops.address': `0.0.0.0:${ports.ops + node}`,
    // If TLS is required, the operator binds the plaintext listeners to the loopback interface.
    'api.address': `127.0.0.1:${ports.api + node}`,
    'grpc.address': `127.0.0.1:${ports.grpc + node}`,
    'log.level': 'error',
  };
  const flags = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  return spawn(shortlink, ['node', ...flags], { stdio: 'inherit' });
});

const targetOf = (node: number) => ({
  api: `http://${addressOf('api', node)}`,
  redirect: `http://${addressOf('redirect', node)}`,
});

try {
  for (const node of nodes) {
    const probe = async (): Promise<boolean> =>
      fetch(`http://${addressOf('ops', node)}/readyz`).then(
        ({ ok }) => ok,
        () => false,
      );
    await eventually(`node ${node} to be ready`, probe, 120_000);
  }
  await createLink(targetOf(0), { code: 'hello', url: 'https://example.com/' });
  const { status, location } = await follow(targetOf(2), 'hello');
  console.log('the link returns', status, location);
} finally {
  for (const child of children) child.kill('SIGKILL');
}
