// SPDX-License-Identifier: Apache-2.0
import { concatBytes, emptyBytes } from '@shortlink/common/bytes.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { StreamPage } from '../../../services/data/streams/stream-page.ts';
import type { StreamTools } from './tools.ts';

/** An incomplete UTF-8 character has at most this many bytes, and so spans at most this many non-empty messages. */
const lookBack = 3;
const lineFeed = 0x0a;

/**
 * Returns the last bytes before a page of a text stream, if the page may start inside a character or a CRLF. Offsets
 * point between messages, and a character can be split across messages. A consumer that reconnects at an offset inside
 * a character has not received that character yet.
 */
export async function precedingBytes(
  { streams, largeMessages, clock, timeoutMs }: StreamTools,
  name: string,
  { head, messages: [first] }: StreamPage,
): Promise<Uint8Array> {
  if (first === undefined || !head.settings.contentType.startsWith('text/')) return emptyBytes;
  const options = { pageTimeoutMs: timeoutMs, consistency: 'linearizable' } as const;
  for await (const [byte = lineFeed] of largeMessages.valueOf(name, first, options)) {
    if (byte === lineFeed || isContinuation(byte)) break;
    return emptyBytes;
  }
  let bytes = emptyBytes;
  const oldest = Math.max(head.first, first.number - lookBack);
  for (let number = first.number - 1; number >= oldest && bytes.every(isContinuation); number--) {
    const message = (await streams.read(name, number, { ...readWithin(clock, timeoutMs), maxBytes: 1 }))?.messages[0];
    if (message?.number !== number) break;
    let tail = emptyBytes;
    for await (const piece of largeMessages.valueOf(name, message, options))
      tail = concatBytes(tail, piece.subarray(-lookBack)).subarray(-lookBack);
    bytes = concatBytes(tail, bytes);
  }
  return bytes;
}

function isContinuation(byte: number): boolean {
  return (byte & 0xc0) === 0x80;
}
