// SPDX-License-Identifier: Apache-2.0
// Gives the messages of a stream, and pages of them, their form in JSON.
import { toHex } from '@shortlink/common/bytes.ts';
import { isJson } from '@shortlink/common/json-type.ts';
import type { StreamHead } from '../../core/statemachine/rows/stream-head.ts';
import type { StreamNews } from '../../services/streams/stream-news.ts';
import type { NumberedMessage } from '../../services/streams/stream-page.ts';
import { formatPosition } from '../../services/streams/stream-position.ts';
import { bytesFields } from './bytes-fields.ts';

export function newsJson({ page: { head, messages, next, isAtEnd }, gone, position }: StreamNews) {
  return {
    messages: messages.map((one) => messageJson(head, one)),
    nextNumber: next,
    position: formatPosition(position),
    isAtEnd,
    isClosed: head.isClosed,
    isJson: isJson(head.settings.contentType),
    gone,
  };
}

export function messageJson({ settings }: StreamHead, { number, timeMs, headers, value, parts }: NumberedMessage) {
  const json = {
    number,
    time: new Date(timeMs).toISOString(),
    headers: headers.map(([name, text]) => ({ name, value: text })),
  };
  if (parts !== undefined) return { ...json, large: { size: parts.bytes, sha256: toHex(parts.sha256) } };
  if (!isJson(settings.contentType)) return { ...json, ...bytesFields('value', value) };
  return { ...json, value: JSON.parse(new TextDecoder().decode(value)) as unknown };
}
