// SPDX-License-Identifier: Apache-2.0
// Takes the body of a request apart into messages, and puts messages together to a body.
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { isJson } from '@shortlink/common/json-type.ts';
import type { Pieces } from '../../../services/streams/large/cut-parts.ts';
import type { StreamPage } from '../../../services/streams/stream-page.ts';
import { Refusal } from './answer.ts';
import type { StreamTools } from './tools.ts';

const decoder = new TextDecoder('utf-8', { fatal: true });
/** A string, or a character that nests or separates values. */
const jsonToken = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},]/g;

/** Returns the messages of a body: each element of a JSON array is one, any other body is one as a whole. */
export function messagesOf(contentType: string, body: Uint8Array): readonly Uint8Array[] {
  if (body.length === 0) return [];
  return isJson(contentType) ? jsonValues(body).map(utf8) : [body];
}

/** Returns what readers get: the messages one after the other, or a JSON array of them. */
export function joinMessages(contentType: string, messages: readonly { readonly value: Uint8Array }[]): Uint8Array {
  const values = messages.map(({ value }) => value);
  return isJson(contentType) ? utf8(`[${values.map(fromUtf8).join(',')}]`) : Buffer.concat(values);
}

/** Values keep their text: numbers that JavaScript cannot hold would change otherwise. */
function jsonValues(body: Uint8Array): readonly string[] {
  let text: string;
  try {
    text = decoder.decode(body);
    JSON.parse(text);
  } catch {
    throw new Refusal(400, 'the body is not JSON in UTF-8');
  }
  const value = text.trim();
  return value.startsWith('[') ? elementsOf(value.slice(1, -1)) : [value];
}

function elementsOf(list: string): readonly string[] {
  const elements: string[] = [];
  let depth = 0;
  let start = 0;
  for (const { 0: token, index } of list.matchAll(jsonToken)) {
    if (token === '[' || token === '{') depth++;
    else if (token === ']' || token === '}') depth--;
    else if (token === ',' && depth === 0) {
      elements.push(list.slice(start, index).trim());
      start = index + 1;
    }
  }
  const last = list.slice(start).trim();
  return last === '' ? elements : [...elements, last];
}

/** Returns the same as `joinMessages` in pieces, for messages of which one is large. Those of JSON streams never are. */
export async function* piecesOfPage(
  { largeMessages, timeoutMs }: Pick<StreamTools, 'largeMessages' | 'timeoutMs'>,
  name: string,
  { messages }: StreamPage,
): Pieces {
  for (const message of messages)
    yield* largeMessages.valueOf(name, message, { timeoutMs, consistency: 'linearizable' });
}

export function isLarge({ messages }: StreamPage): boolean {
  return messages.at(-1)?.parts !== undefined;
}
