// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { utf8 } from '@shortlink/common/bytes.ts';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ObjectStoreErrorKind, ObjectUpload, PutOutcome } from '../../ports/object-store.ts';
import { S3ObjectStore } from './s3-store.ts';
import { reply, cutResponse, errorResponse, hangingResponse, StubS3 } from './testing/stub-s3.ts';
import type { StubResponder } from './testing/stub-s3.ts';

const call = { timeoutMs: 20_000 };
const get = { ...call, maxBytes: 2000 };
const body = utf8('123456789');
/** The CRC-32 of `body`, in S3's encoding. */
const checksum = 'y/Q5Jg==';

let stub: StubS3;
let store: S3ObjectStore;
beforeEach(async () => {
  stub = new StubS3();
  await stub.listen();
  store = new S3ObjectStore(stub.settings());
});
afterEach(async () => {
  await store.close();
  await stub.close();
});

const started = reply(200, '<InitiateMultipartUploadResult><UploadId>u1</UploadId></InitiateMultipartUploadResult>');
const partTaken = reply(200, '', { etag: '"e1"' });

async function uploadOfOnePart(): Promise<ObjectUpload> {
  stub.script(started, partTaken);
  const upload = await store.startUpload('a/b', { ...call, partBytes: store.minPartBytes });
  await upload.writePart(1, body, call);
  return upload;
}

describe('S3 requests', () => {
  it('a put carries the precondition and the CRC-32, and is sent once', async () => {
    stub.script(reply(200));
    expect(await store.put('a/b', body, call)).toBe('created');
    expect(stub.requests).toHaveLength(1);
    const [request] = stub.requests;
    expect(request).toMatchObject({ method: 'PUT', path: '/chunks/p/a/b' });
    expect(request?.headers).toMatchObject({
      'if-none-match': '*',
      'x-amz-checksum-crc32': checksum,
      'content-length': '9',
    });
    expect(request?.headers.expect).toBeUndefined();
    expect(request?.body.toString()).toBe('123456789');
  });

  it('a put sends the checksum that the caller supplied, instead of computing its own', async () => {
    stub.script(errorResponse(400, 'BadDigest'));
    await expect(store.put('a', body, { ...call, crc32: 1 })).rejects.toMatchObject({ kind: 'corrupt' });
    expect(stub.requests[0]?.headers['x-amz-checksum-crc32']).toBe('AAAAAQ==');
  });

  it('a multipart upload carries the checksum algorithm, the part checksums and the precondition', async () => {
    const upload = await uploadOfOnePart();
    stub.script(reply(200, '<CompleteMultipartUploadResult><ETag>"x"</ETag></CompleteMultipartUploadResult>'));
    expect(await upload.complete(call)).toBe('created');
    const [create, part, complete] = stub.requests;
    expect(create?.headers['x-amz-checksum-algorithm']).toBe('CRC32');
    expect(part?.headers['x-amz-checksum-crc32']).toBe(checksum);
    expect(part?.query.get('partNumber')).toBe('1');
    expect(complete?.headers['if-none-match']).toBe('*');
    expect(complete?.body.toString()).toContain(`<ChecksumCRC32>${checksum}</ChecksumCRC32>`);
    expect(complete?.body.toString()).toMatch(/<ETag>(?:"|&quot;)e1(?:"|&quot;)<\/ETag>/);
  });

  it('each request is signed with the current contents of the credentials file', async () => {
    stub.script(reply(200));
    const keyOfLast = (): string | undefined =>
      /Credential=([^/]+)/.exec(stub.requests.at(-1)?.headers.authorization ?? '')?.[1];
    await store.put('a', body, call);
    expect(keyOfLast()).toBe('key');
    stub.writeCredentials('another-key');
    await store.put('b', body, call);
    expect(keyOfLast()).toBe('another-key');
  });
});

describe('handling of responses to writes', () => {
  const put = async (): Promise<unknown> => store.put('a/b', body, call);

  it('412 means that the object exists', async () => {
    stub.script(errorResponse(412, 'PreconditionFailed'));
    expect(await put()).toBe('exists');
    const upload = await uploadOfOnePart();
    stub.script(errorResponse(412, 'PreconditionFailed'));
    expect(await upload.complete(call)).toBe('exists');
  });

  it('404 NoSuchUpload means that the upload is gone, possibly because an earlier attempt completed it', async () => {
    const upload = await uploadOfOnePart();
    stub.script(errorResponse(404, 'NoSuchUpload'));
    expect(await upload.complete(call)).toBe('gone');
    await upload.abort(call);
    await expect(upload.writePart(1, body, call)).rejects.toMatchObject({ kind: 'invalid' });
  });

  it('409 ConditionalRequestConflict means that a multipart upload is gone, or that a put can be retried', async () => {
    const upload = await uploadOfOnePart();
    stub.script(errorResponse(409, 'ConditionalRequestConflict'));
    expect(await upload.complete(call)).toBe('gone');
    await expect(put()).rejects.toMatchObject({ kind: 'conflict', retryable: true });
  });

  it('200 is treated as a failure if its body contains an error', async () => {
    const upload = await uploadOfOnePart();
    stub.script(errorResponse(200, 'InternalError'));
    await expect(upload.complete(call)).rejects.toMatchObject({ kind: 'unavailable' });
    stub.script(errorResponse(200, 'SlowDown'));
    await expect(upload.complete(call)).rejects.toMatchObject({ kind: 'throttled' });
  });

  it.each<[number, string, ObjectStoreErrorKind]>([
    [409, 'ConditionalRequestConflict', 'conflict'],
    [409, 'OperationAborted', 'conflict'],
    [503, 'SlowDown', 'throttled'],
    [503, 'SlowDownWrite', 'throttled'],
    [503, 'ServiceUnavailable', 'throttled'],
    [429, 'SomethingNew', 'throttled'],
    [500, 'InternalError', 'unavailable'],
    [502, 'BadGateway', 'unavailable'],
    [408, 'Slow', 'unavailable'],
    [400, 'RequestTimeout', 'unavailable'],
    [400, 'IncompleteBody', 'unavailable'],
    [403, 'RequestTimeTooSkewed', 'unavailable'],
    [400, 'BadDigest', 'corrupt'],
    [400, 'XAmzContentChecksumMismatch', 'corrupt'],
    [403, 'AccessDenied', 'denied'],
    [403, 'SomethingNew', 'denied'],
    [404, 'NoSuchBucket', 'invalid'],
    [400, 'AuthorizationHeaderMalformed', 'invalid'],
    [501, 'NotImplemented', 'unsupported'],
    [400, 'SomethingNew', 'invalid'],
  ])("%d %s maps to the error kind %s, and the error includes the server's message", async (status, code, kind) => {
    stub.script(errorResponse(status, code));
    const failure = { kind, message: expect.stringContaining('the words of the store') };
    await expect(put()).rejects.toMatchObject(failure);
    await expect(put()).rejects.toThrow(`${status} ${code}`);
    await expect(put()).rejects.toThrow('put a/b in s3://chunks/p/');
    expect(stub.requests).toHaveLength(3);
  });

  it('a put that gets no response times out, and reports that its outcome is unknown', async () => {
    stub.script(hangingResponse(0));
    const late = { kind: 'timeout', message: expect.stringContaining('unknown') };
    await expect(store.put('a', body, { timeoutMs: 50 })).rejects.toMatchObject(late);
  });

  it('a put whose connection breaks fails as unavailable', async () => {
    stub.script(cutResponse(0));
    await expect(put()).rejects.toMatchObject({ kind: 'unavailable' });
  });
});

describe('handling of responses to reads', () => {
  const headers = { 'content-length': '9' };

  it('NoSuchKey means that the object does not exist', async () => {
    stub.script(errorResponse(404, 'NoSuchKey'));
    expect(await store.get('a', get)).toBeUndefined();
    expect(await store.getRange('a', { offset: 0, length: 1 }, call)).toBeUndefined();
  });

  it.each<[string, StubResponder, ObjectStoreErrorKind]>([
    ['is a 404 from a proxy', reply(404, '<html>not found</html>'), 'unavailable'],
    ['is a 404 without a body', reply(404), 'unavailable'],
    ['has a truncated body', cutResponse(500), 'unavailable'],
    ['has a body of unknown length', reply(200, '123456789'), 'unavailable'],
    ['has a wrong checksum', reply(200, '12345678X', { ...headers, 'x-amz-checksum-crc32': checksum }), 'corrupt'],
  ])('a get fails if the response %s', async (_, response, kind) => {
    stub.script(response);
    await expect(store.get('a', get)).rejects.toMatchObject({ kind });
  });

  it('a get accepts a response with or without a checksum', async () => {
    const checked = reply(200, '123456789', { ...headers, 'x-amz-checksum-crc32': checksum });
    stub.script(checked, reply(200, '123456789', headers));
    expect(await store.get('a', get)).toEqual(body);
    expect(crc32(body)).toBe(0xcb_f4_39_26);
    expect(await store.get('a', get)).toEqual(body);
  });

  it('a get times out if the response stalls in the middle of the body', async () => {
    stub.script(hangingResponse(500));
    await expect(store.get('a', { ...get, timeoutMs: 200 })).rejects.toMatchObject({ kind: 'timeout' });
  });

  it('a range read fails as corrupt if the response length differs from the requested length', async () => {
    const range = { offset: 0, length: 4 };
    stub.script(reply(200, '123456789', headers), reply(206, '123', { 'content-length': '3' }));
    await expect(store.getRange('a', range, call)).rejects.toMatchObject({ kind: 'corrupt' });
    await expect(store.getRange('a', range, call)).rejects.toMatchObject({ kind: 'corrupt' });
    stub.script(errorResponse(416, 'InvalidRange'));
    await expect(store.getRange('a', range, call)).rejects.toMatchObject({ kind: 'corrupt' });
    expect(stub.requests[0]?.headers.range).toBe('bytes=0-3');
  });

  it('if a HEAD request returns 404, the object is reported as missing only if the bucket exists', async () => {
    stub.script(reply(404), reply(200, '<ListBucketResult></ListBucketResult>'));
    expect(await store.head('a', call)).toBeUndefined();
    stub.script(reply(404), errorResponse(404, 'NoSuchBucket'));
    const noBucket = { kind: 'invalid', message: expect.stringContaining('create the bucket') };
    await expect(store.head('a', call)).rejects.toMatchObject(noBucket);
    stub.script(reply(404));
    await expect(store.head('a', call)).rejects.toMatchObject({ kind: 'unavailable' });
  });

  it("after a 404 to a HEAD request, the check that the bucket exists lists only the store's own prefix", async () => {
    stub.script((response, request) => {
      const isList = request.query.get('list-type') === '2' && request.query.get('prefix') === 'p/';
      if (request.path === '/chunks/p/a') reply(404)(response, request);
      else if (isList) reply(200, '<ListBucketResult></ListBucketResult>')(response, request);
      else errorResponse(403, 'AccessDenied')(response, request);
    });
    expect(await store.head('a', call)).toBeUndefined();
    expect(stub.requests.at(-1)?.query.get('max-keys')).toBe('1');
  });

  it('if a page of a listing is empty but has a cursor, the listing can continue from that cursor', async () => {
    const page = (inside: string): string => `<ListBucketResult>${inside}</ListBucketResult>`;
    const key = (name: string): string => `<Contents><Key>${name}</Key><Size>3</Size></Contents>`;
    const next = '<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>';
    stub.script(reply(200, page(next)), reply(200, page(key('p/a') + key('p/not ours') + key('p/folder/'))));
    const query = { prefix: '', limit: 10 };
    expect(await store.list(query, call)).toEqual({ objects: [], nextCursor: 't' });
    const last = await store.list({ ...query, cursor: 't' }, call);
    expect(last).toEqual({ objects: [{ name: 'a', size: 3, modifiedMs: expect.any(Number) }], nextCursor: undefined });
    expect(stub.requests[1]?.query.get('continuation-token')).toBe('t');
    expect(stub.requests[1]?.query.get('prefix')).toBe('p/');
  });
});

it('abortUploads pages through the unfinished uploads, and aborts only the stale ones', async () => {
  const upload = (name: string, began: string): string =>
    `<Upload><Key>p/${name}</Key><UploadId>id-${name}</UploadId><Initiated>${began}</Initiated></Upload>`;
  const page = (inside: string): StubResponder =>
    reply(200, `<ListMultipartUploadsResult>${inside}</ListMultipartUploadsResult>`);
  const next = '<IsTruncated>true</IsTruncated><NextKeyMarker>p/b</NextKeyMarker>';
  const marker = '<NextUploadIdMarker>id-b</NextUploadIdMarker>';
  stub.script(
    page(next + marker + upload('a', '2026-02-01T00:00:00Z') + upload('b', '2026-01-01T00:00:00.999Z')),
    reply(204),
    page(upload('c', '2025-01-01T00:00:00Z') + upload('d', '2026-01-02T00:00:00Z')),
    reply(204),
  );
  const stale = { prefix: '', startedBeforeMs: Date.UTC(2026, 0, 2) };
  expect(await store.abortUploads(stale, call)).toEqual(['b', 'c']);
  expect(
    stub.requests.map(({ method, query }) => `${method} ${query.get('uploadId') ?? query.get('key-marker')}`),
  ).toEqual(['GET null', 'DELETE id-b', 'GET p/b', 'DELETE id-c']);
});

describe('with more calls than connections', () => {
  const connections = 50;
  const held: ServerResponse[] = [];
  const puts = (count: number): Promise<PutOutcome>[] =>
    Array.from({ length: count }, async (_, i) => store.put(`a${i}`, body, call));
  beforeEach(() => {
    held.length = 0;
    stub.script((response) => void held.push(response));
  });

  it('queued calls may wait longer than the connect timeout', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    try {
      const all = Promise.all(puts(connections + 1));
      await expect.poll(() => held.length).toBe(connections);
      await vi.advanceTimersByTimeAsync(call.timeoutMs / 2);
      stub.script(reply(200));
      for (const response of held) response.end();
      expect(new Set(await all)).toEqual(new Set(['created']));
      expect(stub.requests).toHaveLength(connections + 1);
    } finally {
      vi.useRealTimers();
    }
  });

  it('a call that times out in the queue reports that it was not sent', async () => {
    const first = puts(connections);
    await expect.poll(() => held.length).toBe(connections);
    const late = {
      kind: 'timeout',
      message: expect.stringContaining('put b in s3://chunks/p/: not sent within 10 ms'),
    };
    await expect(store.put('b', body, { timeoutMs: 10 })).rejects.toMatchObject(late);
    for (const response of held) response.end();
    await Promise.all(first);
  });
});

it('closing the store fails in-flight and later calls', async () => {
  stub.script(hangingResponse(0));
  const running = store.put('a', body, call).catch((error: unknown) => error);
  await expect.poll(() => stub.requests.length).toBe(1);
  await store.close();
  expect(await running).toMatchObject({ kind: 'unavailable' });
  await expect(store.get('a', get)).rejects.toMatchObject({ kind: 'unavailable' });
});

describe('a credentials directory, as mounted from a Secret', () => {
  const write = (version: string, values: Readonly<Record<string, string>>): void => {
    rmSync(stub.credentialsFile, { recursive: true, force: true });
    mkdirSync(stub.credentialsFile);
    for (const [name, value] of Object.entries(values))
      writeFileSync(join(stub.credentialsFile, name), `${value}${version}\n`);
  };
  const sent = (): RegExpExecArray | null =>
    /Credential=([^/]+)/.exec(stub.requests.at(-1)?.headers.authorization ?? '');

  it('is read for each request, and may contain a session token', async () => {
    write('-1', { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' });
    stub.script(reply(200), reply(200));
    await store.put('a', body, call);
    expect(sent()?.[1]).toBe('id-1');
    expect(stub.requests.at(-1)?.headers['x-amz-security-token']).toBeUndefined();
    write('-2', { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret', AWS_SESSION_TOKEN: 'token' });
    await store.put('b', body, call);
    expect(sent()?.[1]).toBe('id-2');
    expect(stub.requests.at(-1)?.headers['x-amz-security-token']).toBe('token-2');
  });

  it('causes an error that lists the required files if a file is missing', async () => {
    write('', { AWS_ACCESS_KEY_ID: 'hidden-id' });
    const problem = await store.put('a', body, call).catch(String);
    expect(problem).toContain('must contain the files AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY');
    expect(problem).not.toContain('hidden-id');
  });
});

it('reports an invalid credentials file without revealing its contents', async () => {
  writeFileSync(stub.credentialsFile, '[other]\naws_access_key_id = hidden-key\naws_secret_access_key = x\n');
  const failure = store.put('a', body, call);
  await expect(failure).rejects.toMatchObject({ kind: 'denied', message: expect.stringContaining('[default]') });
  await expect(failure).rejects.not.toThrow('hidden-key');
  rmSync(stub.credentialsFile);
  await expect(store.put('a', body, call)).rejects.toMatchObject({ kind: 'denied' });
  expect(stub.requests).toEqual([]);
});

it('a listed object without a timestamp is treated as new, so that garbage collection does not delete it', async () => {
  stub.script(reply(200, '<ListBucketResult><Contents><Key>p/a</Key></Contents></ListBucketResult>'));
  const { objects } = await store.list({ prefix: '', limit: 1 }, call);
  expect(objects[0]?.modifiedMs).toBeGreaterThan(Date.UTC(2020, 0));
});
