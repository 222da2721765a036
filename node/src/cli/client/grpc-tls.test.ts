// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { newAuthenticator } from '../../servers/auth/authenticator.ts';
import { startGrpc } from '../../servers/grpc/testing/grpc-fixture.ts';
import { apiToken, testTokens } from '../../servers/testing/api-fixture.ts';
import { runCli } from '../testing/fake-io.ts';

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

it.for(['key get a', 'key scan --cache c', 'stream list', 'stream get log 1', 'room publish chat hello'])(
  'with an HTTPS --api, %s sends nothing to a plaintext port, unless --grpc-plaintext is given',
  async (line) => {
    const readTokens = vi.fn<() => typeof testTokens>(() => testTokens);
    const grpc = await startGrpc({ authenticator: newAuthenticator(readTokens) });
    readTokens.mockClear();
    onTestFinished(async () => grpc.close());
    // Only gRPC is used, because its address is given.
    const addresses = [`--api=https://127.0.0.1:${grpc.port}`, `--grpc=127.0.0.1:${grpc.port}`];
    const run = async (...flags: readonly string[]) =>
      runCli([...line.split(' '), ...addresses, '--timeout=2s', ...flags], { SHORTLINK_TOKEN: apiToken });
    expect(await run()).toMatchObject({
      exitCode: exitCodes.unavailable.code,
      err: expect.stringContaining('--grpc-plaintext'),
    });
    expect(readTokens).not.toHaveBeenCalled();
    expect((await run('--grpc-plaintext')).err).not.toMatch(/TLS|unencrypted/);
    expect(readTokens).toHaveBeenCalled();
  },
);
