// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { ContainerClient, ContainerSASPermissions, StorageSharedKeyCredential } from '@azure/storage-blob';
import { utf8 } from '@shortlink/common/bytes.ts';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { startEmulator } from '../../../../e2e/harness/cloud-emulators.ts';
import type { Emulator } from '../../../../e2e/harness/cloud-emulators.ts';
import { whyNoS3Servers } from '../../../../e2e/harness/s3-server.ts';
import { runCli } from '../../cli/testing/fake-io.ts';
import { describeObjectStoreContract } from '../../ports/testing/object-store-contract.ts';
import { bodyOf, call, namesIn, putText } from '../../ports/testing/object-store-kit.ts';
import { openObjectStore } from './open-object-store.ts';
import type { ObjectStoreSettings } from './open-object-store.ts';

const emulators = {} as Record<'gs' | 'azure', Emulator>;
let count = 0;

async function open({ url, endpoint, credentialsFile }: Emulator, change: Partial<ObjectStoreSettings> = {}) {
  return openObjectStore({
    url: `${url}/test-${count++}`,
    endpoint,
    credentialsFile,
    region: '',
    pathStyle: 'auto',
    ...change,
  });
}

function container(): ContainerClient {
  const { endpoint, secret } = emulators.azure;
  return new ContainerClient(`${endpoint}/tests/chunks`, new StorageSharedKeyCredential('tests', secret));
}

async function withSas(permissions: string) {
  const expiresOn = new Date(Date.now() + 3_600_000);
  const secret = await container().generateSasUrl({
    permissions: ContainerSASPermissions.parse(permissions),
    expiresOn,
  });
  return open(emulators.azure, { credentialsFile: '', secret });
}

describe.skipIf(whyNoS3Servers() !== undefined)('cloud emulators', () => {
  beforeAll(async () => {
    vi.stubEnv('METADATA_SERVER_DETECTION', 'none');
    emulators.gs = await startEmulator('gs');
    emulators.azure = await startEmulator('azure');
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    for (const emulator of Object.values(emulators)) await emulator[Symbol.asyncDispose]();
  });

  // These tests use no adapter. They show that the contract would fail if an adapter omitted a precondition.
  describe('an object is overwritten only without a precondition', () => {
    it.each(['multipart', 'resumable'])('by a %s upload to fake-gcs-server', async (type) => {
      const write = async (condition: string): Promise<number> => {
        const url = `${emulators.gs.endpoint}/upload/storage/v1/b/chunks/o?uploadType=${type}&name=${type}${condition}`;
        if (type === 'multipart') {
          const headers = { 'Content-Type': 'multipart/related; boundary=b' };
          return (await fetch(url, { method: 'POST', headers, body: '--b\r\n\r\n{}\r\n--b\r\n\r\nx\r\n--b--' })).status;
        }
        const { pathname, search } = new URL((await fetch(url, { method: 'POST' })).headers.get('location') ?? '');
        return (await fetch(emulators.gs.endpoint + pathname + search, { method: 'PUT', body: 'x' })).status;
      };
      expect(await write('&ifGenerationMatch=0')).toBe(200);
      expect(await write('&ifGenerationMatch=0')).toBe(412);
      expect(await write('')).toBe(200);
    });

    it('by Put Blob and Put Block List in Azurite', async () => {
      const blob = container().getBlockBlobClient('raw');
      const ifAbsent = { conditions: { ifNoneMatch: '*' } };
      await blob.upload('a', 1, ifAbsent);
      await expect(blob.upload('b', 1, ifAbsent)).rejects.toMatchObject({ code: 'BlobAlreadyExists' });
      await blob.upload('c', 1);
      await blob.stageBlock('MQ==', 'd', 1);
      await expect(blob.commitBlockList(['MQ=='], ifAbsent)).rejects.toMatchObject({ code: 'BlobAlreadyExists' });
      expect(String(await blob.downloadToBuffer())).toBe('c');
      await blob.commitBlockList(['MQ==']);
      expect(String(await blob.downloadToBuffer())).toBe('d');
    });
  });

  describe.each(['gs', 'azure'] as const)('%s://', (service) => {
    describeObjectStoreContract(
      'the adapter',
      async () => {
        const url = `${emulators[service].url}/contract-${count}`;
        const store = await open(emulators[service], { url });
        const other = await open(emulators[service], { url });
        return { store, other, dispose: async () => void (await Promise.all([store.close(), other.close()])) };
      },
      {
        listsUploadsByPrefix: false,
        expiresUploads: true,
        needsOrderedParts: service === 'gs',
        partsBlockPuts: service === 'azure',
      },
    );

    it('passes the check that nodes run, which leaves no objects', async () => {
      const { endpoint, credentialsFile } = emulators[service];
      const url = `${emulators[service].url}/check`;
      const result = await runCli([
        'object-store',
        'check',
        url,
        '--short',
        '--endpoint',
        endpoint,
        '--credentials-file',
        credentialsFile,
      ]);
      expect(result).toMatchObject({ exitCode: 0, err: '' });
      expect(await namesIn(await open(emulators[service], { url }), '')).toEqual([]);
    });

    it.each(['inspect', 'verify', 'dump'])('chunk %s prints the same as for a local file', async (verb) => {
      const { url, endpoint, credentialsFile } = emulators[service];
      const file = fileURLToPath(new URL('../../core/chunk/testdata/golden-v1.chunk', import.meta.url));
      const store = await open(emulators[service], { url });
      await store.put(`${verb}/1.chunk`, readFileSync(file), call);
      const run = async (chunk: string) =>
        runCli(['chunk', verb, chunk, '--endpoint', endpoint, '--credentials-file', credentialsFile]);
      expect(await run(`${url}/${verb}/1.chunk`)).toMatchObject({ exitCode: 0, out: (await run(file)).out });
      expect((await run(`${url}/${verb}/2.chunk`)).err).toContain('2.chunk not found');
    });

    it('does not mistake a missing bucket for a missing object', async () => {
      const store = await open(emulators[service], { url: `${emulators[service].url}-missing` });
      await expect(bodyOf(store, 'a')).rejects.toThrow('404');
      await expect(store.head('a', call)).rejects.toThrow('404');
      await expect(store.delete('a', call)).rejects.toThrow('404');
    });
  });

  it('Azure rejects a wrong account key', async () => {
    const store = await open(emulators.azure, { credentialsFile: '', secret: btoa('wrong') });
    await expect(store.put('a', utf8('x'), call)).rejects.toMatchObject({
      kind: 'denied',
      message: expect.stringContaining('check the credentials'),
    });
  });

  it('Azure needs the SAS permissions rwdl, and an error names the missing one', async () => {
    const useAll = async (permissions: string): Promise<void> => {
      const store = await withSas(permissions);
      await putText(store, 'a', 'x');
      await store.head('a', call);
      await namesIn(store, '');
      await store.delete('a', call);
    };
    await useAll('rwdl');
    for (const letter of 'rwdl')
      await expect(useAll('rwdl'.replace(letter, ''))).rejects.toThrow(`(SAS permission ${letter})`);
  });
});
