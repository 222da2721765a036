// SPDX-License-Identifier: Apache-2.0
// A Bash session on a private network that has no route to the outside. The scripts in `machines` add machines to that
// network. The session is process 1 of its namespace, so every machine and server stops with it.
import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { systemPath } from './installation.ts';

const namespaces = ['--net', '--mount', '--pid', '--mount-proc', '--kill-child'];
export const workstationAddress = '10.0.0.254';

/** The machines create users, so a user namespace with a single ID is not enough. */
export function canCreateMachines(): boolean {
  return spawnSync('unshare', [...namespaces, 'ip', 'link', 'add', 'type', 'veth']).status === 0;
}

export class Workstation {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'shortlink-workstation-'));
  readonly #shell: ChildProcessByStdio<Writable, Readable, null>;
  readonly #completions: AsyncIterator<string>;
  readonly #closed: Promise<unknown>;

  constructor() {
    const path = `${join(import.meta.dirname, 'machines')}:${systemPath}:/usr/sbin:/sbin`;
    const npm = { npm_config_offline: 'true', npm_config_update_notifier: 'false' };
    this.#shell = spawn('unshare', [...namespaces, 'bash', '--norc', '-euo', 'pipefail'], {
      cwd: this.directory,
      env: { PATH: path, MACHINE_PATH: path, HOME: this.directory, MACHINES: join(this.directory, 'machines'), ...npm },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#completions = createInterface({ input: this.#shell.stdout })[Symbol.asyncIterator]();
    this.#closed = once(this.#shell, 'close');
  }

  /** Creates the network, with a machine for each host name and address. */
  async createMachines(addresses: Readonly<Record<string, string>>): Promise<void> {
    await this.run(`
      ip link set lo up
      ip link add bridge0 address 02:00:00:00:00:fe type bridge
      ip address add ${workstationAddress}/24 dev bridge0
      ip link set bridge0 up
      mkdir "$MACHINES"
      echo '127.0.0.1 localhost' > "$MACHINES/hosts"
      mount --bind "$MACHINES/hosts" /etc/hosts`);
    const machines = Object.entries(addresses);
    for (const [host, address] of machines) await this.run(`echo '${address} ${host}' >> "$MACHINES/hosts"`);
    for (const [host, address] of machines) await this.run(`new-machine ${host} ${address}`);
  }

  /**
   * Runs a script in the session, and returns its output.
   * @throws if a command fails, which also closes the session.
   */
  async run(script: string): Promise<string> {
    writeFileSync(join(this.directory, 'script'), script);
    this.#shell.stdin.write('. ~/script < /dev/null > ~/output 2>&1; echo\n');
    const { done } = await this.#completions.next();
    const output = readFileSync(join(this.directory, 'output'), 'utf8');
    if (done === true) throw new Error(`this script failed:\n${script}\n${output}`);
    return output;
  }

  /** The logs of all machines' services. */
  get journals(): string[] {
    return globSync(join(this.directory, 'machines/*/journal')).map((file) => readFileSync(file, 'utf8'));
  }

  async remove(): Promise<void> {
    this.#shell.kill('SIGKILL');
    await this.#closed;
    rmSync(this.directory, { recursive: true, maxRetries: 5 });
  }
}
