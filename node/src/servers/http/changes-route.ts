// SPDX-License-Identifier: Apache-2.0
// Defines the HTTP route that changes a link, a key and streams together.
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { isJson } from '@shortlink/common/json-type.ts';
import type { Change, ChangeResult, ChangeService } from '../../services/changes/changes.ts';
import type { Append } from '../../services/streams/streams.ts';
import { allPermissions, keyText, permissionsForNewLinks } from '../auth/grants.ts';
import type { Permissions } from '../auth/grants.ts';
import { contentTypeOf } from '../shared/content-type.ts';
import { bytesOf } from './bytes-fields.ts';
import { Fields } from './fields.ts';
import { compactJson, fieldOf, itemsOf } from './json-source.ts';
import { linkJson } from './link-json.ts';
import { linkChangesOf, readNewLink } from './links-routes.ts';
import type { Route } from './route.ts';
import { idempotencyParameter, mutation } from './shared-parameters.ts';

export function changesRoute(changes: ChangeService): Route {
  return {
    method: 'POST',
    path: '/api/v1/changes',
    scope: 'api',
    rights: async (request) => allPermissions(partsOf(await request.json()).map(rightsFor)),
    operation: {
      id: 'change',
      tag: 'changes',
      summary: 'Change a link, a key and streams together',
      description:
        'All parts take effect, in their order, or none: the error names the one that was refused. Link hello, key hello and the streams with {hello} in their names lie together; nothing else does.',
      parameters: [idempotencyParameter],
      request: 'Changes',
      success: { status: 200, description: 'What each part has done.', schema: 'Changed' },
      problems: [
        'notFound',
        'gone',
        'conflict',
        'preconditionFailed',
        'invalid',
        'idempotencyMismatch',
        'tooLarge',
        'unsupportedMediaType',
      ],
    },
    handle: async (request) => {
      const parts = withWrittenMessages(partsOf(await request.json()), await request.jsonText());
      const { revision, results } = await changes.change(parts, mutation(request));
      return { status: 200, body: { revision, results: results.map(resultJson) } };
    },
  };
}

function partsOf(body: unknown): readonly Change[] {
  if (!Array.isArray(body)) throw new ServiceError('invalid', 'the body is not a JSON array of changes');
  return body.map(readPart);
}

/** Takes JSON messages from the text of the body: numbers that JavaScript cannot hold have changed in `parts`. */
function withWrittenMessages(parts: readonly Change[], text: string): readonly Change[] {
  let written: readonly string[] | undefined;
  return parts.map((part, place) => {
    if (part.type !== 'appendStream' || !isJson(part.append.contentType ?? '')) return part;
    written ??= itemsOf(compactJson(text));
    const texts = itemsOf(fieldOf(fieldOf(written[place] ?? '', 'appendStream'), 'messages'));
    return { ...part, append: { ...part.append, messages: texts.map((one) => ({ headers: [], value: utf8(one) })) } };
  });
}

function rightsFor(change: Change): Permissions {
  switch (change.type) {
    case 'createLink':
      return permissionsForNewLinks([change.link]);
    case 'updateLink':
    case 'deleteLink':
      return [{ action: 'write', item: 'code', value: change.code }];
    case 'writeKey':
      return [{ action: 'write', item: 'key', value: keyText(change.key) }];
    case 'appendStream':
      return [{ action: change.append.closes === true ? 'write' : 'append', item: 'stream', value: change.stream }];
    case 'changeStream':
      return [{ action: 'write', item: 'stream', value: change.stream }];
  }
}

/** Reads what stands under the name of the request that does the same by itself. `path` begins the names of fields in errors. */
const readers: Readonly<Record<string, (value: unknown, path: string) => Change>> = {
  createLink: (value, path) => ({ type: 'createLink', link: readNewLink(value, path) }),
  updateLink: (value, path) => {
    const fields = new Fields(value, ['code', 'url', 'expiresAt', 'disabled', 'ifRevision'], path);
    const changes = { ...linkChangesOf(fields), ifRevision: fields.optionalInteger('ifRevision') };
    return { type: 'updateLink', code: fields.string('code'), changes };
  },
  deleteLink: (value, path) => {
    const fields = new Fields(value, ['code', 'ifRevision'], path);
    return { type: 'deleteLink', code: fields.string('code'), ifRevision: fields.optionalInteger('ifRevision') };
  },
  putKey: (value, path) => {
    const fields = new Fields(value, ['key', 'keyBase64', 'value', 'valueBase64', 'ifRevision'], path);
    return { ...keyOf(fields), value: bytesOf(fields, 'value') };
  },
  deleteKey: (value, path) => ({
    ...keyOf(new Fields(value, ['key', 'keyBase64', 'ifRevision'], path)),
    value: undefined,
  }),
  appendStream: readAppend,
  deleteStream: (value, path) => {
    const stream = new Fields(value, ['stream'], path).string('stream');
    return { type: 'changeStream', stream, change: { action: 'delete' } };
  },
  trimStream: (value, path) => {
    const fields = new Fields(value, ['stream', 'before'], path);
    const change = { action: 'trim', number: fields.integer('before', 1) } as const;
    return { type: 'changeStream', stream: fields.string('stream'), change };
  },
  setFence: (value, path) => {
    const fields = new Fields(value, ['stream', 'fence'], path);
    const change = { action: 'fence', text: fields.optionalString('fence') } as const;
    return { type: 'changeStream', stream: fields.string('stream'), change };
  },
};

function readPart(value: unknown, place: number): Change {
  const path = `parts[${place}]`;
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  const [name = '', fields] = entries[0] ?? [];
  const read = entries.length === 1 && Object.hasOwn(readers, name) ? readers[name] : undefined;
  if (read !== undefined) return read(fields, `${path}.${name}`);
  const names = Object.keys(readers).join(', ');
  throw new ServiceError('invalid', `${path} is not an object with one of ${names}`, { field: path });
}

function keyOf(fields: Fields) {
  return { type: 'writeKey', key: bytesOf(fields, 'key'), ifRevision: fields.optionalInteger('ifRevision') } as const;
}

function messageText(message: unknown, contentType: string, field: string): string {
  if (!isJson(contentType)) {
    if (typeof message === 'string') return message;
    throw new ServiceError('invalid', `a message of ${contentType} is a text`, { field });
  }
  try {
    return JSON.stringify(message);
  } catch {
    // What was parsed can be written, unless the stack overflows.
    throw new ServiceError('invalid', 'the message has too many levels', { field });
  }
}

function readAppend(value: unknown, path: string): Change {
  const names = ['messages', 'contentType', 'create', 'ttlSeconds', 'close', 'expectedNumber', 'fence', 'producer'];
  const fields = new Fields(value, ['stream', ...names], path);
  const contentType = contentTypeOf(fields.optionalString('contentType')) ?? 'application/json';
  const ttlSeconds = fields.optionalInteger('ttlSeconds', 1);
  const settings = { contentType, ttlSeconds, expiresAtMs: undefined, startsClosed: false };
  const producer = fields.optionalObject('producer', ['id', 'epoch', 'sequence']);
  const append: Append = {
    messages: fields
      .array('messages')
      .map((message, i) => ({ headers: [], value: utf8(messageText(message, contentType, `${path}.messages[${i}]`)) })),
    contentType,
    create: fields.optionalBoolean('create') === true ? settings : undefined,
    closes: fields.optionalBoolean('close'),
    expected: fields.optionalInteger('expectedNumber', 1),
    fence: fields.optionalString('fence'),
    producer: producer && {
      id: producer.string('id'),
      epoch: producer.integer('epoch', 0),
      sequence: producer.integer('sequence', 0),
    },
  };
  return { type: 'appendStream', stream: fields.string('stream'), append };
}

function resultJson(result: ChangeResult) {
  switch (result.kind) {
    case 'link':
      return linkJson(result.link);
    case 'deleted':
      return { revision: result.revision };
    case 'kv':
      return { revision: result.revision, existed: result.existed };
    case 'stream':
      return { firstNumber: result.first, nextNumber: result.next };
  }
}
