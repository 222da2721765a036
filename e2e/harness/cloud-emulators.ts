// SPDX-License-Identifier: Apache-2.0
// Starts emulators of Google Cloud Storage and Azure Blob Storage on the loopback interface. Always pass both `endpoint`
// and the credentials to a client, because the SDKs otherwise look for a metadata server and call the real service.
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installServer } from '../../tools/ci/s3-servers.ts';
import { freePort } from './ports.ts';
import { startServer } from './s3-server.ts';

export interface Emulator extends AsyncDisposable {
  /** The URL of an empty bucket. */
  readonly url: string;
  readonly endpoint: string;
  readonly secret: string;
  /** A directory with the layout of a mounted Secret. */
  readonly credentialsFile: string;
}

/** Returns a service account key that no real service knows. */
export function newGoogleKey(email = 'tests@example.invalid'): string {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 1024 });
  const pem = privateKey.export({ type: 'pkcs8', format: 'pem' });
  return JSON.stringify({ type: 'service_account', client_email: email, private_key_id: '1', private_key: pem });
}

export async function startEmulator(service: 'gs' | 'azure'): Promise<Emulator> {
  const directory = mkdtempSync(join(tmpdir(), `${service}-`));
  const port = await freePort();
  const { url, secretName, secret, stop } = await (service === 'gs' ? startFakeGcs : startAzurite)(port, directory);
  writeFileSync(join(directory, secretName), `${secret}\n`);
  return {
    url,
    endpoint: `http://127.0.0.1:${port}`,
    secret,
    credentialsFile: directory,
    [Symbol.asyncDispose]: async () => {
      await stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** fake-gcs-server accepts any credentials, and creates a bucket for each subdirectory of `-data`. */
async function startFakeGcs(port: number, directory: string) {
  mkdirSync(join(directory, 'chunks'));
  const stop = await startServer({
    program: await installServer('fake-gcs-server'),
    address: `127.0.0.1:${port}`,
    args: [
      '-scheme=http',
      '-host=127.0.0.1',
      `-port=${port}`,
      '-backend=memory',
      `-data=${directory}`,
      '-log-level=error',
    ],
    env: {},
  });
  return { url: 'gs://chunks', secretName: 'GOOGLE_CREDENTIALS', secret: newGoogleKey(), stop };
}

async function startAzurite(port: number) {
  const secret = randomBytes(64).toString('base64');
  const switches = ['--disableTelemetry', '--inMemoryPersistence', '--skipApiVersionCheck', '--silent'];
  const stop = await startServer({
    program: process.execPath,
    address: `127.0.0.1:${port}`,
    args: [await installServer('azurite'), '--blobHost', '127.0.0.1', '--blobPort', String(port), ...switches],
    env: { AZURITE_ACCOUNTS: `tests:${secret}` },
  });
  const { ContainerClient, StorageSharedKeyCredential } = await import('@azure/storage-blob');
  await new ContainerClient(
    `http://127.0.0.1:${port}/tests/chunks`,
    new StorageSharedKeyCredential('tests', secret),
  ).create();
  return { url: 'azure://tests/chunks', secretName: 'AZURE_STORAGE_KEY', secret, stop };
}
