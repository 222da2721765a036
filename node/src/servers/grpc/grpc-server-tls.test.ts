// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { create } from '@bufbuild/protobuf';
import { Client, credentials, status } from '@grpc/grpc-js';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import type { Pair } from '@shortlink/common/testing/certificates.ts';
import { AdminService, GetStatusRequestSchema } from '@shortlink/proto/admin.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { GetRequestSchema, KvService } from '@shortlink/proto/kv.ts';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { newAuthenticator } from '../auth/authenticator.ts';
import { testTokens } from '../testing/api-fixture.ts';
import { asAdmin, asApp, startGrpc } from './testing/grpc-fixture.ts';
import type { GrpcFixture } from './testing/grpc-fixture.ts';

describe.skipIf(!hasOpenssl())('TLS (requires openssl to generate certificates)', () => {
  let directory: string;
  let node: Pair;
  let operator: Pair;
  let foreign: Pair;
  let fixture: GrpcFixture | undefined;

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'grpc-tls-'));
    node = makePair(directory, 'node');
    operator = makePair(directory, 'operator');
    foreign = makePair(directory, 'stranger');
  });
  afterAll(() => rmSync(directory, { recursive: true }));
  afterEach(async () => fixture?.close());

  /** Starts a server that accepts either the operator's client certificate or a token. */
  async function start(clientCertificate: Pair | undefined) {
    fixture = await startGrpc({
      authenticator: newAuthenticator(() => testTokens, true),
      tls: { cert: node.cert, key: node.key, ca: operator.cert, requestCert: true, rejectUnauthorized: false },
      channel: credentials.createSsl(node.cert, clientCertificate?.key, clientCertificate?.cert),
    });
    return {
      admin: serviceClient(AdminService, fixture.client),
      kv: serviceClient(KvService, fixture.client),
    };
  }

  async function codeOf(call: Promise<unknown>): Promise<unknown> {
    return call.then(
      () => status.OK,
      (error: unknown) => (error as { code: unknown }).code,
    );
  }

  const statusRequest = create(GetStatusRequestSchema);
  const get = create(GetRequestSchema, { key: new Uint8Array(1) });

  test('a certificate signed by the CA grants every scope', async () => {
    const { admin, kv } = await start(operator);
    expect(await codeOf(admin.getStatus(statusRequest))).toBe(status.OK);
    expect(await codeOf(kv.get(get))).toBe(status.OK);
  });

  test('a client without a certificate is authenticated by its token', async () => {
    const { admin, kv } = await start(undefined);
    expect(await codeOf(kv.get(get))).toBe(status.UNAUTHENTICATED);
    expect(await codeOf(kv.get(get, asApp))).toBe(status.OK);
    expect(await codeOf(admin.getStatus(statusRequest, asApp))).toBe(status.PERMISSION_DENIED);
    expect(await codeOf(admin.getStatus(statusRequest, asAdmin))).toBe(status.OK);
  });

  test('after the server certificate is replaced, new connections use the new certificate', async () => {
    const { kv } = await start(undefined);
    expect(await codeOf(kv.get(get, asApp))).toBe(status.OK);
    fixture?.server.useCertificate({ cert: foreign.cert, key: foreign.key, ca: operator.cert });
    expect(await codeOf(kv.get(get, asApp))).toBe(status.OK);
    const channel = credentials.createSsl(foreign.cert, operator.key, operator.cert);
    const later = new Client(`127.0.0.1:${fixture?.port}`, channel);
    expect(await codeOf(serviceClient(AdminService, later).getStatus(statusRequest))).toBe(status.OK);
    later.close();
  });

  test('a failed handshake is counted', async () => {
    const dropped: string[] = [];
    fixture = await startGrpc({ tls: { cert: node.cert, key: node.key }, onDropped: (reason) => dropped.push(reason) });
    connect(fixture.port, '127.0.0.1')
      .on('error', () => {})
      .resume()
      .write('this is not a TLS handshake');
    await expect.poll(() => dropped).toEqual(['malformed']);
  });

  test('a certificate from another CA is rejected', async () => {
    const { admin } = await start(foreign);
    expect(await codeOf(admin.getStatus(statusRequest))).toBe(status.UNAUTHENTICATED);
  });
});
