// SPDX-License-Identifier: Apache-2.0
// Serializes a response with a long list in slices. V8 and malloc map fresh memory for each large string and for each
// step by which it grows, and the page faults take as long as the serialization. Small strings reuse their memory.
import { RawResponse } from './handler.ts';

const itemsPerSlice = 100;

/** Returns a response whose body equals `JSON.stringify({ [name]: items, ...others })`. */
export function listResponse(name: string, items: readonly object[], others: object): RawResponse {
  const empty = JSON.stringify({ [name]: [], ...others });
  const listStart = JSON.stringify(name).length + '{:['.length;
  const parts = [Buffer.from(empty.slice(0, listStart))];
  for (let i = 0; i < items.length; i += itemsPerSlice) {
    if (i > 0) parts.push(Buffer.from(','));
    parts.push(Buffer.from(JSON.stringify(items.slice(i, i + itemsPerSlice))).subarray(1, -1));
  }
  parts.push(Buffer.from(empty.slice(listStart)));
  return new RawResponse(200, { 'content-type': 'application/json' }, Buffer.concat(parts));
}
