// SPDX-License-Identifier: Apache-2.0
// Encodes reads and their results for transfer between nodes.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { expectVersion } from '../rows/wire-fields.ts';
import type { ReadOp, ReadResult } from './base/reads.ts';
import { readSpecsByNumber, resultSpecsByNumber, specOfRead, specOfResult } from './table.ts';

const formatVersion = 1;

export function encodeReadOp(operation: ReadOp): Uint8Array {
  const spec = specOfRead(operation);
  const writer = new ByteWriter().uint8(formatVersion).uint8(spec.number);
  spec.write(writer, operation);
  return writer.finish();
}

/** @throws DecodeError if the operation is malformed or exceeds a limit. */
export function decodeReadOp(bytes: Uint8Array): ReadOp {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'read operation');
  const number = reader.uint8();
  const spec = readSpecsByNumber.get(number);
  if (spec === undefined) throw new DecodeError(`read operation of unknown type ${number}`);
  const operation = spec.read(reader);
  const problem = spec.problem?.(operation);
  if (problem !== undefined) throw new DecodeError(problem);
  reader.end();
  return operation;
}

export function encodeReadResult(result: ReadResult): Uint8Array {
  const spec = specOfResult(result);
  const writer = new ByteWriter().uint8(formatVersion).uint8(spec.number);
  spec.write(writer, result, encodeReadResult);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeReadResult(bytes: Uint8Array): ReadResult {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'read result');
  const number = reader.uint8();
  const result = resultSpecsByNumber.get(number)?.read(reader, decodeReadResult);
  if (result === undefined) throw new DecodeError(`read result of unknown kind ${number}`);
  reader.end();
  return result;
}
