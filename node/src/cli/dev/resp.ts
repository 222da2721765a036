// SPDX-License-Identifier: Apache-2.0
// Implements `shortlink dev --resp`: a listener for Redis clients on each node, and a cache as database 0.
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { formatHostPort, parseHostPort } from '@shortlink/common/config/host-port.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { clientOf } from '../client/api-client.ts';
import { connectable, devHost } from './layout.ts';
import type { DevNode } from './node-directories.ts';

/** A node's RESP port is its redirect port plus this offset. */
const offsetFromRedirect = 600;
const cacheName = 'default';
const timeoutMs = 30_000;

/** Enables the node's Redis (RESP) listener for this run. The address is passed as a flag, and is not saved. */
export function withResp(node: DevNode): DevNode {
  const { config } = node;
  if (config.resp.address !== '') return node;
  const port = (parseHostPort(config.redirect.address)?.port ?? 0) + offsetFromRedirect;
  if (port > 65_535) throw new CliError('usage', `--resp would need port ${port}; choose a lower --base-port`);
  const address = formatHostPort({ host: devHost, port });
  return { ...node, flags: ['--resp.address', address], config: { ...config, resp: { ...config.resp, address } } };
}

/**
 * Creates a cache as Redis database 0, unless a cache already has that database number. A failure is reported but does
 * not stop the cluster.
 */
export async function createDevCache(nodes: readonly DevNode[], signal: AbortSignal, io: Io): Promise<void> {
  const endpoints = nodes.map(({ config }) => `http://${connectable(config.api.address)}`);
  const client = clientOf({ endpoints, token: io.env['SHORTLINK_TOKEN'], timeoutMs, signal });
  try {
    const { caches } = await client.listCaches();
    if (caches.some(({ database }) => database === 0)) return;
    const sizeBytes = caches.find(({ name }) => name === cacheName)?.sizeBytes;
    await client.putCache({ cache: cacheName, body: { sizeBytes, database: 0 } });
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    const advice = `create it with: shortlink cache create ${shellWord(cacheName)} --database 0`;
    if (!signal.aborted) io.err(`shortlink: cannot create a cache for Redis clients: ${error.message}; ${advice}`);
  }
}
