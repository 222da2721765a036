// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { waitUntilReady } from '../machine/processes.ts';
import type { Processes, ProgramToStart } from '../machine/processes.ts';

export interface NginxPlan {
  readonly command: string;
  readonly directory: string;
  readonly port: number;
}

export interface Nginx {
  /** `http://host:port` */
  readonly url: string;
  readonly pids: readonly number[];
}

const startTimeoutMs = 10_000;

/**
 * Configures nginx to redirect with minimal work. It uses one worker and persistent connections, writes no access log,
 * and derives the destination from the request path.
 */
export function nginxConfig(directory: string, port: number): string {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  return `daemon off;
# One process that both listens and serves.
master_process off;
worker_processes 1;
pid ${directory}/nginx.pid;
error_log stderr crit;
events { worker_connections 4096; }
http {
  access_log off;
  keepalive_requests 1000000000;
  keepalive_timeout 600s;
  server_tokens off;
${temporary.map((name) => `  ${name}_temp_path ${directory}/${name};`).join('\n')}
  server {
    listen 127.0.0.1:${port};
    location / {
      add_header Cache-Control "private, max-age=30";
      return 302 https://www.example.com/a-path-of-an-ordinary-length-for-a-link$uri;
    }
  }
}
`;
}

export async function startNginx(processes: Processes, plan: NginxPlan): Promise<Nginx> {
  const directory = resolve(plan.directory);
  mkdirSync(directory, { recursive: true });
  const config = join(directory, 'nginx.conf');
  writeFileSync(config, nginxConfig(directory, plan.port));
  const program: ProgramToStart = {
    command: plan.command,
    args: ['-p', directory, '-c', config, '-e', 'stderr'],
    logFile: join(directory, 'nginx.log'),
  };
  const child = processes.start(program);
  const url = `http://127.0.0.1:${plan.port}`;
  await waitUntilReady(child, program, { timeoutMs: startTimeoutMs, ready: async () => isResponding(url) });
  return { url, pids: child.pid === undefined ? [] : [child.pid] };
}

/** Returns whether the server responds with a redirect. */
export async function isResponding(url: string): Promise<boolean> {
  try {
    const response = await fetch(`${url}/probe`, { redirect: 'manual' });
    await response.body?.cancel();
    return response.status === 302;
  } catch {
    return false;
  }
}
