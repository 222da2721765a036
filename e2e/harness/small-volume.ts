// SPDX-License-Identifier: Apache-2.0
// Creates a small file system that a test can fill. It is mounted in a private namespace, which needs no privileges and
// disappears with the test process. Other processes reach it through /proc.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';

export interface SmallVolume extends Disposable {
  readonly path: string;
}

const script = 'mount -t tmpfs -o size=512m volume "$0" && echo mounted && exec cat';
const args = ['--user', '--map-root-user', '--mount', 'sh', '-c', script, tmpdir()];

/** Returns the reason why `smallVolume` does not work on this machine, or undefined if it works. */
export function whyNoSmallVolume(): string | undefined {
  const { status, error, stderr } = spawnSync('unshare', args);
  return status === 0 ? undefined : `cannot mount a private file system: ${error?.message ?? String(stderr)}`;
}

export async function smallVolume(): Promise<SmallVolume> {
  const holder = spawn('unshare', args, { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(holder.stdout, 'data', { signal: AbortSignal.timeout(30_000) });
  return { path: `/proc/${holder.pid}/root${tmpdir()}`, [Symbol.dispose]: () => void holder.stdin.end() };
}
