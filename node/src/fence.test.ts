// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { freePort } from '../../e2e/harness/ports.ts';
import { Fence, waitWhileFenced } from './fence.ts';
import { LocalMetrics } from './telemetry/local-metrics.ts';
import { MetricsHub } from './telemetry/metrics-hub.ts';

const logger = pino({ level: 'silent' });
const port = await freePort();
let directory: string;
let path: string;
let fence: Fence;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'fence-'));
  path = join(directory, 'fenced');
});
afterEach(() => {
  fence.stop();
  rmSync(directory, { recursive: true, force: true });
});

function node(stop: Promise<void> = new Promise(() => {})) {
  const metrics = new MetricsHub(new LocalMetrics());
  const ops = { host: '127.0.0.1', port };
  return waitWhileFenced({ fence, ops, maxConnections: 10, metrics, logger, stop });
}

test('the fence file may be encoded in UTF-16, which PowerShell writes', () => {
  writeFileSync(path, '\uFEFFtrue\r\n', 'utf16le');
  fence = new Fence(path, logger);
  expect(fence.isRaised).toBe(true);
});

test('a node without a fence does not wait', async () => {
  for (const text of ['', 'false', '\n']) {
    writeFileSync(path, text);
    fence = new Fence(path, logger, 1);
    expect(await node()).toBe(true);
    fence.stop();
  }
  fence = new Fence('', logger);
  expect(await node()).toBe(true);
});

test('a fenced node is live but not ready, and its startup resumes once the fence is removed', async () => {
  writeFileSync(path, 'true\n');
  fence = new Fence(path, logger, 1);
  const waiting = node();
  const request = async (page: string) => fetch(`http://127.0.0.1:${port}${page}`);
  expect((await vi.waitUntil(async () => request('/livez').catch(() => undefined), { timeout: 15_000 })).status).toBe(
    200,
  );
  const ready = await request('/readyz');
  expect([ready.status, await ready.text()]).toEqual([503, expect.stringContaining('fence')]);
  expect(await (await request('/metrics')).text()).toContain('\nshortlink_node_ready 0\n');
  writeFileSync(path, '');
  expect(await waiting).toBe(true);
  await expect(request('/livez')).rejects.toThrow('fetch failed');
});

test('a fenced node stops waiting on shutdown', async () => {
  writeFileSync(path, 'true');
  fence = new Fence(path, logger, 1);
  expect(await node(Promise.resolve())).toBe(false);
});

test('a fence that is set after startup is detected', async () => {
  fence = new Fence(path, logger, 1);
  const raised = fence.until(true);
  writeFileSync(path, 'true');
  await raised;
  expect(fence.isRaised).toBe(true);
});
