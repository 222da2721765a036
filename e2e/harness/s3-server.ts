// SPDX-License-Identifier: Apache-2.0
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { installServer } from '../../tools/ci/s3-servers.ts';
import type { S3ServerKind } from '../../tools/ci/s3-servers.ts';
import { freePort } from './ports.ts';
import { eventually } from './wait.ts';

const bucket = 'chunks';
const region = 'us-east-1';
/** Fixed credentials are safe, because the servers listen only on the loopback interface. */
const credentials = { AWS_ACCESS_KEY_ID: 'shortlink-tests', AWS_SECRET_ACCESS_KEY: 'for-tests-only' } as const;
const startTimeoutMs = 120_000;
/**
 * A shell script that runs the server and stops it when standard input closes. The server therefore stops even if the
 * test process is killed.
 */
const supervisor = '"$@" & read -r _; kill $!; wait';

/** Returns the reason why an S3 server cannot be started on this machine, or undefined if it can be started. */
export function whyNoS3Servers(): string | undefined {
  const hasGo = spawnSync('go', ['version'], { stdio: 'ignore' }).status === 0;
  return hasGo ? undefined : 'Go is required to build the S3 servers, but it is not on the PATH';
}

/** The settings that a client needs to access a prefix in the server's bucket. */
export interface S3Location {
  readonly bucket: string;
  readonly prefix: string;
  readonly endpoint: string;
  readonly region: string;
  readonly pathStyle: boolean;
  readonly credentialsFile: string;
}

export interface S3Server {
  /** The access key ID and the secret access key, keyed by the names of their AWS environment variables. */
  readonly credentials: { readonly AWS_ACCESS_KEY_ID: string; readonly AWS_SECRET_ACCESS_KEY: string };
  /** The directory in which the server stores its objects as files. */
  readonly folder: string;
  place(prefix: string): S3Location;
  /** Stops the server, and keeps its data. */
  down(): Promise<void>;
  up(): Promise<void>;
  /** Stops the server, and deletes its data. */
  stop(): Promise<void>;
}

/** Starts a real S3 server with an empty bucket on a free port. The first call compiles the server. */
export async function startS3Server(kind: S3ServerKind): Promise<S3Server> {
  const program = await installServer(kind);
  const data = mkdtempSync(join(tmpdir(), `${kind}-`));
  const directory = join(data, 'objects');
  // Create the bucket. Both MinIO and versitygw treat a subdirectory as a bucket.
  mkdirSync(join(directory, bucket), { recursive: true });
  const credentialsFile = join(data, 'credentials');
  const lines = Object.entries(credentials).map(([name, value]) => `${name.toLowerCase()} = ${value}\n`);
  writeFileSync(credentialsFile, `[default]\n${lines.join('')}`);
  const address = `127.0.0.1:${await freePort()}`;
  const launch = { program, address, ...invocationOf(kind, address, directory) };
  let down = await startServer(launch);
  return {
    credentials,
    folder: directory,
    place: (prefix) => ({ bucket, prefix, endpoint: `http://${address}`, region, pathStyle: true, credentialsFile }),
    down: async () => down(),
    up: async () => {
      await down();
      down = await startServer(launch);
    },
    stop: async () => {
      await down();
      rmSync(data, { recursive: true, force: true });
    },
  };
}

/**
 * Writes a credentials file and returns its path. The credentials grant only the permissions in `policy`. MinIO issues
 * them through its AWS STS API.
 */
export async function limitedCredentials(server: S3Server, policy: string): Promise<string> {
  const { endpoint } = server.place('');
  const user = `${credentials.AWS_ACCESS_KEY_ID}:${credentials.AWS_SECRET_ACCESS_KEY}`;
  const fields = ['Action=AssumeRole', 'Version=2011-06-15', `Policy=${policy}`];
  const form = fields.flatMap((field) => ['--data-urlencode', field]);
  const signed = ['--aws-sigv4', `aws:amz:${region}:sts`, '--user', user];
  const { stdout } = await promisify(execFile)('curl', ['-sS', '--fail-with-body', ...signed, ...form, endpoint]);
  const value = (name: string): string => new RegExp(`<${name}>(.*?)</${name}>`).exec(stdout)?.[1] ?? '';
  const file = join(dirname(server.folder), 'limited-credentials');
  const lines = [
    `aws_access_key_id = ${value('AccessKeyId')}`,
    `aws_secret_access_key = ${value('SecretAccessKey')}`,
    `aws_session_token = ${value('SessionToken')}`,
  ];
  writeFileSync(file, lines.join('\n'));
  return file;
}

interface Invocation {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

function invocationOf(kind: S3ServerKind, address: string, directory: string): Invocation {
  const { AWS_ACCESS_KEY_ID: user, AWS_SECRET_ACCESS_KEY: password } = credentials;
  // With --iam-dir, versitygw rejects an unknown access key in the same way as AWS does.
  if (kind === 'versitygw')
    return {
      args: ['--port', address, '--region', region, '--quiet', '--iam-dir', dirname(directory), 'posix', directory],
      env: { ROOT_ACCESS_KEY: user, ROOT_SECRET_KEY: password },
    };
  // MINIO_CI_CD allows MinIO to store its data on the root file system.
  const switches = { MINIO_BROWSER: 'off', MINIO_UPDATE: 'off', MINIO_CI_CD: '1' };
  return {
    args: ['server', '--quiet', '--address', address, directory],
    env: { MINIO_ROOT_USER: user, MINIO_ROOT_PASSWORD: password, MINIO_REGION_NAME: region, ...switches },
  };
}

/** Starts the server and waits until it responds. Returns a function that stops the server. */
export async function startServer(launch: Invocation & { readonly program: string; readonly address: string }) {
  const { program, address, args, env } = launch;
  const child = spawn('/bin/sh', ['-c', supervisor, 'sh', program, ...args], {
    env: { ...process.env, ...env },
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  let output = '';
  child.stderr.on('data', (chunk: Buffer) => void (output = `${output}${chunk.toString()}`.slice(-4000)));
  const exited = once(child, 'exit');
  const stop = async (): Promise<void> => {
    child.stdin.destroy();
    await exited;
  };
  // MinIO returns 503 until it has loaded its buckets.
  const isServing = async (): Promise<boolean> => {
    const response = await fetch(`http://${address}/${bucket}`, { method: 'HEAD' }).catch(() => undefined);
    return response !== undefined && response.status !== 503;
  };
  try {
    await eventually('the server to respond', isServing, startTimeoutMs);
  } catch (cause) {
    await stop();
    throw new Error(`${program} did not start: ${output}`, { cause });
  }
  return stop;
}
