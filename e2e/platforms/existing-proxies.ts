// SPDX-License-Identifier: Apache-2.0
// Starts nginx or Traefik with the configuration of docs/operations/reverse-proxy.md, beside a website at example.org
// that responds 418 to everything. The console's host is `localhost`.
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { findNginx, startNginx } from '../harness/nginx.ts';
import { freePorts } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
import { docker } from '../kubernetes/providers/kind/docker.ts';
import { proxyImage } from '../kubernetes/proxies/proxy-images.ts';

export interface RunningProxy extends AsyncDisposable {
  readonly port: number;
  readonly httpPort: number;
}

function manual(file: string): string {
  return readFileSync(join(root, 'docs/operations', file), 'utf8').replaceAll('api.example.com', 'localhost');
}

/** Returns the first code block in this language after a heading of the guide. */
export function recipe(heading: string, language = 'sh'): string {
  const block = new RegExp(`# ${heading}\n.*?\`{3}${language}\n(.*?)\`{3}`, 's');
  return defined(block.exec(manual('reverse-proxy.md'))?.[1], `the code under "${heading}"`);
}

/** `folder` contains the certificate, and `withPorts` replaces the documented ports with the published ones. */
export async function nginxOnHost(folder: string, withPorts: (text: string) => string): Promise<RunningProxy> {
  const program = await findNginx();
  if ('why' in program) throw new Error(program.why);
  const website = `server {
    listen 443 ssl http2;
    server_name example.org;
    ssl_certificate /etc/ssl/shortlink.pem;
    ssl_certificate_key /etc/ssl/shortlink.key;
    large_client_header_buffers 4 16k;
    location / { return 418; }
    location ~ [.]pdf$ { return 418; }
    ${recipe('Links under a path', 'nginx')}
  }`;
  const site = withPorts(manual('nginx.conf').replaceAll(/^ *server 127\.0\.0\.1:\d+[12] .*\n/gm, ''));
  return startNginx(program.path, { folder, basePort: 7400, prefix: '', edited: site + website });
}

export async function traefikInContainer(folder: string, network: string): Promise<RunningProxy> {
  const website = {
    tls: { certificates: [{ certFile: '/tls/shortlink.pem', keyFile: '/tls/shortlink.key' }] },
    // Traefik's default priority is the length of the rule.
    http: { routers: { website: { rule: 'Host(`example.org`)', priority: 200, tls: {}, service: 'noop@internal' } } },
  };
  const files = {
    shortlink: manual('traefik.yaml'),
    path: recipe('Links under a path', 'yaml'),
    website: JSON.stringify(website, undefined, 2),
  };
  const routes = mkdtempSync(join(folder, 'traefik-'));
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(routes, `${name}.yaml`), text.replaceAll('certResolver: letsencrypt', ''));
  const [port = 0, httpPort = 0] = await freePorts(2);
  const name = `${network}-traefik`;
  await docker(
    'run',
    '--detach',
    `--name=${name}`,
    `--network=${network}`,
    `--publish=127.0.0.1:${port}:443`,
    `--publish=127.0.0.1:${httpPort}:80`,
    `--volume=${folder}:/tls:ro`,
    `--volume=${routes}:/routes:ro`,
    await proxyImage('traefik'),
    '--entryPoints.web.address=:80',
    '--entryPoints.websecure.address=:443',
    '--providers.file.directory=/routes',
    '--global.checkNewVersion=false',
  );
  return { port, httpPort, [Symbol.asyncDispose]: async () => void (await docker('rm', '--force', name)) };
}
