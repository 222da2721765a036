// SPDX-License-Identifier: Apache-2.0
// Runs nginx or Apache on the loopback interface with a given configuration.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { unpackPackage } from './debian-package.ts';
import { freePort } from './ports.ts';
import { eventually } from './wait.ts';

export interface WebServer extends AsyncDisposable {
  readonly port: number;
}

/** Returns the server's configuration. The function may also write files to `directory`. */
type Configure = (directory: string, port: number) => string;

/** Finds Apache. The returned `root` is the directory in which its package is unpacked. */
export async function findApache(): Promise<{ readonly root: string } | { readonly why: string }> {
  const unpacked = await unpackPackage('apache2-bin');
  return 'why' in unpacked ? unpacked : { root: unpacked.folder };
}

/** Starts nginx. `configure` returns the content of the `http` block. */
export async function startNginxWith(program: string, configure: Configure): Promise<WebServer> {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  return start(
    (directory, port) =>
      `daemon off; pid server.pid; events {}\nhttp { access_log off; ${temporary.join(' ')}\n${configure(directory, port)}}`,
    (directory) =>
      spawn(program, ['-p', directory, '-c', 'server.conf', '-e', 'stderr'], { stdio: ['ignore', 'ignore', 'pipe'] }),
  );
}

export async function startApacheWith(root: string, configure: Configure): Promise<WebServer> {
  const modules =
    'mpm_event alias rewrite authn_core authn_file auth_basic authz_core authz_host authz_user access_compat';
  const loads = modules
    .split(' ')
    .map((name) => `LoadModule ${name}_module ${root}/usr/lib/apache2/modules/mod_${name}.so`);
  const env = { LD_LIBRARY_PATH: globSync(join(root, 'usr/lib/*-linux-*')).join(':') };
  const common = 'PidFile server.pid\nErrorLog error.log\nServerName localhost\nUser #65534\nGroup #65534';
  return start(
    (directory, port) => [...loads, common, `Listen 127.0.0.1:${port}`, configure(directory, port)].join('\n'),
    // Run Apache in its own process group, because it signals the whole group when it stops.
    (directory) =>
      spawn(join(root, 'usr/sbin/apache2'), ['-d', directory, '-f', 'server.conf', '-DFOREGROUND'], {
        env,
        detached: true,
        stdio: ['ignore', 'ignore', 'pipe'],
      }),
  );
}

async function start(
  configure: Configure,
  launch: (directory: string) => ReturnType<typeof spawn>,
): Promise<WebServer> {
  const [directory, port] = [mkdtempSync(join(tmpdir(), 'shortlink-web-')), await freePort()];
  // When the server starts as root, its workers switch to another user, who must be able to read the directory.
  chmodSync(directory, 0o755);
  writeFileSync(join(directory, 'server.conf'), configure(directory, port));
  const child = launch(directory);
  let errors = '';
  child.stderr?.on('data', (text: Buffer) => void (errors += text.toString()));
  const exited = once(child, 'close').finally(() => rmSync(directory, { recursive: true }));
  await eventually('the server to start', () => child.exitCode !== null || existsSync(join(directory, 'server.pid')));
  if (child.exitCode !== null) await exited.then(async () => Promise.reject(new Error(`the server exited: ${errors}`)));
  return {
    port,
    [Symbol.asyncDispose]: async () => {
      child.kill();
      await exited;
    },
  };
}
