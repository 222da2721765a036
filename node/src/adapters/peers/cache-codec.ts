// SPDX-License-Identifier: Apache-2.0
// Encodes the requests and responses between cache threads (docs/spec/caches.md#wire-format).
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { ByteString, CacheCodec, CacheReply, CacheRequest, CacheResponse } from '../../ports/cache-peers.ts';

const version = 1;
const requestTypes = ['execute', 'begin', 'entries', 'commit'] as const;
const responseTypes = ['done', 'rejected', 'unknown'] as const;
const replyTypes = ['null', 'string', 'integer', 'status', 'error', 'list'] as const;
const maxDepth = 4;

export const cacheCodec: CacheCodec = { encodeRequest, decodeRequest, encodeResponse, decodeResponse };

function encodeRequest(request: CacheRequest): Uint8Array {
  const writer = new ByteWriter().uint8(version).uint8(requestTypes.indexOf(request.type)).text(request.cache);
  if (request.type !== 'execute') writer.text(request.claim);
  if (request.type === 'execute') {
    writer.uint8(Number(request.isAtomic)).varint(request.commands.length);
    for (const args of request.commands) {
      writer.varint(args.length);
      for (const arg of args) writeString(writer, arg);
    }
  } else if (request.type === 'entries') {
    writer.varint(request.entries.length);
    for (const { key, value, ttlMs = 0 } of request.entries) writeString(writeString(writer, key), value).varint(ttlMs);
  }
  return writer.finish();
}

function decodeRequest(bytes: Uint8Array): CacheRequest {
  return decode(bytes, (reader): CacheRequest => {
    const type = readType(reader, requestTypes);
    const cache = reader.text();
    if (type === 'execute') {
      const isAtomic = reader.uint8() !== 0;
      return { type, cache, isAtomic, commands: readList(reader, () => readList(reader, readString)) };
    }
    const claim = reader.text();
    if (type !== 'entries') return { type, cache, claim };
    const readEntry = () => ({
      key: readString(reader),
      value: readString(reader),
      ttlMs: reader.varint() || undefined,
    });
    return { type, cache, claim, entries: readList(reader, readEntry) };
  });
}

function encodeResponse(response: CacheResponse): Uint8Array {
  const writer = new ByteWriter().uint8(version).uint8(responseTypes.indexOf(response.type));
  if (response.type === 'rejected') writer.text(response.reason);
  if (response.type === 'done') writeReplies(writer, response.replies);
  return writer.finish();
}

function decodeResponse(bytes: Uint8Array): CacheResponse {
  return decode(bytes, (reader): CacheResponse => {
    const type = readType(reader, responseTypes);
    if (type === 'done') return { type, replies: readList(reader, () => readReply(reader, 1)) };
    return type === 'rejected' ? { type, reason: reader.text() } : { type };
  });
}

function writeReplies(writer: ByteWriter, replies: readonly CacheReply[]): void {
  const tagged = (type: (typeof replyTypes)[number]): ByteWriter => writer.uint8(replyTypes.indexOf(type));
  writer.varint(replies.length);
  for (const reply of replies) {
    if (reply === null) tagged('null');
    else if (typeof reply === 'string') writeString(tagged('string'), reply);
    else if (typeof reply !== 'object') writeString(tagged('integer'), String(reply));
    else if ('status' in reply) writeString(tagged('status'), reply.status);
    else if ('error' in reply) writeString(tagged('error'), reply.error);
    else writeReplies(tagged('list'), reply);
  }
}

function readReply(reader: ByteReader, depth: number): CacheReply {
  const type = readType(reader, replyTypes);
  if (type === 'null') return null;
  if (type === 'list' && depth === maxDepth) throw new DecodeError('a cache reply is nested too deeply');
  if (type === 'list') return readList(reader, () => readReply(reader, depth + 1));
  const text = readString(reader);
  if (type === 'string') return text;
  if (type !== 'integer') return type === 'status' ? { status: text } : { error: text };
  if (!/^-?\d{1,19}$/.test(text)) throw new DecodeError('a cache reply has an invalid integer');
  return Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text);
}

function decode<T>(bytes: Uint8Array, read: (reader: ByteReader) => T): T {
  const reader = new ByteReader(bytes);
  if (reader.uint8() !== version) throw new DecodeError('a cache message has an unknown version');
  const message = read(reader);
  reader.end();
  return message;
}

function readType<Type extends string>(reader: ByteReader, types: readonly Type[]): Type {
  const type = types[reader.uint8()];
  if (type === undefined) throw new DecodeError('a cache message has an unknown type');
  return type;
}

function readList<T>(reader: ByteReader, read: (reader: ByteReader) => T): readonly T[] {
  const items: T[] = [];
  for (let count = reader.varint(); count > 0; count--) items.push(read(reader));
  return items;
}

function writeString(writer: ByteWriter, text: ByteString): ByteWriter {
  return writer.bytes(Buffer.from(text, 'latin1'));
}

function readString(reader: ByteReader): ByteString {
  const bytes = reader.bytes();
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}
