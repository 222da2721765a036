// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { expect, it, onTestFinished } from 'vitest';
import { newAuthenticator } from '../../servers/auth/authenticator.ts';
import { startGrpc } from '../../servers/grpc/testing/grpc-fixture.ts';
import { runCli } from '../testing/fake-io.ts';
import { plaintextWarning } from './client-flags.ts';
import { tlsContextOf } from './grpc-tls.ts';

it.skipIf(!hasOpenssl())('authenticates with a client certificate, and rejects unusable TLS flags', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-tls-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const tls = {
    ...makePair(directory, 'node'),
    ca: makePair(directory, 'app').cert,
    requestCert: true,
    rejectUnauthorized: false,
  };
  const grpc = await startGrpc({ tls, authenticator: newAuthenticator(() => [], true) });
  onTestFinished(async () => grpc.close());
  const list = async (...flags: readonly string[]) =>
    runCli(['stream', 'list', `--grpc=127.0.0.1:${grpc.port}`, `--grpc-ca-file=${directory}/node.pem`, ...flags]);
  const cert = `--grpc-cert-file=${directory}/app.pem`;
  expect(await list(cert, `--grpc-key-file=${directory}/app.key`)).toMatchObject({ exitCode: 0, err: '' });
  expect((await list()).exitCode).toBe(1);
  const otherName = ['stream', 'list', `--grpc=localhost:${grpc.port}`, `--grpc-ca-file=${directory}/node.pem`];
  expect((await runCli(otherName)).exitCode).toBe(exitCodes.unavailable.code);
  expect((await list(cert)).err).toContain('must be used together');
  expect((await list(cert, `--grpc-key-file=${directory}/node.key`)).err).toContain(
    'cannot use the client certificate',
  );
  expect((await list(cert, `--grpc-key-file=${import.meta.filename}`)).err).toContain('not a PEM file');
  expect((await list('--grpc-plaintext')).err).toContain('cannot be combined');
});

it('uses plaintext gRPC for addresses discovered over HTTPS, and warns if a token would be sent unencrypted', () => {
  const files = { 'grpc-ca-file': undefined, 'grpc-cert-file': undefined, 'grpc-key-file': undefined };
  const flags = {
    ...files,
    api: ['https://a.example'],
    token: 't',
    grpc: [],
    'grpc-tls': false,
    'grpc-plaintext': false,
  };
  expect(tlsContextOf(flags)).toBeUndefined();
  expect(plaintextWarning(flags)).toContain('--grpc-tls');
  for (const other of [{ 'grpc-tls': true }, { 'grpc-plaintext': true }, { token: undefined }, { api: ['http://a'] }])
    expect(plaintextWarning({ ...flags, ...other })).toBeUndefined();
});
