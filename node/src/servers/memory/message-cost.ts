// SPDX-License-Identifier: Apache-2.0
// Measures a protobuf message without decoding it. It must divide the bytes exactly as the decoder does, which reads a
// known field by its declared type, whatever wire type the message claims.
import { ScalarType } from '@bufbuild/protobuf';
import type { DescField, DescMessage } from '@bufbuild/protobuf';
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { bodyCost, valueCosts } from './body-cost.ts';

const fieldsByNumber = new WeakMap<DescMessage, ReadonlyMap<number, DescField>>();
/** The other types are varints. */
const wireTypes: Readonly<Partial<Record<ScalarType, WireType>>> = {
  [ScalarType.STRING]: WireType.LengthDelimited,
  [ScalarType.BYTES]: WireType.LengthDelimited,
  [ScalarType.DOUBLE]: WireType.Bit64,
  [ScalarType.FIXED64]: WireType.Bit64,
  [ScalarType.SFIXED64]: WireType.Bit64,
  [ScalarType.FLOAT]: WireType.Bit32,
  [ScalarType.FIXED32]: WireType.Bit32,
  [ScalarType.SFIXED32]: WireType.Bit32,
};

/**
 * Returns the memory that a request needs. For an invalid message, it covers all that is decoded before the error.
 * `schema` must have no map fields, and must not contain itself.
 */
export function messageCost(schema: DescMessage, bytes: Uint8Array): number {
  const reader = new BinaryReader(bytes);
  let valueBytes = 0;
  const measureScalars = (field: DescField, sent: WireType): void => {
    const wireType = wireTypes[field.scalar ?? ScalarType.INT32] ?? WireType.Varint;
    const isList = field.fieldKind === 'list';
    const cost = field.scalar === ScalarType.BYTES ? valueCosts.container : valueCosts.string;
    const isPacked = isList && sent === WireType.LengthDelimited && wireType !== sent;
    const length = isPacked ? reader.uint32() : 1;
    for (const end = reader.pos + length; reader.pos < end;) {
      reader.skip(wireType);
      if (isList) valueBytes += cost;
    }
  };
  const measure = (message: DescMessage, length: number): void => {
    const fields = fieldsOf(message);
    valueBytes += valueCosts.message;
    for (const end = reader.pos + length; reader.pos < end;) {
      const [number, wireType] = reader.tag();
      const field = fields.get(number);
      if (field === undefined) reader.skip(wireType, number);
      else if (field.message === undefined) measureScalars(field, wireType);
      else measure(field.message, reader.uint32());
    }
  };
  try {
    measure(schema, bytes.length);
  } catch {
    // The decoder reports the error.
  }
  return bodyCost(bytes.length, valueBytes);
}

function fieldsOf(message: DescMessage): ReadonlyMap<number, DescField> {
  let fields = fieldsByNumber.get(message);
  if (fields === undefined) {
    fields = new Map(message.fields.map((field) => [field.number, field]));
    fieldsByNumber.set(message, fields);
  }
  return fields;
}
