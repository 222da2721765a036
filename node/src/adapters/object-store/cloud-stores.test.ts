// SPDX-License-Identifier: Apache-2.0
// Covers documented responses of Google Cloud Storage and Azure Blob Storage that their emulators never send.
import { hash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { utf8 } from '@shortlink/common/bytes.ts';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { newGoogleKey } from '../../../../e2e/harness/cloud-emulators.ts';
import { bodyOf, call, kindOf, pattern } from '../../ports/testing/object-store-kit.ts';
import { openRetryingStore } from '../../threads/shared/open-retrying-store.ts';
import { openObjectStore } from './open-object-store.ts';
import type { ObjectStoreSettings } from './open-object-store.ts';
import { cutResponse, hangingResponse, reply, StubS3 } from './testing/stub-s3.ts';

const body = utf8('x');
const json = (status: number, value: unknown) =>
  reply(status, JSON.stringify(value), { 'content-type': 'application/json' });
const gcsError = (code: number, reason: string, message = reason) =>
  json(code, { error: { code, message, errors: [{ reason, message }] } });
const xml = { 'content-type': 'application/xml' };
const azureError = (status: number, code: string) =>
  reply(status, `<Error><Code>${code}</Code><Message>Words</Message></Error>`, { ...xml, 'x-ms-error-code': code });
const created = new Date(0);
const services = {
  gs: {
    url: 'gs://chunks/p',
    newSecret: (who: string) => newGoogleKey(who),
    emptyPage: json(200, { kind: 'storage#objects', nextPageToken: 'next' }),
    lastPage: json(200, { kind: 'storage#objects', items: [{ name: 'p/a', size: '1', timeCreated: created }] }),
  },
  azure: {
    url: 'azure://tests/chunks/p',
    newSecret: (who: string) => `sp=rwdl&sig=${who}`,
    emptyPage: reply(
      200,
      '<EnumerationResults ContainerName="chunks"><Blobs/><NextMarker>next</NextMarker></EnumerationResults>',
      xml,
    ),
    lastPage: reply(
      200,
      `<EnumerationResults ContainerName="chunks"><Blobs><Blob><Name>p/a</Name><Properties><Content-Length>1</Content-Length>
      <Last-Modified>${created.toUTCString()}</Last-Modified></Properties></Blob></Blobs><NextMarker/></EnumerationResults>`,
      xml,
    ),
  },
};

let stub: StubS3;
beforeEach(async () => {
  vi.stubEnv('METADATA_SERVER_DETECTION', 'none');
  stub = new StubS3();
  await stub.listen();
});
afterEach(async () => stub.close());

function settings(service: keyof typeof services): ObjectStoreSettings {
  const { endpoint, credentialsFile } = stub.settings();
  writeFileSync(credentialsFile, services[service].newSecret('first-secret'));
  return { url: services[service].url, endpoint, credentialsFile, region: '', pathStyle: 'auto' };
}

describe.each(['gs', 'azure'] as const)('%s://', { tags: ['integration'] }, (service) => {
  const { newSecret, emptyPage, lastPage } = services[service];

  it.each([
    ['a proxy’s 404', reply(404, 'not found')],
    ['a 503', reply(503)],
    ['a closed connection', cutResponse(0)],
    ['a truncated body', cutResponse(10)],
  ])('reports %s as an outage, without revealing credentials', async (_, response) => {
    stub.script(response);
    const error = await bodyOf(await openObjectStore(settings(service)), 'a').catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ kind: 'unavailable' });
    expect(inspect(error, { depth: 9 })).not.toMatch(/first-secret|Bearer/);
  });

  it('does not mistake a web page for an empty listing', async () => {
    stub.script(reply(200, '<html></html>', { 'content-type': 'text/html' }));
    const store = await openObjectStore(settings(service));
    expect(await kindOf(store.list({ prefix: '', limit: 1 }, call))).toBe('unavailable');
  });

  it.each([0, 10])('disconnects at the deadline or on close, if a response hangs after %i bytes', async (bytes) => {
    let connections = 0;
    stub.script((response, request) => {
      connections++;
      response.once('close', () => connections--);
      hangingResponse(bytes)(response, request);
    });
    const store = await openObjectStore(settings(service));
    const pending = kindOf(bodyOf(store, 'a'));
    await expect.poll(() => connections).toBe(1);
    expect(await kindOf(store.get('a', { timeoutMs: 100, maxBytes: 1000 }))).toBe('timeout');
    await store.close();
    expect(await pending).toBe('unavailable');
    await expect.poll(() => connections).toBe(0);
  });

  it('continues a listing after an empty page', async () => {
    stub.script(emptyPage, lastPage);
    const store = await openRetryingStore(settings(service));
    expect(await store.list({ prefix: '', limit: 1 }, call)).toEqual({
      objects: [{ name: 'a', size: 1, modifiedMs: 0 }],
    });
    expect(stub.requests[1]?.query.get(service === 'gs' ? 'pageToken' : 'marker')).toBe('next');
  });

  it('sends the MD5 of an object', async () => {
    await kindOf((await openObjectStore(settings(service))).put('a', body, call));
    const [request] = stub.requests;
    expect(request?.headers['x-ms-blob-content-md5'] ?? String(request?.body)).toContain(hash('md5', body, 'base64'));
  });

  it('uses a replaced secret for the next request, and sends none with an invalid secret', async () => {
    const store = await openObjectStore(settings(service));
    await kindOf(store.head('a', call));
    writeFileSync(stub.credentialsFile, 'not a key');
    expect(await kindOf(store.head('a', call))).toBe('denied');
    writeFileSync(stub.credentialsFile, newSecret('second'));
    await kindOf(store.head('a', call));
    const senders = stub.requests.map(
      ({ query, headers }) =>
        query.get('sig') ?? Buffer.from(headers.authorization?.split('.')[1] ?? '', 'base64url').toString(),
    );
    expect(senders).toEqual([expect.stringContaining('first'), expect.stringContaining('second')]);
  });
});

describe('the behaviour of one service', { tags: ['integration'] }, () => {
  it.each([
    ['gs', 'throttled', '429', gcsError(429, 'rateLimitExceeded')],
    ['gs', 'unavailable', 'backendError', gcsError(503, 'backendError')],
    ['gs', 'denied', 'requires storage.objects.create', gcsError(403, 'forbidden')],
    ['gs', 'denied', 'without a retention policy', gcsError(403, 'retentionPolicyNotMet')],
    ['gs', 'denied', 'check the credentials', gcsError(401, 'authError')],
    ['gs', 'invalid', 'correct backup.url', gcsError(404, 'notFound', 'The specified bucket does not exist.')],
    ['gs', 'corrupt', 'in transit', gcsError(400, 'invalid', 'Provided MD5 hash does not match')],
    ['gs', 'unavailable', 'check backup.endpoint', reply(200, 'Welcome')],
    ['azure', 'throttled', 'ServerBusy', azureError(503, 'ServerBusy')],
    ['azure', 'unavailable', 'OperationTimedOut', azureError(500, 'OperationTimedOut')],
    ['azure', 'denied', 'containers/blobs/write', azureError(403, 'AuthorizationPermissionMismatch')],
    ['azure', 'denied', 'without an immutability policy', azureError(409, 'BlobImmutableDueToPolicy')],
    ['azure', 'invalid', 'correct backup.url', azureError(404, 'ContainerNotFound')],
    ['azure', 'corrupt', 'in transit', azureError(400, 'Md5Mismatch')],
    ['azure', 'unavailable', '200', reply(200, 'Welcome')],
  ] as const)('a put to %s:// fails after one request as %s, with "%s"', async (service, kind, words, response) => {
    stub.script(response);
    const store = await openObjectStore({ ...settings(service), isBackupStore: true });
    await expect(store.put('a', body, call)).rejects.toMatchObject({ kind, message: expect.stringContaining(words) });
    expect(stub.requests).toHaveLength(1);
  });

  it('Google’s own report of a missing object needs no listing', async () => {
    const store = await openObjectStore(settings('gs'));
    stub.script(reply(404, 'No such object: chunks/p/a'), gcsError(404, 'notFound', 'No such object: chunks/p/a'));
    expect(await bodyOf(store, 'a')).toBeUndefined();
    expect(await store.head('a', call)).toBeUndefined();
    expect(stub.requests).toHaveLength(2);
  });

  it('a part that Google has stored only partly is sent again, and counts once in the checksum', async () => {
    const store = await openRetryingStore(settings('gs'));
    const part = pattern(store.minPartBytes);
    const location = `${stub.settings().endpoint}/session?uploadType=resumable&upload_id=1`;
    const stored = (last: number) => reply(308, '', { range: `bytes=0-${last}` });
    stub.script(
      reply(200, '', { location }),
      stored(99),
      stored(262_143),
      stored(262_143),
      json(200, { size: '262145' }),
    );
    const upload = await store.startUpload('a', { ...call, partBytes: part.length });
    expect(await kindOf(upload.writePart(2, body, call))).toBe('invalid');
    await upload.writePart(1, part, call);
    await upload.writePart(2, body, call);
    expect(await upload.complete(call)).toBe('created');
    const sent = stub.requests.slice(1).map(({ headers }) => [headers['content-range'], headers['x-goog-hash']]);
    const first = ['bytes 0-262143/*', undefined];
    const last = ['bytes 262144-262144/262145', `md5=${hash('md5', Buffer.concat([part, body]), 'base64')}`];
    expect(sent).toEqual([first, first, last, last]);
  });

  it.each([
    ['gs', 'exists', [gcsError(412, 'conditionNotMet')]],
    ['azure', 'exists', [reply(201), azureError(412, 'ConditionNotMet')]],
    ['azure', 'gone', [reply(201), azureError(400, 'InvalidBlockList')]],
  ] as const)('an upload to %s:// that lost a race completes as %s', async (service, outcome, responses) => {
    stub.script(...responses);
    const upload = await (await openObjectStore(settings(service))).startUpload('a', { ...call, partBytes: 2 ** 20 });
    await upload.writePart(1, body, call);
    expect(await upload.complete(call)).toBe(outcome);
  });

  it.each([
    ['', 'auto', 'https://tests.blob.core.windows.net/chunks'],
    ['https://tests.blob.example/', 'auto', 'https://tests.blob.example/chunks'],
    ['https://proxy.example', 'auto', 'https://proxy.example/tests/chunks'],
    ['https://proxy.example', 'false', 'https://proxy.example/chunks'],
  ] as const)('with the endpoint "%s" and path style %s, a container is at %s', async (endpoint, pathStyle, url) => {
    const { containerUrl } = await import('./azure-client.ts');
    expect(
      containerUrl({ account: 'tests', container: 'chunks', prefix: '', credentialsFile: '', endpoint, pathStyle }),
    ).toBe(url);
  });
});
