// SPDX-License-Identifier: Apache-2.0
// Implements transactions.
import { bytesOf } from '@shortlink/api/bytes-fields.ts';
import type { Json } from '@shortlink/api/operation.ts';
import type { changeOperations, changeResult, Part } from '@shortlink/api/resources/changes.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { isJson } from '@shortlink/common/data/json-type.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Append } from '../../../services/data/streams/streams.ts';
import type { Change, ChangeResult, ChangeService } from '../../../services/data/transactions/transactions.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import { valueCosts } from '../../memory/body-cost.ts';
import { contentTypeOf } from '../../shared/content-type.ts';
import { linkChangesOf, newLinkOf } from '../links/link-handlers.ts';
import { linkJson } from '../links/link-json.ts';
import type { Handlers } from '../request/handler.ts';
import { compactJson, fieldOf, itemsOf } from '../request/json-source.ts';

type AppendFields = Extract<Part, { readonly type: 'appendStream' }>['fields'];

export function changeHandlers(changes: ChangeService, shortUrls: ShortUrls): Handlers<typeof changeOperations> {
  return {
    change: async ({ body }, { options, bodyText, reserveValues }) => {
      for (const { type, fields } of body)
        if (type === 'appendStream') await reserveValues(valueCosts.message * (fields.messages?.length ?? 0));
      const sources = body.some(({ type }) => type === 'appendStream') ? itemsOf(compactJson(bodyText)) : [];
      const parts = body.map((part, i) => changeOf(part, `parts[${i}].${part.type}`, sources[i] ?? ''));
      const { revision, results, warnings } = await changes.change(parts, options);
      return {
        revision,
        results: results.map((result) => resultJson(result, shortUrls)),
        ...(warnings && { warnings: [...warnings] }),
      };
    },
  };
}

/** `path` identifies the part in error messages, and `source` is the part's JSON text. */
function changeOf({ type, fields }: Part, path: string, source: string): Change {
  switch (type) {
    case 'createLink':
      return { type, link: newLinkOf(fields) };
    case 'updateLink': {
      const { code, ifRevision, ...changes } = fields;
      return { type, code, changes: { ...linkChangesOf(changes), ifRevision } };
    }
    case 'deleteLink':
      return { type, code: fields.code, ifRevision: fields.ifRevision };
    case 'putKey':
    case 'deleteKey': {
      const value = type === 'putKey' ? bytesOf(fields, 'value') : undefined;
      return { type: 'writeKey', key: bytesOf(fields, 'key'), value, ifRevision: fields.ifRevision };
    }
    case 'appendStream':
      return { type, stream: fields.stream, append: appendOf(fields, `${path}.`, fieldOf(source, type)) };
    case 'deleteStream':
      return { type: 'changeStream', stream: fields.stream, change: { action: 'delete' } };
    case 'trimStream':
      return { type: 'changeStream', stream: fields.stream, change: { action: 'trim', number: fields.before } };
    case 'setFence':
      return { type: 'changeStream', stream: fields.stream, change: { action: 'fence', text: fields.fence } };
  }
}

export function appendOf(fields: Omit<AppendFields, 'stream'>, path: string, source: string): Append {
  const { messages = [], create = false, ttlSeconds, close, expectedNumber, fence, producer } = fields;
  const contentType = contentTypeOf(fields.contentType) ?? 'application/json';
  const checked = messages.map((message, i) => messageText(message, contentType, `${path}messages[${i}]`));
  // Take JSON messages from the request's original text rather than from the parsed value, because parsing rounds
  // numbers that JavaScript cannot represent.
  const texts = isJson(contentType) ? itemsOf(fieldOf(source, 'messages')) : checked;
  return {
    messages: texts.map((text) => ({ headers: [], value: utf8(text) })),
    contentType,
    create: create ? { contentType, ttlSeconds, expiresAtMs: undefined, startsClosed: false } : undefined,
    closes: close,
    expected: expectedNumber,
    fence,
    producer,
  };
}

function messageText(message: unknown, contentType: string, field: string): string {
  if (!isJson(contentType)) {
    if (typeof message === 'string') return message;
    throw new ServiceError('invalid', `${field} must be a string in a ${contentType} stream`, { field });
  }
  try {
    return JSON.stringify(message);
  } catch {
    // Serializing parsed JSON fails only if the stack overflows.
    throw new ServiceError('invalid', `${field} is nested too deeply`, { field });
  }
}

function resultJson(result: ChangeResult, shortUrls: ShortUrls): Json<typeof changeResult> {
  switch (result.kind) {
    case 'link':
      return linkJson(result.link, shortUrls);
    case 'deleted':
      return { revision: result.revision };
    case 'kv':
      return { revision: result.revision, existed: result.existed };
    case 'stream':
      return { firstNumber: result.first, nextNumber: result.next };
  }
}
