// SPDX-License-Identifier: Apache-2.0
// Estimates the memory that a body needs before any of its values is built. Size alone is not enough: two bytes of
// input can become an object of several hundred. The constants are peak sizes in V8, including validated copies.
import { closingQuote } from '@shortlink/common/text/json-syntax.ts';

/** A body is held as bytes, text and parsed values, and as a command, a log entry and rows, on several threads. */
export const copiesOfRequest = 10;
/** The copies that exist besides the values, for a body whose values are much larger than their text. */
const copiesBesideValues = 3;

/** A body that is still arriving is held in the socket's buffers, and in one that doubles as it grows. */
export const copiesWhileArriving = 3;

export const valueCosts = {
  scalar: 16,
  string: 48,
  /** A JSON array or object, or a view of protobuf bytes. */
  container: 128,
  /** A field name may be unique, and then gives its object a hidden class of its own. */
  field: 144,
  /** A protobuf message or a stream message. */
  message: 512,
} as const;

/** `valueBytes` is the sum of the `valueCosts` of the body. */
export function bodyCost(sizeBytes: number, valueBytes = 0): number {
  return Math.max(copiesOfRequest * sizeBytes, copiesBesideValues * sizeBytes + valueBytes);
}

export interface JsonShape {
  readonly depth: number;
  readonly valueCount: number;
  readonly valueBytes: number;
}

/** Measures JSON without parsing it. For invalid JSON, the result covers all that a parser builds before it fails. */
export function measureJson(text: string): JsonShape {
  let valueBytes = 0;
  let valueCount = 1;
  let depth = 0;
  let maxDepth = 0;
  for (let at = 0; at < text.length; at++) {
    switch (text[at]) {
      case '"':
        at = closingQuote(text, at);
        valueBytes += valueCosts.string;
        break;
      case '[':
      case '{':
        maxDepth = Math.max(maxDepth, ++depth);
        valueBytes += valueCosts.container;
        break;
      case ']':
      case '}':
        depth--;
        break;
      case ':':
        valueBytes += valueCosts.field;
        break;
      case ',':
        valueCount++;
        valueBytes += valueCosts.scalar;
        break;
      default:
    }
  }
  return { depth: maxDepth, valueCount, valueBytes };
}
