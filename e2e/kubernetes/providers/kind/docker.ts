// SPDX-License-Identifier: Apache-2.0
import { run } from '../kubectl/run.ts';

export async function docker(...args: readonly string[]): Promise<string> {
  return (await run('docker', args, { limitMs: 300_000 })).trim();
}

/**
 * Enables IP forwarding on a kind machine, because node ports require it. Many network plugins enable forwarding only
 * when the machine's first pod starts, and the control plane may never run a pod.
 */
export async function enableForwarding(machine: string): Promise<void> {
  await docker('exec', machine, 'sysctl', '--write', 'net.ipv4.ip_forward=1');
}

/** Runs `docker inspect`. Returns undefined if it fails, usually because the object does not exist. */
export async function inspect(kind: 'image' | 'container', name: string, format: string): Promise<string | undefined> {
  try {
    return await docker(kind, 'inspect', '--format', format, name);
  } catch {
    return undefined;
  }
}
