// SPDX-License-Identifier: Apache-2.0
import { createServer } from 'node:net';
import { platform } from 'node:os';
import { livePort, ports } from '../../../../operator/src/desired/names.ts';
import { replacePodNames } from './pod-network.ts';
import type { PodNetwork } from './pod-network.ts';

const hostsMax = 250;
const listeners = ['redirect', 'api', 'grpc', 'peer', 'ops'] as const;

/** Gives each pod its own loopback address, so that all pods can listen on the same ports, as in Kubernetes. */
export class Loopback implements PodNetwork {
  readonly host = '127.0.0.1';
  // TLS is disabled because certificates are issued for DNS names, and these pods have only IP addresses.
  readonly specs = { tls: { mode: 'Disabled' } };
  readonly #net: string;
  readonly #hosts = new Map<string, string>();

  constructor() {
    // Derive the subnet from the process ID, so that concurrent test runs do not collide.
    const run = 1 + (process.pid % 60_000);
    this.#net = `127.${16 + (Math.floor(run / 250) % 200)}.${run % 250}`;
  }

  of(name: string): string {
    const known = this.#hosts.get(name);
    if (known !== undefined) return known;
    if (this.#hosts.size >= hostsMax) throw new Error(`more than ${hostsMax} pods`);
    const address = `${this.#net}.${this.#hosts.size + 1}`;
    this.#hosts.set(name, address);
    return address;
  }

  enter(): readonly string[] {
    return [];
  }

  flags(pod: string, hasLive: boolean): readonly string[] {
    const flags = listeners.map((name) => `--${name}.address=${this.of(pod)}:${ports[name]}`);
    return hasLive ? [...flags, `--live.address=${this.of(pod)}:${livePort}`] : flags;
  }

  resolved(text: string): string {
    return replacePodNames(text, (_name, pod) => this.of(pod));
  }

  async whyNot(): Promise<string | undefined> {
    if (platform() !== 'linux') return 'only Linux has enough loopback addresses for all pods';
    const address = `${this.#net}.254`;
    for (const port of [...Object.values(ports), livePort]) {
      if (!(await isFree(address, port)))
        return `another program is listening on port ${port} on all addresses of this machine`;
    }
    return undefined;
  }
}

async function isFree(address: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, address, () => server.close(() => resolve(true)));
  });
}
