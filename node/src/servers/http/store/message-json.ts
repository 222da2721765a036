// SPDX-License-Identifier: Apache-2.0
// Serializes stream messages as JSON.
import { bytesFields } from '@shortlink/api/bytes-fields.ts';
import { fromUtf8, toHex } from '@shortlink/common/bytes.ts';
import { isJson } from '@shortlink/common/data/json-type.ts';
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import type { NumberedMessage } from '../../../services/data/streams/stream-page.ts';
import { formatPosition } from '../../../services/data/streams/stream-position.ts';
import type { StreamUpdate } from '../../../services/data/streams/stream-update.ts';

export function messagePageJson({ page: { head, messages, next, isAtEnd }, gone, position }: StreamUpdate): string {
  const rest = {
    nextNumber: next,
    position: formatPosition(position),
    isAtEnd,
    isClosed: head.isClosed,
    isJson: isJson(head.settings.contentType),
    gone,
  };
  return withField(rest, 'messages', `[${messages.map((one) => messageJson(head, one)).join(',')}]`);
}

export function messageJson(
  { settings }: StreamHead,
  { number, timeMs, headers, value, parts }: NumberedMessage,
): string {
  const json = {
    number,
    time: new Date(timeMs).toISOString(),
    headers: headers.map(([name, text]) => ({ name, value: text })),
  };
  if (parts !== undefined)
    return JSON.stringify({ ...json, large: { size: parts.bytes, sha256: toHex(parts.sha256) } });
  if (!isJson(settings.contentType)) return JSON.stringify({ ...json, ...bytesFields('value', value) });
  // Embed the stored JSON verbatim; it was validated when it was appended. Parsing it again would round large numbers
  // and could overflow the stack.
  return withField(json, 'value', fromUtf8(value));
}

/** `fields` must not be empty. */
function withField(fields: object, name: string, json: string): string {
  return `${JSON.stringify(fields).slice(0, -1)},"${name}":${json}}`;
}
