// SPDX-License-Identifier: Apache-2.0
// Serializes a response with a long list in slices. V8 and malloc map fresh memory for each large string and for each
// step by which it grows, and the page faults take as long as the serialization. Small strings reuse their memory.

const itemsPerSlice = 100;
const opening = '{"links":[';

/** Returns the JSON of a response body whose first field is a long list of `links`, and otherwise undefined. */
export function longListJson(body: unknown): Uint8Array | undefined {
  const links = (body as { readonly links?: unknown } | undefined)?.links;
  if (!Array.isArray(links) || links.length <= itemsPerSlice) return undefined;
  const empty = JSON.stringify({ ...(body as object), links: [] });
  if (!empty.startsWith(opening)) return undefined;
  const parts = [Buffer.from(opening)];
  for (let i = 0; i < links.length; i += itemsPerSlice) {
    if (i > 0) parts.push(Buffer.from(','));
    parts.push(Buffer.from(JSON.stringify(links.slice(i, i + itemsPerSlice))).subarray(1, -1));
  }
  parts.push(Buffer.from(empty.slice(opening.length)));
  return Buffer.concat(parts);
}
