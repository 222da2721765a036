// SPDX-License-Identifier: Apache-2.0
// Encodes what an HTTP/2 client sends (RFC 9113), so that a test can open many streams with one write.
import type { IncomingHttpHeaders } from 'node:http2';

const types = { headers: 1, settings: 4, continuation: 9 };
const endHeaders = 4;
/** The index of the newest entry in the header table (RFC 7541 §2.3.3). */
const newestIndex = 62;
const preface = Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame(types.settings, 0, 0, [])]);

function frame(type: number, flags: number, stream: number, payload: readonly number[]): Buffer {
  const bytes = Buffer.from([0, 0, 0, type, flags, 0, 0, 0, 0, ...payload]);
  bytes.writeUIntBE(payload.length, 0, 3);
  bytes.writeUInt32BE(stream, 5);
  return bytes;
}

/** Encodes a string of up to 16,000 bytes. */
function literal(text: string): number[] {
  const rest = text.length - 127;
  return [...(rest < 0 ? [text.length] : [127, 128 + (rest % 128), rest >> 7]), ...Buffer.from(text)];
}

function fieldsOf(headers: IncomingHttpHeaders): number[][] {
  const all = Object.entries({ ':scheme': 'http', ':authority': 'a', ...headers });
  return all.map(([name, value]) => [0x40, ...literal(name), ...literal(String(value))]);
}

/** Opens streams that send nothing more. All but the first need one byte per header, and repeat the last one `repeats` times. */
export function openedStreams(headers: IncomingHttpHeaders, count: number, repeats = 0): Buffer {
  const fields = fieldsOf(headers);
  const indexes = fields.map((_, i) => 0x80 + newestIndex + i).toReversed();
  const indexed = [...indexes, ...Buffer.alloc(repeats, 0x80 + newestIndex)];
  const open = (i: number): Buffer => frame(types.headers, endHeaders, 2 * i + 1, i === 0 ? fields.flat() : indexed);
  return Buffer.concat([preface, ...Array.from({ length: count }, (_, i) => open(i))]);
}

/** Sends 60 KB of a header block, but not its end. */
export function incompleteHeaders(headers: IncomingHttpHeaders): Buffer {
  const more = frame(types.continuation, 0, 1, [0, ...literal('a'), ...literal('a'.repeat(15_000))]);
  return Buffer.concat([preface, frame(types.headers, 0, 1, fieldsOf(headers).flat()), more, more, more, more]);
}
