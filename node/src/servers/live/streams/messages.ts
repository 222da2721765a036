// SPDX-License-Identifier: Apache-2.0
// Splits request bodies into messages, and joins messages into response bodies.
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { isJson } from '@shortlink/common/data/json-type.ts';
import { checkJson } from '@shortlink/common/text/json-syntax.ts';
import type { Pieces } from '../../../services/data/streams/large/split-parts.ts';
import type { StreamPage } from '../../../services/data/streams/stream-page.ts';
import { decodeBody } from '../../shared/body-encoding.ts';
import { Rejection } from './response.ts';
import type { StreamTools } from './tools.ts';

/** Matches a string, a bracket, a brace or a comma. */
const jsonToken = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},]/g;

/** Counts messages without building them, so that their memory can be reserved first. */
interface Messages {
  readonly count: number;
  readonly build: () => readonly Uint8Array[];
}

/** Each element of a JSON array is a message. Any other body is a single message. */
export function messagesOf(contentType: string, body: Uint8Array): Messages {
  if (body.length === 0) return { count: 0, build: () => [] };
  return isJson(contentType) ? jsonValues(body) : { count: 1, build: () => [body] };
}

/** Concatenates the messages, or for a JSON stream wraps them in an array. */
export function joinMessages(contentType: string, messages: readonly { readonly value: Uint8Array }[]): Uint8Array {
  const values = messages.map(({ value }) => value);
  return isJson(contentType) ? utf8(`[${values.map(fromUtf8).join(',')}]`) : Buffer.concat(values);
}

/** Preserves the source text of each value, because parsing would round large numbers. */
function jsonValues(body: Uint8Array): Messages {
  let text: string;
  try {
    text = decodeBody(body);
    checkJson(text);
  } catch (error) {
    throw new Rejection(400, `the body is not JSON: ${(error as Error).message}`);
  }
  const value = text.trim();
  if (!value.startsWith('[')) return { count: 1, build: () => [utf8(value)] };
  const list = value.slice(1, -1);
  let count = 0;
  for (const _ of elementsOf(list)) count++;
  return { count, build: () => [...elementsOf(list)].map(utf8) };
}

function* elementsOf(list: string): Generator<string> {
  let depth = 0;
  let start = 0;
  for (const { 0: token, index } of list.matchAll(jsonToken)) {
    if (token === '[' || token === '{') depth++;
    else if (token === ']' || token === '}') depth--;
    else if (token === ',' && depth === 0) {
      yield list.slice(start, index).trim();
      start = index + 1;
    }
  }
  const last = list.slice(start).trim();
  if (last !== '') yield last;
}

/** A streaming `joinMessages`, for pages with a large message. JSON streams have no large messages. */
export async function* piecesOfPage(
  { largeMessages, timeoutMs }: Pick<StreamTools, 'largeMessages' | 'timeoutMs'>,
  name: string,
  { messages }: StreamPage,
): Pieces {
  for (const message of messages)
    yield* largeMessages.valueOf(name, message, { pageTimeoutMs: timeoutMs, consistency: 'linearizable' });
}

export function isLarge({ messages }: StreamPage): boolean {
  return messages.at(-1)?.parts !== undefined;
}
