// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { execFileSync } from 'node:child_process';
import { X509Certificate, generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { boundAddress } from '../../servers/shared/listen.ts';
import { watchTls } from './tls-files.ts';

describe.skipIf(!hasOpenssl())('watchTls (needs openssl)', () => {
  let directory: string;
  const at = (name: string): string => join(directory, name);

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'tls-files-'));
    for (const name of ['old', 'new']) makePair(directory, name);
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  it('applies a new certificate and its key atomically', async () => {
    const files = { ca: at('ca'), cert: at('cert'), key: at('key') };
    const errors: unknown[] = [];
    const events = {
      onError: (error: unknown) => void errors.push(error),
      onProblem: () => expect.unreachable(),
    };
    expect(() => watchTls(files, events)).toThrow(`certificates are missing: ${files.ca}`);
    const put = (version: string, ...names: readonly string[]): void => {
      for (const name of names) copyFileSync(at(`${version}.${name === 'key' ? 'key' : 'pem'}`), at(name));
    };
    put('old', 'ca', 'cert', 'key');
    const followed = watchTls(files, events, 1);
    try {
      const before = followed.value;
      put('new', 'ca', 'cert');
      await vi.waitUntil(() => errors.length > 0, { timeout: 15_000 });
      expect(followed.value).toBe(before);
      put('new', 'key');
      await vi.waitUntil(() => followed.value !== before, { timeout: 15_000 });
      expect(followed.value.cert.equals(before.cert)).toBe(false);
    } finally {
      followed.stop();
    }
  });

  type Contents = Partial<Record<'ca' | 'cert' | 'key', string | Buffer>>;
  const text = (name: string): string => readFileSync(at(name), 'utf8');

  /** Writes the `new` CA, certificate and key files. `contents` overrides individual files. */
  function write(contents: Contents): void {
    const all = { ca: text('new.pem'), cert: text('new.pem'), key: text('new.key'), ...contents };
    for (const [name, content] of Object.entries(all)) writeFileSync(at(name), content);
  }

  function follow(contents: Contents, rules = {}) {
    write(contents);
    const events = { onError: vi.fn<(error: unknown) => void>(), onProblem: vi.fn<(problem: Error) => void>() };
    const followed = watchTls({ ca: at('ca'), cert: at('cert'), key: at('key') }, { ...events, ...rules }, 1);
    onTestFinished(() => followed.stop());
    return { followed, ...events };
  }

  const rsaKey = () =>
    generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs8', format: 'pem' });

  it.each<[string, () => Contents]>([
    ['an empty CA', () => ({ ca: '' })],
    ['a CA that is not PEM', () => ({ ca: 'hello\n' })],
    ['a truncated CA', () => ({ ca: text('new.pem').slice(0, 300) })],
    ['a truncated second CA', () => ({ ca: text('old.pem') + text('new.pem').slice(0, 300) })],
    ['a CA in DER', () => ({ ca: new X509Certificate(text('new.pem')).raw })],
    ['a CA in UTF-16', () => ({ ca: Buffer.from(`\uFEFF${text('new.pem')}`, 'utf16le') })],
    ['an indented CA', () => ({ ca: text('new.pem').replaceAll(/^/gm, '  ') })],
    ['a key of the wrong type', () => ({ key: rsaKey() })],
  ])('reports %s at startup, and rejects it on reload', async (_mistake, contents) => {
    const problem = expect.objectContaining({
      message: expect.stringContaining('are not a CA, a certificate and its key'),
    });
    const { followed, onError } = follow({});
    const before = followed.value;
    expect(follow(contents()).onProblem).toHaveBeenCalledWith(problem);
    await vi.waitFor(() => expect(onError).toHaveBeenCalledWith(problem), { timeout: 15_000 });
    expect(followed.value).toBe(before);
  });

  it('loads a renewed certificate even if the current CA file is damaged', async () => {
    const ca = text('old.pem') + text('new.pem').slice(0, 300);
    const { followed } = follow({ ca });
    write({ ca, cert: text('old.pem'), key: text('old.key') });
    await vi.waitFor(() => expect(String(followed.value.cert)).toBe(text('old.pem')), { timeout: 15_000 });
  });

  it('with allowEmptyCa, trusts no client certificates once the CA file is emptied', async () => {
    const { followed } = follow({}, { allowEmptyCa: true });
    write({ ca: '' });
    await vi.waitFor(() => expect(followed.value.ca).toHaveLength(0), { timeout: 15_000 });
  });

  it.each<[string, () => Contents]>([
    ['two CAs without a newline between them', () => ({ ca: text('old.pem').trim() + text('new.pem') })],
    ['a comment directly after a CA', () => ({ ca: `${text('old.pem').trim()}# new\n${text('new.pem')}` })],
    ['comments', () => ({ ca: `${text('old.pem').replaceAll(/^/gm, '# ')}\n${text('new.pem')}the end` })],
    ['byte-order marks', () => ({ ca: `\uFEFF${text('old.pem')}\n\uFEFF${text('new.pem')}` })],
    ['CRLF line endings', () => ({ ca: (text('old.pem') + text('new.pem')).replaceAll('\n', '\r\n') })],
    [
      'a certificate with OpenSSL trust settings',
      () => ({ ca: execFileSync('openssl', ['x509', '-in', at('new.pem'), '-addtrust', 'serverAuth']) }),
    ],
    ['a certificate chain', () => ({ cert: text('new.pem') + text('old.pem') })],
    [
      'both the key and the certificate',
      () => {
        const [keyFirst, keyLast] = [text('new.key') + text('new.pem'), text('new.pem') + text('new.key')];
        return { ca: keyFirst, cert: keyFirst, key: keyLast };
      },
    ],
  ])('a TLS connection succeeds if the files contain %s', async (_form, contents) => {
    const { followed, onProblem } = follow(contents());
    const tls = followed.value;
    expect(onProblem).not.toHaveBeenCalled();
    await using server = createServer(tls, (socket) => socket.on('error', () => {}).end()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const client = connect({ ...boundAddress(server), ca: tls.ca }).resume();
    await once(client, 'secureConnect');
    expect(client.authorized).toBe(true);
  });
});
