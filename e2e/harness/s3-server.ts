// SPDX-License-Identifier: Apache-2.0
import { execFile, execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from './ports.ts';
import { root } from './program.ts';
import { eventually } from './wait.ts';

export type S3ServerKind = 'versitygw' | 'minio';

/** Folder of the scripts that build and start real S3 servers. */
const folder = process.env['S3_SERVERS'] ?? join(root, '..', 'shared', 's3');
const bucket = 'chunks';
/** Long, because the first start compiles the server and its dependencies. */
const startTimeoutMs = 25 * 60_000;

/** Returns why no S3 server can be started here; undefined when one can. */
export function whyNoS3Servers(): string | undefined {
  if (!existsSync(join(folder, 'up'))) return `there is no ${join(folder, 'up')}, which starts S3 servers`;
  try {
    execFileSync('go', ['version'], { stdio: 'ignore' });
    return undefined;
  } catch {
    return 'the Go toolchain, which builds S3 servers, is not on the PATH';
  }
}

/** What a client needs to use a prefix in the server's bucket. */
export interface S3Place {
  readonly bucket: string;
  readonly prefix: string;
  readonly endpoint: string;
  readonly region: string;
  readonly pathStyle: boolean;
  readonly credentialsFile: string;
}

export interface S3Server {
  /** The access key, under the names of the environment variables of AWS. */
  readonly credentials: { readonly AWS_ACCESS_KEY_ID: string; readonly AWS_SECRET_ACCESS_KEY: string };
  /** Folder below which the server keeps its objects as files. */
  readonly folder: string;
  place(prefix: string): S3Place;
  /** Ends the process; its data stays. */
  down(): Promise<void>;
  up(): Promise<void>;
  /** Ends the process and removes its data. */
  stop(): Promise<void>;
}

/** Starts a server with an empty bucket on a free port of the loopback. */
export async function startS3Server(kind: S3ServerKind): Promise<S3Server> {
  const data = mkdtempSync(join(tmpdir(), `${kind}-`));
  const port = String(await freePort());
  const run = async (script: 'up' | 'down', ...args: readonly string[]): Promise<string> => {
    const argv = [kind, '--port', port, ...args];
    return (await promisify(execFile)(join(folder, script), argv, { timeout: startTimeoutMs })).stdout;
  };
  endWithThisProcess(kind, port);
  const up = async (attemptsLeft = 3): Promise<string> => {
    try {
      return await run('up', '--data', join(data, 'objects'), '--bucket', bucket);
    } catch (error) {
      if (attemptsLeft === 1 || !(await isOnlyLate(String(error), port))) throw error;
      return up(attemptsLeft - 1);
    }
  };
  const settings = new Map((await up()).split('\n').map((line) => line.split('=', 2) as [string, string]));
  const value = (name: string): string => settings.get(name) ?? '';
  const credentials = {
    AWS_ACCESS_KEY_ID: value('S3_ACCESS_KEY_ID'),
    AWS_SECRET_ACCESS_KEY: value('S3_SECRET_ACCESS_KEY'),
  };
  const credentialsFile = join(data, 'credentials');
  writeFileSync(
    credentialsFile,
    `[default]\n${Object.entries(credentials)
      .map(([name, text]) => `${name.toLowerCase()} = ${text}`)
      .join('\n')}\n`,
  );
  return {
    credentials,
    folder: join(data, 'objects'),
    place: (prefix) => ({
      bucket,
      prefix,
      endpoint: value('S3_ENDPOINT'),
      region: value('S3_REGION'),
      pathStyle: true,
      credentialsFile,
    }),
    down: async () => void (await run('down')),
    up: async () => void (await up()),
    stop: async () => {
      await run('down');
      rmSync(data, { recursive: true, force: true });
    },
  };
}

/**
 * On a busy machine `up` gives up too early in two ways: it takes a process that has not begun yet for one that has
 * ended, and it asks MinIO for a bucket while that still answers 503. Once the server serves, `up` only adds the bucket.
 */
async function isOnlyLate(complaint: string, port: string): Promise<boolean> {
  if (!/ended at once|HTTP 503/.test(complaint)) return false;
  const status = async (): Promise<number> =>
    (await fetch(`http://127.0.0.1:${port}/${bucket}`, { method: 'HEAD' })).status;
  const serves = async (): Promise<boolean> => (await status().catch(() => 503)) !== 503;
  const [waited] = await Promise.allSettled([eventually('the S3 server to serve', serves)]);
  return waited.status === 'fulfilled';
}

/**
 * Starts a shell that ends the server when this process is gone, because the server would outlive tests that are
 * killed.
 */
function endWithThisProcess(kind: S3ServerKind, port: string): void {
  const script = 'while kill -0 "$1" 2>/dev/null; do sleep 1; done; exec "$2" "$3" --port "$4"';
  const args = ['-c', script, 'sh', String(process.pid), join(folder, 'down'), kind, port];
  spawn('/bin/sh', args, { stdio: 'ignore', detached: true }).unref();
}
