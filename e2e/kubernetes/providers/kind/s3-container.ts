// SPDX-License-Identifier: Apache-2.0
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installServer, storageServers } from '../../../../tools/ci/s3-servers.ts';
import type { ObjectStore } from '../../contract/provider.ts';
import { docker, inspect } from './docker.ts';

/** versitygw is an S3 server that keeps objects as files and needs only one container. */
const { version } = storageServers.versitygw;
const published = `versity/versitygw:${version}`;
const program = '/usr/local/bin/versitygw';
const entrypoint = `ENTRYPOINT ["${program}"]`;
const port = 7070;
const bucket = 'chunks';
const region = 'us-east-1';
/** Test-only credentials. The server runs only during the tests, on their private network. */
const credentials = { AWS_ACCESS_KEY_ID: 'shortlink-e2e', AWS_SECRET_ACCESS_KEY: 'of-the-tests-only' } as const;

/** Starts the server on a Docker network, where pods and containers reach it by its container name. */
export async function startS3Container(
  cluster: string,
  network = 'kind',
): Promise<Omit<ObjectStore, 'stop' | 'start'>> {
  const name = containerOf(cluster);
  if ((await inspect('container', name, '{{.State.Running}}')) === undefined) {
    const env = ['-e', `ROOT_ACCESS_KEY=${credentials.AWS_ACCESS_KEY_ID}`];
    env.push('-e', `ROOT_SECRET_KEY=${credentials.AWS_SECRET_ACCESS_KEY}`);
    const args = ['--port', `:${port}`, '--region', region, '--quiet', '--iam-dir', '/data/iam', 'posix'];
    const image = await imageWithBucket();
    await docker('run', '-d', '--name', name, '--network', network, ...env, image, ...args, '/data/objects');
  }
  await docker('start', name);
  return { bucket, endpoint: `http://${name}:${port}`, region, credentials };
}

export async function removeS3Container(cluster: string): Promise<void> {
  await docker('rm', '--force', '--volumes', containerOf(cluster));
}

export function s3Container(cluster: string, store: Omit<ObjectStore, 'stop' | 'start'>): ObjectStore {
  const name = containerOf(cluster);
  return {
    ...store,
    stop: async () => void (await docker('stop', '--time', '1', name)),
    start: async () => void (await docker('start', name)),
  };
}

function containerOf(cluster: string): string {
  return `${cluster}-s3`;
}

/** Builds an image that contains an empty directory, which the server treats as a bucket. */
async function imageWithBucket(): Promise<string> {
  const tag = `shortlink/e2e-s3:${version}`;
  if ((await inspect('image', tag, '{{.Id}}')) !== undefined) return tag;
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-s3-image-'));
  try {
    mkdirSync(join(directory, 'data', 'iam'), { recursive: true });
    mkdirSync(join(directory, 'data', 'objects', bucket), { recursive: true });
    const lines = await serverLines(directory);
    writeFileSync(join(directory, 'Dockerfile'), [...lines, 'COPY data /data', 'VOLUME /data', ''].join('\n'));
    await docker('build', '--quiet', '--tag', tag, directory);
    return tag;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/**
 * Returns the Dockerfile lines that install the S3 server. The server normally comes from its published image. If no
 * registry is reachable, the server is compiled with Go.
 */
async function serverLines(directory: string): Promise<readonly string[]> {
  try {
    if ((await inspect('image', published, '{{.Id}}')) === undefined) await docker('pull', '--quiet', published);
    return [`FROM ${published}`, entrypoint];
  } catch {
    copyFileSync(await installServer('versitygw'), join(directory, 'versitygw'));
    return ['FROM scratch', `COPY versitygw ${program}`, entrypoint];
  }
}
