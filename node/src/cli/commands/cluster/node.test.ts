// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { afterAll, expect, test } from 'vitest';
import { runCli } from '../../testing/fake-io.ts';

const directory = mkdtempSync(join(tmpdir(), 'check-files-'));
writeFileSync(join(directory, 'text'), 'some text\n');
afterAll(() => rmSync(directory, { recursive: true }));

async function check(files: Readonly<Record<string, string>>) {
  const needed = ['--node.name=a', '--data.dir=d', '--cluster.initialNodes=a=127.0.0.1:1'];
  const flags = Object.entries(files).map(([option, name]) => `--${option}=${join(directory, name)}`);
  return runCli(['node', '--check', ...needed, ...flags]);
}

function peer(ca: string, cert: string, key: string): Record<string, string> {
  return { 'tls.peer.caFile': ca, 'tls.peer.certFile': cert, 'tls.peer.keyFile': key };
}

test('node --check warns about missing files, but accepts the configuration', async () => {
  const files = { ...peer('no-ca', 'no-cert', 'no-key'), 'auth.tokensFile': 'no-tokens' };
  const result = await check(files);
  expect(result).toMatchObject({ exitCode: 0, out: 'the configuration is valid' });
  for (const name of Object.values(files)) expect(result.err).toContain(`${name} is missing`);
});

test('node --check reports all invalid files at once', async () => {
  const result = await check({
    ...peer('text', 'no-cert', 'no-key'),
    'auth.tokensFile': 'text',
    'auth.adminTokenFile': '.',
  });
  expect(result).toMatchObject({ exitCode: 2, out: '' });
  for (const words of ['not a CA in PEM', 'tokens file: line 1', 'EISDIR']) expect(result.err).toContain(words);
});

test.skipIf(!hasOpenssl())('node --check accepts a certificate only with its matching key', async () => {
  for (const name of ['a', 'b']) makePair(directory, name);
  expect(await check(peer('a.pem', 'a.pem', 'a.key'))).toMatchObject({ exitCode: 0, err: '' });
  expect(await check(peer('a.pem', 'a.pem', 'b.key'))).toMatchObject({ exitCode: 2 });
});
