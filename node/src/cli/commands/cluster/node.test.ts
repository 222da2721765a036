// SPDX-License-Identifier: Apache-2.0
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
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

const exposed = [
  '--cluster.initialNodes=a=a.example:8083',
  '--cluster.initialNodes=a=a.example:8083,b=b.example:8083',
  '--cluster.initialNodes=a=127.0.0.1:8083,b=127.0.0.1:8084',
  '--cluster.initialNodes=a=127.0.0.1:8083 --peer.advertise=a.example:8083',
  '--cluster.initialNodes=a=127.0.0.1:8083 --peer.address=0.0.0.0:8083',
  '--cluster.initialNodes=a=127.0.0.1:8083 --peer.address=[::]:8083',
  '--cluster.join=b.example:8083 --peer.address=192.0.2.1:8083',
];

test.each(exposed)('a node with %s needs peer TLS or the opt-out', async (flags) => {
  const data = join(directory, 'unopened');
  const argv = ['node', '--node.name=a', `--data.dir=${data}`, ...flags.split(' ')];
  const rejection = { exitCode: 2, err: expect.stringContaining('SHORTLINK_PEER_ALLOW_PLAINTEXT=true') };
  expect(await runCli([...argv, '--check'])).toMatchObject(rejection);
  expect(await runCli(argv)).toMatchObject(rejection);
  expect(existsSync(data)).toBe(false);
  const tls = Object.entries(peer('no-ca', 'no-cert', 'no-key')).map(([option, name]) => `--${option}=${name}`);
  for (const remedy of [tls, ['--peer.allowPlaintext=true']])
    expect(await runCli([...argv, ...remedy, '--check'])).toMatchObject({ exitCode: 0 });
});
