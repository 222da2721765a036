// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Sends small versions of costly requests to every route, on servers that allow a request very little memory.
// e2e/memory/requests.e2e.ts sends them in full size to a node in a cgroup.
import { connect } from 'node:http2';
import { dropAfterFirstError } from '@shortlink/api/validate.ts';
import { limits } from '@shortlink/common/limits.ts';
import { Health } from '@shortlink/proto/health.ts';
import { Peer } from '@shortlink/proto/peer.ts';
import { expect, onTestFinished, test } from 'vitest';
import { startGrpc } from './grpc/testing/grpc-fixture.ts';
import type { SingleSignOn } from './http/access/sign-in-handlers.ts';
import { compatibleApis } from './http/compatibility/compatible-apis.ts';
import { RequestMemory } from './memory/request-memory.ts';
import { adminToken, startApi } from './testing/api-fixture.ts';
import { apiRoutes, costlyForms, costlyJson, filledArrays, sendBody } from './testing/costly-json.ts';
import {
  allGrpcMethods,
  callHeaders,
  costlyMessages,
  fieldPaths,
  framed,
  sendFrames,
} from './testing/costly-protobuf.ts';

/** The size of a deep or wide body fits the memory, but its values do not. A long body does not fit at all. */
const size = { dense: 10_000, long: 20_000 };
const newMemory = (): RequestMemory => new RequestMemory(2 ** 24, () => Infinity, { largestRequestBytes: 128 * 1024 });
const compatibility = compatibleApis(['yourls', 'shlink']);
const methods = (await allGrpcMethods()).filter(({ parent }) => parent.typeName !== Peer.typeName);

test('every HTTP route rejects deep, wide and long bodies before it parses them', async () => {
  const api = await startApi({
    memory: newMemory(),
    compatibility,
    singleSignOn: { publicUrl: 'https://a.example' } as SingleSignOn,
  });
  onTestFinished(async () => api.server.close());
  const bodies = { ...costlyJson(size.dense), long: costlyJson(size.long).long };
  for (const { method, path, operation } of apiRoutes.filter(
    ({ readsBody, readsForm }) => readsBody && readsForm !== true,
  )) {
    const isDepthChecked = operation?.access !== 'public' && operation?.allowsDeepJson !== true;
    for (const [shape, body] of Object.entries(bodies)) {
      const request = { method, url: api.origin + path, body, token: adminToken };
      const statuses = await Promise.all([sendBody(request), sendBody({ ...request, isChunked: true })]);
      const expected = shape === 'deep' && isDepthChecked ? 400 : 413;
      expect(statuses, `${method} ${path} ${shape}`).toEqual([expected, expected]);
    }
  }
  expect(api.errors).toEqual([]);
});

test.each([
  ['the memory', size.long, newMemory()],
  ['64 KiB', 66_000, undefined],
])('every route rejects deep, wide and long forms that exceed %s', async (_limit, bytes, memory) => {
  const api = await startApi({ memory, compatibility });
  onTestFinished(async () => api.server.close());
  const routes = apiRoutes.filter(({ readsForm }) => readsForm === true);
  expect(routes).not.toEqual([]);
  for (const { method, path } of routes)
    for (const form of costlyForms(bytes))
      for (const isChunked of [false, true])
        expect(await sendBody({ method, url: api.origin + path, ...form, isChunked }), path).toBe(413);
});

test('without a memory limit, public operations still accept only a few KiB', async () => {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const { long: body } = costlyJson(limits.publicBodyMaxBytes);
  const routes = apiRoutes.filter(({ readsBody, operation }) => readsBody && operation?.access === 'public');
  expect(routes).not.toEqual([]);
  for (const { method, path } of routes)
    expect(await sendBody({ method, url: api.origin + path, body, isChunked: true }), path).toBe(413);
});

test('validation reports only a few issues, however many items of any array are invalid', () => {
  let checked = 0;
  for (const { path, operation } of apiRoutes) {
    if (operation?.body === undefined) continue;
    for (const [array, text] of filledArrays(operation, 'null', 2000)) {
      const value: unknown = JSON.parse(text);
      dropAfterFirstError(operation.body, value);
      expect(operation.body.safeParse(value).error?.issues.length ?? 0, `${path} ${array}`).toBeLessThan(20);
      checked++;
    }
  }
  expect(checked).toBeGreaterThan(40);
});

test('every gRPC method rejects deep, wide and long messages before it decodes them', async () => {
  const grpc = await startGrpc({ memory: newMemory() });
  const session = connect(`http://127.0.0.1:${grpc.port}`);
  onTestFinished(async () => {
    session.destroy();
    await grpc.close();
  });
  for (const method of methods) {
    const messages = new Map(costlyMessages(method.input, size.dense));
    messages.set('long', costlyMessages(method.input, size.long).get('long') ?? Buffer.alloc(0));
    // Unknown fields are skipped, so that message is valid.
    messages.delete('unknown');
    for (const [shape, message] of messages) {
      const send = async (frames: Buffer) => sendFrames(session, callHeaders(method, adminToken), frames);
      const kinds = await Promise.all([send(framed(message)), send(framed(message, true))]);
      const expected = shape === 'deep' && method.parent.typeName !== Health.typeName ? 'malformed' : 'tooLarge';
      expect(kinds, `${method.parent.name}.${method.name} ${shape}`).toEqual([expected, expected]);
    }
  }
  expect(grpc.errors).toEqual([]);
});

test('no request message has a map or contains itself, which `messageCost` would not measure', () => {
  const fields = methods.flatMap(({ input }) => fieldPaths(input).flat());
  expect(fields.filter(({ fieldKind }) => fieldKind === 'map')).toEqual([]);
});
