// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, globalAgent } from 'node:https';
import type { Server } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { runCli } from '../../cli/testing/fake-io.ts';
import type { ObjectStoreErrorKind } from '../../ports/object-store.ts';
import { BucketCalls } from './bucket-calls.ts';
import type { S3Settings } from './s3-client.ts';
import { s3Meaning, unsupportedService } from './s3-errors.ts';
import { s3Failure } from './s3-failure.ts';
import { S3ObjectStore } from './s3-store.ts';
import { reply, errorResponse, StubS3 } from './testing/stub-s3.ts';
import type { StubResponder } from './testing/stub-s3.ts';

let stub: StubS3;
beforeEach(async () => {
  stub = new StubS3();
  await stub.listen();
  // Keep the SDK from using this machine's credentials, the metadata service or any server other than the stub.
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  vi.stubEnv('AWS_ENDPOINT_URL_S3', stub.settings().endpoint);
  for (const name of ['AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE']) vi.stubEnv(name, `${stub.credentialsFile}-no`);
  for (const name of ['AWS_REGION', 'AWS_PROFILE', 'AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'])
    vi.stubEnv(name, undefined);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await stub.close();
});

/** Lists the bucket with these settings, and returns the error. */
async function failure(change: Partial<S3Settings>): Promise<unknown> {
  const store = new S3ObjectStore({ ...stub.settings(), ...change });
  const error = await store.list({ prefix: '', limit: 1 }, { timeoutMs: 20_000 }).catch((thrown: unknown) => thrown);
  await store.close();
  return error;
}

const errorWith = (kind: ObjectStoreErrorKind, ...words: readonly string[]) => ({
  kind,
  retryable: kind === 'unavailable',
  message: expect.stringMatching(new RegExp(`^list in s3://chunks/p/: [^\\n]*${words.join('[^\\n]*')}[^\\n]*$`)),
});

it.each([
  { optIn: '', exempt: '', proxied: 0 },
  { optIn: '1', exempt: '', proxied: 1 },
  { optIn: '1', exempt: '127.0.0.1', proxied: 0 },
])('with S3_USE_ENV_PROXY=$optIn and NO_PROXY=$exempt, the proxy of Node.js gets $proxied requests', async (row) => {
  vi.stubEnv('S3_USE_ENV_PROXY', row.optIn);
  const proxy = new StubS3();
  await proxy.listen();
  const { proxyEnv } = globalAgent.options;
  onTestFinished(() => void (globalAgent.options.proxyEnv = proxyEnv));
  globalAgent.options.proxyEnv = { HTTP_PROXY: proxy.settings().endpoint, NO_PROXY: row.exempt };
  await failure({});
  await proxy.close();
  expect(proxy.requests).toHaveLength(row.proxied);
  expect(stub.requests).toHaveLength(1 - row.proxied);
});

it('warns if S3_USE_ENV_PROXY is set, but Node.js provides no proxy', async () => {
  vi.stubEnv('S3_USE_ENV_PROXY', '1');
  const { proxyEnv } = globalAgent.options;
  onTestFinished(() => void (globalAgent.options.proxyEnv = proxyEnv));
  globalAgent.options.proxyEnv = undefined;
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  await failure({});
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('without the proxy'));
});

describe('S3ObjectStore with a configuration error', () => {
  it('reports a missing or invalid region without sending a request', async () => {
    expect(await failure({ endpoint: '' })).toMatchObject(
      errorWith('invalid', 'Region is missing; set objectStore.region'),
    );
    expect(await failure({ region: 'eu west' })).toMatchObject(
      errorWith('invalid', 'eu west', 'set objectStore.region'),
    );
    expect(stub.requests).toEqual([]);
  });

  it('reports an https endpoint that points to a plain HTTP server', async () => {
    const endpoint = stub.settings().endpoint.replace('http:', 'https:');
    expect(await failure({ endpoint })).toMatchObject(
      errorWith('invalid', 'wrong version number; check objectStore.endpoint'),
    );
  });

  it.each<[string, StubResponder, ObjectStoreErrorKind, string?]>([
    ['a website', reply(200, '<!doctype html><html><link rel=x></html>'), 'unavailable'],
    ['a server that redirects to a login page', reply(302, '', { location: '/login' }), 'invalid'],
    [
      'a proxy with a low body size limit',
      reply(413, '<html><hr></html>'),
      'invalid',
      'must allow 8 MiB request bodies',
    ],
    ['a port that expects TLS', reply(400, 'Client sent an HTTP request to an HTTPS server.\n'), 'invalid'],
  ])(
    'reports that the endpoint is not an S3 server if the response comes from %s',
    async (_, response, kind, words = 'this is not an S3 response: check objectSt') => {
      stub.script(response);
      expect(await failure({})).toMatchObject(errorWith(kind, words));
    },
  );

  it('reports a missing web identity token file', async () => {
    vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', '/nowhere/token');
    vi.stubEnv('AWS_ROLE_ARN', 'arn:aws:iam::1:role/x');
    expect(await failure({ credentialsFile: '' })).toMatchObject(errorWith('denied', '/nowhere/token', 'AWS_'));
  });

  it('reports an empty access key without sending a request', async () => {
    stub.writeCredentials('');
    expect(await failure({})).toMatchObject({ kind: 'denied', message: expect.stringContaining('must contain') });
    expect(stub.requests).toEqual([]);
  });

  it('reports an access key with invalid characters, without revealing the key', async () => {
    stub.writeCredentials('hidden-\u0001');
    const error = await failure({});
    expect(error).toMatchObject(errorWith('denied', 'the credentials contain an invalid character'));
    expect(String(error)).not.toContain('hidden');
  });
});

async function errorFor(sdkError: Error, note?: string): Promise<unknown> {
  const calls = new BucketCalls('s3://chunks', { prefix: '' }, { failureOf: s3Failure, meaningOf: s3Meaning, note });
  return calls
    .run({ what: 'put a', timeoutMs: 60_000 }, async () => Promise.reject(sdkError))
    .catch((error: unknown) => error);
}

describe('an error without an HTTP response', () => {
  it.each<[string, ObjectStoreErrorKind, string]>([
    ['SELF_SIGNED_CERT_IN_CHAIN', 'denied', 'NODE_EXTRA_CA_CERTS'],
    ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'denied', 'NODE_EXTRA_CA_CERTS'],
    ['ERR_TLS_CERT_ALTNAME_INVALID', 'denied', 'objectStore.endpoint'],
    ['CERT_HAS_EXPIRED', 'denied', 'renew'],
    ['ECONNREFUSED', 'unavailable', 'objectStore.endpoint'],
    ['ECONNRESET', 'unavailable', 'ECONNRESET'],
    ['ETIMEDOUT', 'unavailable', 'ETIMEDOUT'],
  ])('with the code %s is mapped to the error kind %s', async (code, kind, words) => {
    const error = Object.assign(new Error('the words of Node.js'), { code, $metadata: { attempts: 1 } });
    expect(await errorFor(error)).toMatchObject({ kind, message: expect.stringContaining(words) });
  });

  it('is classified as a configuration error only if the SDK throws it before sending the request', async () => {
    const unsent = new Error('Cannot load boolean');
    expect(await errorFor(unsent)).toMatchObject({ kind: 'invalid', message: expect.stringContaining('AWS_*') });
    const sent = Object.assign(new Error('something'), { $metadata: { attempts: 1 } });
    expect(await errorFor(sent)).toMatchObject({ kind: 'unavailable' });
  });
});

it.each([
  ['AccessDenied', 'example policy'],
  ['InvalidAccessKeyId', 'check the credentials'],
  ['InvalidObjectState', 'lifecycle rule'],
  ['QuotaExceeded', 'quota'],
  ['AllAccessDisabled', 'provider'],
  ['KMS.DisabledException', 'encryption key'],
])('the S3 error %s is not retryable, and its message includes advice', async (code, words) => {
  stub.script(errorResponse(code.startsWith('KMS') ? 400 : 403, code));
  const store = new S3ObjectStore(stub.settings());
  const call = store.get('a', { maxBytes: 1, timeoutMs: 20_000 });
  await expect(call).rejects.toMatchObject({ retryable: false, message: expect.stringContaining(words) });
  await store.close();
});

/** Accepts every PUT and overwrites existing objects, as Google Cloud Storage does. */
function replacingStore(): StubResponder {
  const objects = new Map<string, Buffer>();
  return (response, request) => {
    const found = objects.get(request.path);
    if (request.method === 'PUT') objects.set(request.path, request.body);
    if (request.method === 'PUT') response.end();
    // Multipart uploads get an error that is not retried.
    else if (request.method === 'POST') errorResponse(400, 'InvalidArgument')(response, request);
    else if (request.query.has('list-type')) response.end('<ListBucketResult></ListBucketResult>');
    else if (found === undefined) errorResponse(404, 'NoSuchKey')(response, request);
    else response.writeHead(200, { 'content-length': found.length }).end(request.method === 'HEAD' ? undefined : found);
  };
}

it(
  'if a server overwrites objects, `object-store check` fails and cites Google Cloud Storage as an example',
  { tags: ['integration'] },
  async () => {
    stub.script(replacingStore());
    const { endpoint, credentialsFile } = stub.settings();
    const place = ['s3://chunks/p', '--endpoint', endpoint, '--credentials-file', credentialsFile];
    const result = await runCli(['object-store', 'check', '--short', ...place]);
    expect(result.exitCode).toBe(1);
    expect(result.err).toMatch(
      /^shortlink: UNSAFE: .*an object is never replaced.*Google Cloud Storage, cannot be used/,
    );
  },
);

it('if an error comes from Google Cloud Storage, the message says to use gs://', async () => {
  const rejected = Object.assign(new Error('Invalid argument'), {
    name: 'SignatureDoesNotMatch',
    $metadata: { httpStatusCode: 403 },
  });
  const note = unsupportedService('https://storage.googleapis.com');
  expect(String(await errorFor(rejected, note))).toMatch(
    /Invalid argument; .*; the S3 API of Google Cloud Storage is not supported: use gs:/,
  );
  expect(unsupportedService('https://links.storage.googleapis.com:443/')).toBe(note);
  expect(unsupportedService('https://s3.example.com/storage.googleapis.com')).toBeUndefined();
});

describe.skipIf(!hasOpenssl())('a server with a self-signed certificate (needs openssl)', () => {
  let directory: string;
  let server: Server;
  let connections = 0;
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 's3-tls-'));
    server = createServer(makePair(directory, 's3'));
    server.on('connection', () => connections++);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
  });
  afterAll(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });

  it('makes `object-store check` fail without retries, with a hint about NODE_EXTRA_CA_CERTS', async () => {
    const address = server.address();
    const endpoint = `https://127.0.0.1:${typeof address === 'object' ? address?.port : ''}`;
    const place = ['s3://chunks/p', '--endpoint', endpoint, '--credentials-file', stub.credentialsFile];
    const result = await runCli(['object-store', 'check', ...place]);
    expect(result).toMatchObject({ exitCode: 1, out: '' });
    expect(result.err).toMatch(/self-signed certificate; .*NODE_EXTRA_CA_CERTS=FILE/);
    // The check opens one connection to list the bucket and another to clean up.
    expect(connections).toBe(2);
  });
});
