// SPDX-License-Identifier: Apache-2.0
// Runs nginx with the configuration from the manual, changing only addresses, file paths and the path prefix.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { findOnPath, unpackPackage } from './debian-package.ts';
import { freePorts } from './ports.ts';
import { root } from './program.ts';
import { eventually } from './wait.ts';

export interface Nginx extends AsyncDisposable {
  /** The proxy's URL, including the path prefix. */
  readonly url: string;
  /** The loopback ports that stand for 443 and 80. */
  readonly port: number;
  readonly httpPort: number;
  readonly accessLog: () => string;
  readonly errorLog: () => string;
}

interface NginxOptions {
  /** The directory that contains shortlink.pem and shortlink.key. */
  readonly folder: string;
  /** The base port of a three-node cluster. */
  readonly basePort: number;
  readonly prefix: string;
  /** Uncomments the lines that serve the APIs of YOURLS and Shlink on the host of the links. */
  readonly hasCompatibility?: boolean;
  /** An edited copy of the documented file. */
  readonly edited?: string;
}

const documentedBasePort = 7400;

export async function findNginx(): Promise<{ readonly path: string } | { readonly why: string }> {
  const path = findOnPath('nginx');
  if (path !== undefined) return { path };
  const unpacked = await unpackPackage('nginx');
  return 'why' in unpacked ? unpacked : { path: join(unpacked.folder, 'usr/sbin/nginx') };
}

export async function startNginx(
  program: string,
  { folder: directory, basePort, prefix, hasCompatibility = false, edited }: NginxOptions,
): Promise<Nginx> {
  const work = mkdtempSync(join(directory, 'nginx-'));
  const [port = 0, httpPort = 0] = await freePorts(2);
  const site = (edited ?? readFileSync(join(root, 'docs/operations/nginx.conf'), 'utf8'))
    .replaceAll(/(?<=server 127\.0\.0\.1:)\d+/g, (documented) =>
      String(Number(documented) - documentedBasePort + basePort),
    )
    .replaceAll('listen 443', `listen 127.0.0.1:${port}`)
    .replaceAll('listen 80', `listen 127.0.0.1:${httpPort}`)
    .replaceAll('/etc/ssl', directory)
    .replaceAll('/var/log/nginx', work)
    .replaceAll('# "~', hasCompatibility ? '"~' : '$&')
    .replace(/(?<=prefix "";\s+)location \//, `location ${prefix}/`)
    .replace('prefix "";', `prefix "${prefix}";`);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  // If nginx starts as root, its workers must also run as root. By default, they switch to a user that cannot read the
  // directory.
  const user = userInfo().uid === 0 ? 'user root;' : '';
  writeFileSync(
    join(work, 'nginx.conf'),
    `${user} daemon off; error_log stderr; pid nginx.pid; events {}\nhttp { access_log shortlink.log; ${temporary.join(' ')}\n${site}}`,
  );
  const child = spawn(program, ['-p', work, '-c', 'nginx.conf', '-e', 'stderr'], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let errors = '';
  child.stderr.on('data', (text: Buffer) => void (errors += text.toString()));
  const exited = once(child, 'exit');
  await eventually('nginx to start', () => {
    if (child.exitCode !== null) throw new Error(`nginx exited: ${errors}`);
    return existsSync(join(work, 'nginx.pid'));
  });
  return {
    url: `https://127.0.0.1:${port}${prefix}`,
    port,
    httpPort,
    accessLog: () => readFileSync(join(work, 'shortlink.log'), 'utf8'),
    errorLog: () => errors,
    [Symbol.asyncDispose]: async () => {
      child.kill();
      await exited;
    },
  };
}
