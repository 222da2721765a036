// SPDX-License-Identifier: Apache-2.0
// Encodes the attributes of a link as tagged values in tag order (docs/spec/row-format.md).
import { defined } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import {
  attributeNamesIn,
  attributeProblem,
  isEmptyValue,
  linkAttributeNames,
  linkAttributes,
  percentRulesTag,
} from '@shortlink/common/links/link-attributes.ts';
import type {
  AttributeValue,
  AttributeValues,
  LinkAttributeName,
  LinkAttributes,
} from '@shortlink/common/links/link-attributes.ts';
import { hasPercent, normalizeRule, ruleConditions } from '@shortlink/common/links/redirect-rules.ts';
import type { RedirectRule } from '@shortlink/common/links/redirect-rules.ts';
import { readTexts, writeTexts } from '../../lifecycle/fields-codec.ts';
import { readFlag, readList, writeFlag, writeList } from '../../statemachine/rows/wire-fields.ts';

interface ValueCodec<Value> {
  write(writer: ByteWriter, value: Value): void;
  read(reader: ByteReader): Value;
}

const textCodec: ValueCodec<string> = {
  write: (writer, text) => void writer.text(text),
  read: (reader) => reader.text(),
};
const codecs: { readonly [Kind in keyof AttributeValues]: ValueCodec<AttributeValues[Kind]> } = {
  line: textCodec,
  text: textCodec,
  labels: { write: writeTexts, read: readTexts },
  number: { write: (writer, value) => void writer.varint(value), read: (reader) => reader.varint() },
  flag: { write: writeFlag, read: readFlag },
  rules: {
    write: (writer, rules) => writeList(writer, rules, writeRule),
    read: (reader) => readList(reader, () => readRule(reader)),
  },
};

const percentRulesCodec: ValueCodec<AttributeValues['rules']> = {
  write: (writer, rules) => writeList(writer, rules, (_, rule) => writeRule(writer.uint8(rule.percent ?? 0), rule)),
  read: (reader) =>
    readList(reader, () => {
      const percent = reader.uint8();
      return readRule(reader, percent === 0 ? undefined : percent);
    }),
};

interface StoredField {
  readonly tag: number;
  readonly name: LinkAttributeName;
  readonly codec: ValueCodec<AttributeValue>;
}

const fields: readonly StoredField[] = [
  ...linkAttributeNames.map((name) => ({
    tag: linkAttributes[name].tag,
    name,
    codec: codecs[linkAttributes[name].kind],
  })),
  { tag: percentRulesTag, name: 'rules', codec: percentRulesCodec } as const,
];
const fieldsByTag = new Map(fields.map((field) => [field.tag, field]));

function writeRule(writer: ByteWriter, rule: RedirectRule): void {
  for (const name of ruleConditions) writeTexts(writer, rule[name] ?? []);
  writer.text(rule.url);
}

function readRule(reader: ByteReader, percent?: number): RedirectRule {
  const [devices, languages, countries] = ruleConditions.map(() => readTexts(reader));
  return normalizeRule({ devices, languages, countries, percent, url: reader.text() });
}

/** Rules are stored in another form, with its own tag, if any of them has a percentage. */
function tagOf(name: LinkAttributeName, attributes: LinkAttributes): number {
  return name === 'rules' && hasPercent(attributes.rules) ? percentRulesTag : linkAttributes[name].tag;
}

/** Returns no bytes if no attribute is set. */
export function encodeAttributes(attributes: LinkAttributes): Uint8Array {
  const names = attributeNamesIn(attributes);
  if (names.length === 0) return emptyBytes;
  const tags = names.map((name) => tagOf(name, attributes));
  // The names are in the order of their own tags.
  if (tags.includes(percentRulesTag)) tags.sort((a, b) => a - b);
  const writer = new ByteWriter();
  for (const tag of tags) {
    const { name, codec } = defined(fieldsByTag.get(tag), 'field');
    codec.write(writer.varint(tag), defined(attributes[name], 'attribute'));
  }
  return writer.finish();
}

/**
 * Adds the attributes in the block to `target`, and returns it.
 * @throws DecodeError if the block is malformed or has an unknown tag. Unknown attributes must not be ignored, because
 * they may restrict access to the link.
 */
export function decodeAttributes<Target extends object>(block: Uint8Array, target: Target): Target & LinkAttributes {
  const reader = new ByteReader(block);
  const attributes = target as Record<string, AttributeValue>;
  let lastTag = 0;
  do {
    const tag = reader.varint();
    const field = fieldsByTag.get(tag);
    if (field === undefined) throw new DecodeError(`link attribute with unknown tag ${tag}`);
    if (tag <= lastTag) throw new DecodeError(`link attribute ${tag} is out of order`);
    const { name, codec } = field;
    // Only rules have two tags.
    const isRepeated = name === 'rules' && 'rules' in attributes;
    attributes[name] = codec.read(reader);
    if (name === 'rules' && (isRepeated || tag !== tagOf(name, attributes)))
      throw new DecodeError(`link attribute ${name} has the wrong tag`);
    lastTag = tag;
  } while (reader.remaining > 0);
  return target;
}

/**
 * Applies `changes` to a link. An attribute that is undefined in `changes` is kept, an empty value clears the
 * attribute, and any other value replaces it.
 */
export function withAttributeChanges<T extends LinkAttributes>(link: T, changes: LinkAttributes | undefined): T {
  if (changes === undefined) return link;
  const changed = { ...link };
  for (const name of linkAttributeNames) {
    const value = changes[name];
    if (value === undefined) continue;
    if (isEmptyValue(value)) Reflect.deleteProperty(changed, name);
    else Reflect.set(changed, name, value);
  }
  return changed;
}

export function attributesProblem(attributes: LinkAttributes): string | undefined {
  for (const name of attributeNamesIn(attributes)) {
    const problem = attributeProblem(name, defined(attributes[name], 'attribute'));
    if (problem !== undefined) return problem;
  }
  return undefined;
}
