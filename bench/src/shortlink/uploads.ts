// SPDX-License-Identifier: Apache-2.0
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { ChannelCredentials, Client } from '@grpc/grpc-js';
import { AdminService, UploadRequestSchema } from '@shortlink/proto/admin.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';

const pollMs = 250;
const updateMs = 1000;
const retireTimeoutMs = 600_000;

/** Uploads all rows once, and waits until they are retired. */
export async function uploadOnce(node: TestNode): Promise<void> {
  const client = new Client(node.grpc, ChannelCredentials.createInsecure());
  try {
    await serviceClient(AdminService, client).upload(create(UploadRequestSchema));
    await untilRetired(node);
  } finally {
    client.close();
  }
}

/**
 * Waits until all sealed generations are retired. The function polls a metric that is updated at least once a second.
 * It first sleeps for two update intervals, so that the metric includes a newly sealed generation.
 */
export async function untilRetired(node: TestNode): Promise<void> {
  let lowest = { waiting: Infinity, atMs: 0 };
  await sleep(2 * updateMs);
  for (;;) {
    const waiting = await gauge(node, 'shortlink_node_generations_waiting');
    if (waiting === 0) return;
    if (waiting < lowest.waiting) lowest = { waiting, atMs: performance.now() };
    if (performance.now() > lowest.atMs + retireTimeoutMs)
      throw new Error(`a generation was not retired within ${retireTimeoutMs} ms`);
    await sleep(pollMs);
  }
}

/**
 * Returns the sum of all series of a node's metric. If `label` is given (for example, `result="ok"`), only series with
 * that label are included.
 */
export async function gauge(node: TestNode, name: string, label = ''): Promise<number> {
  const text = await (await fetch(`${node.ops}/metrics`)).text();
  const values = text
    .split('\n')
    .filter((line) => line.includes(label))
    .flatMap((line) => (/^[a-z_]+/.exec(line)?.[0] === name ? [Number(line.split(' ')[1])] : []));
  return values.reduce((sum, value) => sum + value, 0);
}

/** Returns RocksDB's disk usage, separately for tables and logs. */
export function storeBytes(node: TestNode): { readonly tables: number; readonly logs: number } {
  const directory = join(node.folder, 'store');
  let tables = 0;
  let logs = 0;
  for (const name of readdirSync(directory)) {
    const bytes = statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0;
    if (name.endsWith('.sst')) tables += bytes;
    else if (name.endsWith('.log')) logs += bytes;
  }
  return { tables, logs };
}
