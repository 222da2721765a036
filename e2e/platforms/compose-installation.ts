// SPDX-License-Identifier: Apache-2.0
// Runs deploy/compose with real Docker, under a project name and with a backup directory of its own.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { freePorts } from '../harness/ports.ts';
import { root as projectRoot } from '../harness/program.ts';
import { eventually } from '../harness/wait.ts';
import { run, runWithOutput } from '../kubernetes/providers/kubectl/run.ts';
import { composeCommand, proxyImage } from '../kubernetes/proxies/proxy-images.ts';

export const buildLimitMs = 2 * 3_600_000;

export interface ComposeInstallation extends AsyncDisposable {
  readonly project: string;
  /** The variables that a user would put in `.env`. Tests may change them. */
  readonly env: Record<string, string>;
  /** The loopback ports that stand for 443 and 80. */
  readonly port: number;
  readonly httpPort: number;
  readonly compose: (...args: readonly string[]) => Promise<string>;
  /** Runs commands of the manual in `directory`, with `docker compose` standing for this installation. */
  readonly shell: (script: string) => Promise<string>;
  /** The value of BACKUP_DIR. */
  readonly directory: string;
  readonly adminToken: () => Promise<string>;
  /** Runs the CLI in the node's container, with the admin token. */
  readonly shortlink: (...args: readonly string[]) => Promise<string>;
  readonly rootCertificate: () => Promise<Buffer>;
}

/** Builds the node image from this checkout, unless E2E_TAG names one that exists. */
export async function currentImage(): Promise<string> {
  const tag = process.env['E2E_TAG'];
  const image = `shortlink/node:${tag ?? 'compose'}`;
  const build = ['build', '--target=node', `--tag=${image}`, '.'];
  if (tag === undefined) await runWithOutput('docker', build, { limitMs: buildLimitMs, env: { DOCKER_BUILDKIT: '1' } });
  return image;
}

/** @param network an existing Docker network, to use instead of one that belongs to the installation. */
export async function composeInstallation(image: string, network?: string): Promise<ComposeInstallation> {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-compose-'));
  const project = basename(directory).toLowerCase();
  const [port = 0, httpPort = 0] = await freePorts(2);
  const override = join(directory, 'override.yaml');
  const overrides = [
    'services:',
    `  caddy: { ports: !override ['127.0.0.1:${port}:443', '127.0.0.1:${httpPort}:80'] }`,
    "  node: { environment: { SHORTLINK_REDIRECT_MISSES_PER_MINUTE: '20' } }",
    ...(network === undefined ? [] : [`networks: { default: !override { name: ${network}, external: true } }`]),
  ];
  writeFileSync(override, overrides.join('\n'));
  const [program, ...programArgs] = await composeCommand();
  const env = {
    COMPOSE_PROJECT_NAME: project,
    LINKS_HOST: 'go.test',
    CONSOLE_HOST: 'localhost',
    CADDY_OPTIONS: 'local_certs',
    CADDY_IMAGE: await proxyImage('caddy'),
    NODE_IMAGE: image,
    BACKUP_DIR: directory,
  };
  const files = ['--file', join(projectRoot, 'deploy/compose/compose.yaml'), '--file', override];
  const compose = async (...args: readonly string[]): Promise<string> =>
    (await run(program, [...programArgs, ...files, ...args], { env, limitMs: 600_000 })).trim();
  const adminToken = async (): Promise<string> => compose('exec', '-T', 'node', 'cat', '/data/admin-token');
  return {
    project,
    env,
    port,
    httpPort,
    compose,
    directory,
    shell: async (script) => {
      const command = [program, ...programArgs, ...files].map((word) => `'${word}'`).join(' ');
      const prologue = `cd '${directory}'; docker() { shift; command ${command} "$@"; }`;
      return run('sh', ['-ec', `${prologue}\n${script}`], { env, limitMs: 600_000 });
    },
    adminToken,
    shortlink: async (...args) =>
      compose('exec', '-T', '-e', `SHORTLINK_TOKEN=${await adminToken()}`, 'node', 'shortlink', ...args),
    rootCertificate: async () => {
      const root = join(directory, 'root.crt');
      const copy = async (): Promise<string> => compose('cp', 'caddy:/data/caddy/pki/authorities/local/root.crt', root);
      await eventually('the root certificate', async () => (await copy().catch(() => false)) !== false);
      return readFileSync(root);
    },
    [Symbol.asyncDispose]: async () => {
      // The backups belong to the container's user.
      await compose('run', '--rm', '--entrypoint', 'find', 'backup-directory', '/backups', '-mindepth', '1', '-delete');
      await compose('down', '--volumes');
      rmSync(directory, { recursive: true });
    },
  };
}
