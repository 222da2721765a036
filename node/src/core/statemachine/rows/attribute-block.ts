// SPDX-License-Identifier: Apache-2.0
// Encodes the attributes of a link as tagged values in tag order (docs/spec/row-format.md).
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { attributeProblem, linkAttributeNames, linkAttributes } from '@shortlink/common/link-attributes.ts';
import type { AttributeValue, LinkAttributeName, LinkAttributes } from '@shortlink/common/link-attributes.ts';
import { readTexts, writeTexts } from '../../lifecycle/fields-codec.ts';

const namesByTag = new Map<number, LinkAttributeName>(
  linkAttributeNames.map((name) => [linkAttributes[name].tag, name]),
);

/** Returns no bytes if no attribute is set. */
export function encodeAttributes(attributes: LinkAttributes): Uint8Array {
  let writer: ByteWriter | undefined;
  for (const name of linkAttributeNames) {
    const value = attributes[name];
    if (value === undefined) continue;
    writer ??= new ByteWriter();
    writer.varint(linkAttributes[name].tag);
    if (typeof value === 'string') writer.text(value);
    else writeTexts(writer, value);
  }
  return writer?.finish() ?? emptyBytes;
}

/** @throws DecodeError, also for an unknown tag: a node must not ignore a field that may restrict a link. */
export function decodeAttributes(block: Uint8Array): LinkAttributes {
  const reader = new ByteReader(block);
  const attributes: Record<string, AttributeValue> = {};
  let lastTag = 0;
  do {
    const tag = reader.varint();
    const name = namesByTag.get(tag);
    if (name === undefined) throw new DecodeError(`link attribute with unknown tag ${tag}`);
    if (tag <= lastTag) throw new DecodeError(`link attribute ${tag} is out of order`);
    attributes[name] = linkAttributes[name].kind === 'labels' ? readTexts(reader) : reader.text();
    lastTag = tag;
  } while (reader.remaining > 0);
  return attributes;
}

/** Applies a change: an absent attribute is kept, an empty one is cleared, and any other is replaced. */
export function withAttributeChanges<T extends LinkAttributes>(link: T, changes: LinkAttributes | undefined): T {
  if (changes === undefined) return link;
  const changed = { ...link };
  for (const name of linkAttributeNames) {
    const value = changes[name];
    if (value?.length === 0) Reflect.deleteProperty(changed, name);
    else if (value !== undefined) Reflect.set(changed, name, value);
  }
  return changed;
}

export function attributesProblem(attributes: LinkAttributes): string | undefined {
  for (const name of linkAttributeNames) {
    const problem = attributeProblem(name, attributes[name] ?? '');
    if (problem !== undefined) return problem;
  }
  return undefined;
}
