// SPDX-License-Identifier: Apache-2.0
import { openApiDocument } from '@shortlink/api/openapi.ts';
import { changeOperations } from '@shortlink/api/resources/changes.ts';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';
import { newSchemaChecker } from '../../testing/json-schema.ts';

const { schemas } = openApiDocument(changeOperations).components;
const schemaProblems = newSchemaChecker(schemas);

let api: ApiFixture;
beforeAll(async () => {
  api = await startApi();
});
afterAll(async () => api.server.close());

async function change(body: unknown, headers: Readonly<Record<string, string>> = {}) {
  const response = await api.request('POST', '/api/v1/changes', { body, headers });
  if (response.status === 200) {
    expect(schemaProblems(schemas['Changes'], body)).toEqual([]);
    expect(schemaProblems(schemas['Changed'], response.body)).toEqual([]);
  }
  return response;
}

/** Returns the messages of a stream as strings. */
async function messagesOf(stream: string): Promise<readonly string[] | undefined> {
  const page = await api.streams.read(stream, 0, { deadlineMs: Infinity, consistency: 'linearizable' });
  return page?.messages.map(({ value }) => Buffer.from(value).toString());
}

const url = 'https://example.org/';

it('a transaction changes a link, a key and streams atomically', async () => {
  const made = await change([
    { createLink: { code: 'team', url, creatorId: 'ann' } },
    { putKey: { key: 'team', value: '1', ifRevision: 0 } },
    { appendStream: { stream: '{team}.log', messages: [{ made: 1 }], create: true } },
    { appendStream: { stream: '{team}.text', messages: ['ä'], contentType: 'text/plain', create: true } },
  ]);
  const { revision } = made.body as { revision: number };
  expect(made).toMatchObject({
    status: 200,
    body: {
      results: [
        { code: 'team', url, revision },
        { revision, existed: false },
        { firstNumber: 1, nextNumber: 2 },
        { firstNumber: 1, nextNumber: 2 },
      ],
    },
  });
  const parts = [
    { updateLink: { code: 'team', url: `${url}2`, ifRevision: revision } },
    { deleteKey: { key: 'team', ifRevision: revision } },
    { appendStream: { stream: '{team}.log', messages: [[2], 'two'], expectedNumber: 2 } },
    { trimStream: { stream: '{team}.log', before: 2 } },
    { setFence: { stream: '{team}.log', fence: 'a' } },
    { deleteStream: { stream: '{team}.text' } },
  ];
  const requestHeaders = { 'idempotency-key': 'once' };
  const changed = await change(parts, requestHeaders);
  expect(changed).toMatchObject({ status: 200, body: { revision: revision + 1 } });
  expect(await change(parts, requestHeaders)).toMatchObject({ status: 200, body: changed.body });
  expect(await messagesOf('{team}.log')).toEqual(['[2]', '"two"']);
  expect(await messagesOf('{team}.text')).toBeUndefined();
  expect(await change(parts.slice(1), requestHeaders)).toMatchObject({ status: 422 });

  // The link has changed, so the message is not appended.
  const again = [{ appendStream: { stream: '{team}.log', messages: [3] } }, parts[0]];
  expect(await change(again)).toMatchObject({
    status: 412,
    body: {
      field: 'parts[1].ifRevision',
      detail: `part 1: revision mismatch: the current revision is ${revision + 1}; no changes were applied`,
    },
  });
  expect(await messagesOf('{team}.log')).toHaveLength(2);
});

it.each<[string, number, string, unknown]>([
  ['creates a code that is in use', 409, 'parts[1].code', { createLink: { code: 'old', url } }],
  ['deletes a stream that does not exist', 404, 'parts[1]', { deleteStream: { stream: '{old}.no' } }],
  ['has the wrong fence', 412, 'parts[1]', { appendStream: { stream: '{old}', messages: [], fence: 'x' } }],
  [
    'has the wrong content type for the stream',
    409,
    'parts[1]',
    { appendStream: { stream: '{old}', messages: ['x'], contentType: 'text/plain' } },
  ],
  [
    'repeats a producer sequence number',
    409,
    'parts[1].producer',
    { appendStream: { stream: '{old}', messages: [1], producer: { id: 'p', epoch: 0, sequence: 0 } } },
  ],
  ['has a different routing key in the same shard', 422, 'parts[1]', { putKey: { key: 'old2', value: '' } }],
  ['names a stream with a different routing key', 422, 'parts[1]', { appendStream: { stream: 'old', messages: [1] } }],
  [
    'sets a URL with a forbidden scheme',
    422,
    'parts[1].url',
    { updateLink: { code: 'old', url: 'javascript:alert(1)' } },
  ],
  ['creates a link without a code', 422, 'parts[1].code', { createLink: { url } }],
  ['has an unknown field', 422, 'parts[1].updateLink.uri', { updateLink: { code: 'old', uri: url } }],
  [
    'has a negative expectedNumber',
    422,
    'parts[1].appendStream.expectedNumber',
    { appendStream: { stream: '{old}', messages: [], expectedNumber: -1 } },
  ],
  ['contains two requests', 422, 'parts[1]', { deleteLink: { code: 'old' }, deleteKey: { key: 'old' } }],
  ['has an unknown type', 422, 'parts[1]', { toString: {} }],
])('if an operation %s, the error identifies that operation', async (_what, status, field, part) => {
  const producer = { id: 'p', epoch: 0, sequence: 0 };
  await api.request('POST', '/api/v1/links', { body: { code: 'old', url } });
  await change([{ appendStream: { stream: '{old}', messages: [1], create: true, producer } }]);
  expect(await change([{ putKey: { key: 'old', value: 'half' } }, part])).toMatchObject({ status, body: { field } });
  expect(await api.request('GET', '/api/v1/keys/old')).toMatchObject({ status: 404 });
});

it('rejects a body that is not an array, is empty or is too long', async () => {
  for (const body of [{}, { parts: [] }, [], Array.from({ length: 101 }, () => ({ deleteKey: { key: 'a' } }))])
    expect(await change(body)).toMatchObject({ status: 422 });
});
