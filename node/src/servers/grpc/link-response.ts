// SPDX-License-Identifier: Apache-2.0
// Hand-written encoders for gRPC responses that contain a link. These are the most frequent responses, and the generic
// encoder takes eight times as long.
import { create, toBinary } from '@bufbuild/protobuf';
import { varintSize } from '@shortlink/common/byte-writer.ts';
import { publicAttributesOf } from '@shortlink/common/links/link-attributes.ts';
import { originalCreationMs, originalUpdateMs } from '@shortlink/common/links/link-origin.ts';
import { LinkSchema } from '@shortlink/proto/links.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { ShortUrls } from '../../services/links/domains/short-urls.ts';
import { optionFieldsOf } from './link-message.ts';

/** The Protobuf wire types that a link uses. */
const varintType = 0;
const bytesType = 2;
const maxVarintBytes = 10;
/** Its tag has a second byte. */
const shortUrlField = 42;

const bannedField = toBinary(LinkSchema, create(LinkSchema, { banned: true }));

/**
 * Encodes a stream response with one link: `{ request_id, create | get: { link } }`. MutateResponse and ReadResponse
 * use the same field numbers for these fields, so one encoder serves both.
 */
export function encodeLinkResponse(requestId: bigint, link: Link, shortUrls: ShortUrls): Buffer {
  return encodeWithLink(requestId, 2, link, shortUrls);
}

/**
 * Encodes a BatchCreateLinksResponse with a single link. Protobuf merges the repeated fields of concatenated messages,
 * so a full batch response is built by concatenating these single-link responses.
 */
export function encodeLinkResult(link: Link, shortUrls: ShortUrls): Buffer {
  return encodeWithLink(0n, 1, link, shortUrls);
}

/** Encodes a message in which `field` is a nested message whose first field is the link. */
function encodeWithLink(requestId: bigint, field: number, link: Link, shortUrls: ShortUrls): Buffer {
  const urlBytes = Buffer.byteLength(link.url);
  const codeBytes = Buffer.byteLength(link.code);
  const creatorBytes = Buffer.byteLength(link.creatorId);
  const created = timestampSize(originalCreationMs(link));
  const updated = timestampSize(originalUpdateMs(link));
  const expires = link.expiresAtMs === undefined ? 0 : timestampSize(link.expiresAtMs);
  const attributes = attributeFields(link);
  const shortUrl = shortUrls.of(link.code);
  const shortUrlBytes = shortUrl === undefined ? 0 : Buffer.byteLength(shortUrl);
  const isBanned = shortUrls.isBanned(link);
  const linkSize =
    (isBanned ? bannedField.length : 0) +
    (shortUrl === undefined ? 0 : 1 + nestedSize(shortUrlBytes)) +
    (attributes?.length ?? 0) +
    textSize(codeBytes) +
    textSize(urlBytes) +
    textSize(creatorBytes) +
    nestedSize(created) +
    nestedSize(updated) +
    (link.expiresAtMs === undefined ? 0 : nestedSize(expires)) +
    (link.disabled ? 2 : 0) +
    (link.revision === 0 ? 0 : 1 + varintSize(link.revision));
  const responseSize = nestedSize(linkSize);
  const writer = new ResponseWriter(1 + maxVarintBytes + nestedSize(responseSize));
  if (requestId !== 0n) writer.bigVarint(1, requestId);
  writer.nested(field, responseSize);
  writer.nested(1, linkSize);
  writer.text(1, link.code, codeBytes);
  writer.text(2, link.url, urlBytes);
  writer.text(3, link.creatorId, creatorBytes);
  writer.timestamp(4, originalCreationMs(link), created);
  writer.timestamp(5, originalUpdateMs(link), updated);
  if (link.expiresAtMs !== undefined) writer.timestamp(6, link.expiresAtMs, expires);
  if (link.disabled) writer.varint(7, 1);
  if (link.revision !== 0) writer.varint(8, link.revision);
  if (attributes !== undefined) writer.raw(attributes);
  if (shortUrl !== undefined) writer.text(shortUrlField, shortUrl, shortUrlBytes);
  if (isBanned) writer.raw(bannedField);
  return writer.finish();
}

/**
 * Encodes the link's attributes with the generic encoder. Their field numbers follow those of the basic fields, so the
 * result can be appended.
 */
function attributeFields(link: Link): Uint8Array | undefined {
  const attributes = publicAttributesOf(link);
  const options = optionFieldsOf(link);
  return (attributes ?? options) && toBinary(LinkSchema, Object.assign(create(LinkSchema), attributes, options));
}

function textSize(bytes: number): number {
  return bytes === 0 ? 0 : nestedSize(bytes);
}

/** Returns a field's size, including its length prefix and its tag, which is one byte for field numbers up to 15. */
function nestedSize(bytes: number): number {
  return 1 + varintSize(bytes) + bytes;
}

function timestampSize(ms: number): number {
  const seconds = Math.floor(ms / 1000);
  const nanos = nanosOf(ms);
  return (seconds === 0 ? 0 : 1 + varintSize(seconds)) + (nanos === 0 ? 0 : 1 + varintSize(nanos));
}

function nanosOf(ms: number): number {
  return (ms % 1000) * 1_000_000;
}

/** Writes Protobuf fields into a buffer, which must be large enough. Numbers must be non-negative safe integers. */
class ResponseWriter {
  readonly #bytes: Buffer;
  #length = 0;

  constructor(capacityBytes: number) {
    this.#bytes = Buffer.allocUnsafe(capacityBytes);
  }

  nested(field: number, bytes: number): void {
    this.#varint((field << 3) | bytesType);
    this.#varint(bytes);
  }

  /** Protobuf omits empty strings. */
  text(field: number, text: string, bytes: number): void {
    if (bytes === 0) return;
    this.nested(field, bytes);
    this.#length += this.#bytes.write(text, this.#length);
  }

  timestamp(field: number, ms: number, bytes: number): void {
    this.nested(field, bytes);
    const seconds = Math.floor(ms / 1000);
    if (seconds !== 0) this.varint(1, seconds);
    if (nanosOf(ms) !== 0) this.varint(2, nanosOf(ms));
  }

  varint(field: number, value: number): void {
    this.#bytes[this.#length++] = (field << 3) | varintType;
    this.#varint(value);
  }

  bigVarint(field: number, value: bigint): void {
    this.#bytes[this.#length++] = (field << 3) | varintType;
    let rest = value;
    for (; rest > Number.MAX_SAFE_INTEGER; rest >>= 7n) {
      this.#bytes[this.#length++] = Number(rest & 0x7fn) | 0x80;
    }
    this.#varint(Number(rest));
  }

  raw(bytes: Uint8Array): void {
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  finish(): Buffer {
    return this.#bytes.subarray(0, this.#length);
  }

  #varint(value: number): void {
    let rest = value;
    while (rest >= 0x80) {
      this.#bytes[this.#length++] = (rest % 0x80) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    this.#bytes[this.#length++] = rest;
  }
}
