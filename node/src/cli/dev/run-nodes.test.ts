// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert } from '@shortlink/common/assert.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

const worker = join(import.meta.dirname, 'testing', 'dev-worker.ts');
const limits = { timeout: 60_000 };
let data: string;
let dev: ChildProcess;
let output: string;

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'run-nodes-'));
  output = '';
  const ports = ['redirect', 'api', 'grpc', 'peer', 'ops'].flatMap((name) => ['--set', `${name}.address=127.0.0.1:0`]);
  const argv = [worker, 'dev', '--nodes', '3', '--data', data, ...ports];
  dev = spawn(process.execPath, argv, { stdio: ['ignore', 'pipe', 'pipe'] });
  dev.stderr?.on('data', (text: Buffer) => (output += text.toString()));
});
afterEach(() => {
  dev.kill('SIGKILL');
  rmSync(data, { recursive: true, force: true });
});

function pidOf(index: number): number {
  const pid = Number(readFileSync(join(data, `node${index}`, 'pid'), 'utf8'));
  // A signal sent to PID 0 would reach this process and its whole process group.
  assert(pid > 0, 'the pid file must contain a process ID');
  return pid;
}

async function until(condition: () => boolean): Promise<void> {
  await vi.waitUntil(condition, limits);
}

test('the launcher survives node exits, a deleted node directory and a closed stdout', limits, async () => {
  await vi.waitFor(() => [0, 1, 2].map(pidOf), limits);
  const [first, second] = [pidOf(0), pidOf(1)];
  dev.stdout?.destroy();
  rmSync(join(data, 'node0'), { recursive: true });
  process.kill(first, 'SIGKILL');
  await until(() => output.includes('node0 ended (SIGKILL); the other nodes are still running; its directory'));
  process.kill(second, 'SIGKILL');
  await until(() =>
    output.includes('node1 ended (SIGKILL); the other nodes are still running; restart it with: shortlink node'),
  );
  expect(() => process.kill(pidOf(2), 0)).not.toThrow();
  const ended = once(dev, 'exit');
  dev.kill('SIGTERM');
  expect(await ended).toEqual([0, null]);
  expect(output).not.toMatch(/^ +at /m);
});

test('on shutdown, no node exits until all nodes have flushed their counts', limits, async () => {
  await vi.waitFor(() => [0, 1, 2].map(pidOf), limits);
  const ended = once(dev, 'exit');
  dev.kill('SIGINT');
  await ended;
  expect(readFileSync(join(data, 'steps'), 'utf8')).toBe('flush flush flush exit exit exit ');
});

test('if only one node is stopped, it exits without waiting for the other nodes', limits, async () => {
  await vi.waitFor(() => [0, 1, 2].map(pidOf), limits);
  process.kill(pidOf(1), 'SIGTERM');
  await until(() => output.includes('node1 ended'));
  expect(output).toContain('node1 ended (exit code 0)');
});

test('the launcher fails if a node fails during the shutdown, and shows its message', limits, async () => {
  await vi.waitFor(() => [0, 1, 2].map(pidOf), limits);
  writeFileSync(join(data, 'node1', 'fails'), '');
  const ended = once(dev, 'close');
  dev.stdout?.resume();
  dev.kill('SIGTERM');
  expect(await ended).toEqual([1, null]);
  expect(output).toMatch(/node1 did not stop cleanly \(exit code 1\), so keep .*node1\n.* no final checkpoint/);
  expect(output).not.toMatch(/node[02] did not/);
});
