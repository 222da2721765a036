// SPDX-License-Identifier: Apache-2.0
// Describes the value of a large message, which lies in parts in a hidden stream, and names that stream.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fromHex, fromUtf8, toHex } from '@shortlink/common/bytes.ts';
import { streamNameProblem, streamPoint } from './stream-keys.ts';

/** The value of a large message. */
export interface MessageParts {
  /** Names the hidden stream that has them: 32 hexadecimal digits. */
  readonly id: string;
  /** Length of the value. */
  readonly bytes: number;
  readonly sha256: Uint8Array;
}

/** Names of hidden streams begin with it, and those of clients cannot. */
export const partsPrefix = '$parts.';
const idBytes = 16;
const sha256Bytes = 32;

/** Returns the name of the hidden stream. It lies with the stream of the message, so that one entry of the log can change both. */
export function partsName(stream: string, id: string): string {
  return `${partsPrefix}${id}{${fromUtf8(streamPoint(stream))}}`;
}

export function isPartsName(name: string): boolean {
  return name.startsWith(partsPrefix);
}

/** Returns why a command must not name this stream: it has neither the name of a client's stream nor that of a hidden one. */
export function storedNameProblem(name: string): string | undefined {
  if (!isPartsName(name)) return streamNameProblem(name);
  const [, tag] = /^\$parts\.[0-9a-f]{32}\{([^{}]+)\}$/.exec(name) ?? [];
  return tag === undefined ? 'invalid hidden stream name' : undefined;
}

export function writeParts(writer: ByteWriter, { id, bytes, sha256 }: MessageParts): void {
  writer.raw(fromHex(id)).varint(bytes).raw(sha256);
}

/** @throws DecodeError */
export function readParts(reader: ByteReader): MessageParts {
  return { id: toHex(reader.raw(idBytes)), bytes: reader.varint(), sha256: reader.raw(sha256Bytes) };
}
