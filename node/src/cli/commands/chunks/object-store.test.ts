// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { errorResponse, StubS3 } from '../../../adapters/object-store/testing/stub-s3.ts';
import { runCli } from '../../testing/fake-io.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'object-store-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const check = async (...args: string[]) => runCli(['object-store', 'check', ...args]);

test('a local directory passes the check, and the check leaves no objects behind', { tags: ['slow'] }, async () => {
  const result = await check(pathToFileURL(directory).href);
  expect(result).toMatchObject({ exitCode: 0, err: '' });
  expect(result.out).toMatch(
    /^only one concurrent create succeeds +needed +kept +\d+ races of 32 writers, one winner each$/m,
  );
  expect(result.out.split('\n').at(-1)).toBe('safe: the store provides all required guarantees');
  expect(readdirSync(directory, { recursive: true })).toEqual([]);
});

test('--short runs fewer checks, and JSON output has the full report', async () => {
  const result = await check(pathToFileURL(directory).href, '--short', '--output', 'json');
  const report: unknown = JSON.parse(result.out);
  expect(report).toMatchObject({ verdict: 'safe', url: pathToFileURL(directory).href });
  expect(report).toHaveProperty('promises.0', expect.objectContaining({ id: 'create-once', verdict: 'kept' }));
  expect(report).toHaveProperty('promises.length', 10);
  expect(readdirSync(directory), 'an empty mount point must not become a store').toEqual([]);
});

test('an invalid store URL or endpoint is a usage error', async () => {
  expect(await check('chunks')).toMatchObject({ exitCode: 2, out: '' });
  expect(await check('s3://chunks', '--endpoint', 'nonsense')).toMatchObject({ exitCode: 2, out: '' });
});

test('a server is reported as unsafe if it ignores the preconditions of conditional writes', async () => {
  const stub = new StubS3();
  await stub.listen();
  const { endpoint, credentialsFile } = stub.settings();
  stub.script((response, request) => {
    const isHead = request.method === 'HEAD';
    if (request.method === 'PUT' || isHead) response.end();
    else if (request.method === 'POST') errorResponse(501, 'NotImplemented')(response, request);
    else if (request.query.has('list-type')) response.end('<ListBucketResult></ListBucketResult>');
    else errorResponse(404, 'NoSuchKey')(response, request);
  });
  const result = await check('s3://chunks/x', '--short', '--endpoint', endpoint, '--credentials-file', credentialsFile);
  expect(result.exitCode).toBe(1);
  expect(result.out.split('\n').at(-1)).toMatch(/^UNSAFE: the store would lose data/);
  expect(result.err).toMatch(/^shortlink: UNSAFE/);
  expect(result.out).toContain('8 of 8 writers succeeded in creating the same object');
  await stub.close();
});

test(
  'if a store is unavailable or inaccessible, the check prints the error instead of an UNSAFE verdict',
  { tags: ['integration'] },
  async () => {
    const stub = new StubS3();
    await stub.listen();
    const { endpoint, credentialsFile } = stub.settings();
    stub.script(errorResponse(403, 'AccessDenied'));
    const args = ['s3://chunks', '--endpoint', endpoint, '--credentials-file', credentialsFile];
    expect(await check(...args)).toMatchObject({ exitCode: 1, out: '', err: expect.stringContaining('AccessDenied') });
    stub.script(errorResponse(404, 'NoSuchBucket'));
    expect(await check(...args)).toMatchObject({
      exitCode: 2,
      out: '',
      err: expect.stringContaining('create the bucket'),
    });
    stub.script(errorResponse(500, 'InternalError'));
    expect(await check(...args)).toMatchObject({ exitCode: 5, out: '', err: expect.stringContaining('InternalError') });
    await stub.close();
  },
);
