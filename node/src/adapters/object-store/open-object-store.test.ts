// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { utf8 } from '@shortlink/common/bytes.ts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openObjectStore } from './open-object-store.ts';
import type { ObjectStoreSettings } from './open-object-store.ts';
import { reply, StubS3 } from './testing/stub-s3.ts';

const call = { timeoutMs: 20_000 };
const nothing = { endpoint: '', region: '', pathStyle: 'auto', credentialsFile: '' } as const;

describe('openObjectStore with an S3 URL', () => {
  let stub: StubS3;
  beforeEach(async () => {
    stub = new StubS3();
    await stub.listen();
    stub.script(reply(200));
  });
  afterEach(async () => stub.close());

  async function requestOf(settings: Partial<ObjectStoreSettings>) {
    const { endpoint, credentialsFile } = stub.settings();
    const store = await openObjectStore({ ...nothing, url: 's3://chunks', endpoint, credentialsFile, ...settings });
    await store.put('a', utf8('x'), call);
    await store.close();
    return stub.requests.at(-1);
  }

  it('uses the path of the URL, if any, as the key prefix', async () => {
    expect((await requestOf({ url: 's3://chunks/team/one/' }))?.path).toBe('/chunks/team/one/a');
    expect((await requestOf({ url: 's3://chunks' }))?.path).toBe('/chunks/a');
  });

  it('uses path-style addressing for a custom endpoint, unless pathStyle is false', async () => {
    expect((await requestOf({ pathStyle: 'true' }))?.path).toBe('/chunks/a');
    // The bucket's host name, `chunks.localhost`, either resolves to this machine or fails to resolve.
    const { port } = new URL(stub.settings().endpoint);
    const hosted = requestOf({ pathStyle: 'false', endpoint: `http://localhost:${port}` });
    const seen = await hosted.catch((error: unknown) => String(error));
    expect(typeof seen === 'string' ? seen : seen?.headers.host).toMatch(/chunks\.localhost|ENOTFOUND/);
  });

  it('signs requests for the configured region, which defaults to us-east-1', async () => {
    const regionOf = (request: Awaited<ReturnType<typeof requestOf>>): string | undefined =>
      /Credential=[^/]+\/\d+\/([^/]+)\/s3/.exec(request?.headers.authorization ?? '')?.[1];
    expect(regionOf(await requestOf({}))).toBe('us-east-1');
    expect(regionOf(await requestOf({ region: 'eu-north-1' }))).toBe('eu-north-1');
  });
});

it('creates and opens a file store at the path in its URL', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'open-store-'));
  const url = pathToFileURL(join(directory, 'with a space')).href;
  const store = await openObjectStore({ ...nothing, url });
  expect(await store.put('a', utf8('x'), call)).toBe('created');
  expect(readdirSync(join(directory, 'with a space'))).toContain('a');
  rmSync(directory, { recursive: true });
});

it('rejects other URL schemes', async () => {
  await expect(openObjectStore({ ...nothing, url: 'ftp://chunks' })).rejects.toMatchObject({ kind: 'invalid' });
});

it.each([
  ['file:///objects', ''],
  ['s3://chunks', '@aws-sdk/client-s3'],
  ['gs://chunks', '@google-cloud/storage'],
  ['azure://account/chunks', '@azure/storage-blob'],
])('opening %s loads no other service’s SDK', { tags: ['integration'] }, (url, sdk) => {
  const here = fileURLToPath(new URL('open-object-store.ts', import.meta.url));
  const settings = { ...nothing, url, endpoint: 'http://127.0.0.1:1', credentialsFile: '/unused', isReader: true };
  const script = `import { registerHooks } from 'node:module';
    const loaded = new Set();
    registerHooks({ resolve: (name, context, next) => (loaded.add(name), next(name, context)) });
    await (await import(${JSON.stringify(here)})).openObjectStore(${JSON.stringify(settings)});
    const sdks = ['@aws-sdk/client-s3', '@google-cloud/storage', '@azure/storage-blob', '@azure/identity'];
    console.log(sdks.filter((name) => loaded.has(name)).join());`;
  expect(execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' }).trim()).toBe(sdk);
});
