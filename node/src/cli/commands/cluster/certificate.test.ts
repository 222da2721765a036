// SPDX-License-Identifier: Apache-2.0
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runCli } from '../../testing/fake-io.ts';

let directory: string;
const run = async (...args: string[]) => runCli(['certificate', ...args, '--dir', directory]);
const read = (file: string): string => readFileSync(join(directory, file), 'utf8');

/** Returns a node's certificate, after checking it against its key and the CA. */
function certificateOf(host: string): X509Certificate {
  const certificate = new X509Certificate(read(`nodes/${host}/node.pem`));
  expect(certificate.checkPrivateKey(createPrivateKey(read(`nodes/${host}/node.key`)))).toBe(true);
  expect(certificate.verify(new X509Certificate(read('ca/ca.pem')).publicKey)).toBe(true);
  expect(read(`nodes/${host}/ca.pem`)).toBe(read('ca/ca.pem'));
  return certificate;
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-certificates-'));
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2030-01-01T00:00:00Z') });
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true });
});

test('creates one CA for all nodes, and keeps the keys private', async () => {
  expect(await run('issue', 'a')).toMatchObject({ exitCode: 0, err: expect.stringContaining('Created a new CA') });
  expect(await run('issue', 'b')).toMatchObject({ exitCode: 0, err: '' });
  expect(certificateOf('a').subjectAltName).toBe('DNS:a');
  expect(certificateOf('b').subjectAltName).toBe('DNS:b');
  expect(readdirSync(join(directory, 'nodes/a'))).toEqual(['ca.pem', 'node.key', 'node.pem']);
  for (const key of ['ca/ca.key', 'nodes/a/node.key']) expect(statSync(join(directory, key)).mode & 0o777).toBe(0o600);
});

test.each([
  ['Node1.Internal', 'DNS:node1.internal'],
  ['10.0.0.1', 'IP Address:10.0.0.1'],
  ['[fd00::1]', 'IP Address:FD00:0:0:0:0:0:0:1'],
  ['::ffff:10.0.0.1', 'IP Address:0:0:0:0:0:FFFF:A00:1'],
])('renews the expired certificate of %s with the same names and CA', async (host, name) => {
  await run('issue', host, '--extra-hosts', 'api.example.com');
  const authority = read('ca/ca.pem');
  vi.setSystemTime('2033-01-01T00:00:00Z');
  expect(await run('renew')).toMatchObject({ exitCode: 0, err: '' });
  const { subjectAltName, validToDate } = certificateOf(host);
  expect(new Set(subjectAltName?.split(', '))).toEqual(new Set([name, 'DNS:api.example.com']));
  expect(validToDate).toEqual(new Date('2034-01-01T00:00:00Z'));
  expect(read('ca/ca.pem')).toBe(authority);
});

test.each(['a:8083', 'https://a', 'a,b', '..', '../ca', '10.0.0.256', 'fe80::1%eth0', ''])(
  'rejects the host "%s" before it writes anything',
  async (host) => {
    expect(await run('issue', 'a', host)).toMatchObject({ exitCode: 2, err: expect.stringContaining('DNS name') });
    expect(readdirSync(directory)).toEqual([]);
  },
);

test('a renewal in the wrong directory creates no CA', async () => {
  expect(await run('renew')).toMatchObject({ exitCode: 3 });
  expect(readdirSync(directory)).toEqual([]);
});

test('never replaces a damaged or missing CA', async () => {
  await run('issue', 'a');
  const before = read('nodes/a/node.pem');
  writeFileSync(join(directory, 'ca/ca.key'), read('nodes/a/node.key'));
  expect(await run('renew')).toMatchObject({ exitCode: 1, err: expect.stringContaining('is not the key of') });
  rmSync(join(directory, 'ca'), { recursive: true });
  expect(await run('issue', 'a')).toMatchObject({ exitCode: 3, err: expect.stringContaining('ca.pem is missing') });
  expect(read('nodes/a/node.pem')).toBe(before);
});

test('no certificate outlives its CA', async () => {
  await run('issue', 'a');
  vi.setSystemTime('2039-06-01T00:00:00Z');
  expect(await run('renew')).toMatchObject({ exitCode: 0, err: expect.stringContaining('rotate the CA') });
  expect(certificateOf('a').validTo).toBe(new X509Certificate(read('ca/ca.pem')).validTo);
  vi.setSystemTime('2040-06-01T00:00:00Z');
  expect(await run('renew')).toMatchObject({ exitCode: 1, err: expect.stringContaining('is valid only from') });
});

test('gives the nodes a second CA that was appended for a rotation', async () => {
  await run('issue', 'a');
  await runCli(['certificate', 'issue', 'a', '--dir', join(directory, 'next')]);
  appendFileSync(join(directory, 'ca/ca.pem'), read('next/ca/ca.pem'));
  await run('renew');
  expect(certificateOf('a').subjectAltName).toBe('DNS:a');
  expect(read('nodes/a/ca.pem')).toContain(read('next/ca/ca.pem'));
});
