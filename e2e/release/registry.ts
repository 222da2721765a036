// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, mkdtempSync, copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { programs } from '../harness/conda-package.ts';
import { docker } from '../kubernetes/providers/kind/docker.ts';
import { run } from '../kubernetes/providers/kubectl/run.ts';

const version = 'v0.22.1';
const port = 5000;
const buildLimitMs = 20 * 60_000;
/**
 * A script that makes containerd read registry settings from /etc/containerd/certs.d. This is already the default in
 * kind 0.20 and newer.
 */
const readRegistries = `grep -q config_path /etc/containerd/config.toml || {
  printf '[plugins."io.containerd.grpc.v1.cri".registry]\\nconfig_path = "/etc/containerd/certs.d"\\n' >>/etc/containerd/config.toml
  systemctl restart containerd
}`;
/** The directory that contains the crane binary. crane serves as both the registry and its client. */
export const craneDirectory: string = join(programs, 'bin');

/** An image registry that runs in a container on the `kind` Docker network. */
export class Registry implements AsyncDisposable {
  /** The registry's address on the host. */
  readonly address: string;
  readonly #container: string;

  private constructor(container: string, address: string) {
    this.#container = container;
    this.address = address;
  }

  static async start(container: string): Promise<Registry> {
    const image = await buildImage();
    await docker('run', '--detach', '--name', container, '--network', 'kind', '--publish', `127.0.0.1::${port}`, image);
    return new Registry(container, await docker('port', container, `${port}/tcp`));
  }

  /** Lets the machines of a kind cluster pull images whose names start with `address`. */
  async exposeTo(machines: readonly string[]): Promise<void> {
    const directory = mkdtempSync(join(tmpdir(), 'shortlink-hosts-'));
    const text = `[host."http://${this.#container}:${port}"]\ncapabilities = ["pull", "resolve"]\n`;
    writeFileSync(join(directory, 'hosts.toml'), text);
    const target = `/etc/containerd/certs.d/${this.address}`;
    for (const machine of machines) {
      await docker('exec', machine, 'mkdir', '-p', target);
      await docker('cp', join(directory, 'hosts.toml'), `${machine}:${target}/hosts.toml`);
      await docker('exec', machine, 'sh', '-ec', readRegistries);
    }
    rmSync(directory, { recursive: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await docker('rm', '--force', '--volumes', this.#container);
  }
}

async function buildImage(): Promise<string> {
  mkdirSync(craneDirectory, { recursive: true });
  const module = `github.com/google/go-containerregistry/cmd/crane@${version}`;
  const env = { CGO_ENABLED: '0', GOBIN: craneDirectory, GOFLAGS: '' };
  await run('go', ['install', '-trimpath', module], { limitMs: buildLimitMs, env });
  const tag = `shortlink/e2e-registry:${version}`;
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-registry-'));
  const command = ['/crane', 'registry', 'serve', '--address', `:${port}`];
  try {
    copyFileSync(join(craneDirectory, 'crane'), join(directory, 'crane'));
    writeFileSync(
      join(directory, 'Dockerfile'),
      `FROM scratch\nCOPY crane /crane\nENTRYPOINT ${JSON.stringify(command)}\n`,
    );
    await docker('build', '--quiet', '--tag', tag, directory);
    return tag;
  } finally {
    rmSync(directory, { recursive: true });
  }
}
