// SPDX-License-Identifier: Apache-2.0
// Encodes the messages of gateway leases (docs/spec/read-leases.md).
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { GatewayRequest, GatewayResponse } from '../../core/lease/gateway-message.ts';
import { bucketCount } from '../../core/lease/gateway-message.ts';

const tags = { poll: 1, return: 2, grant: 3, denial: 4 } as const;

export function encodeGatewayRequest(request: GatewayRequest): Uint8Array {
  const writer = new ByteWriter().uint8(tags[request.kind]).varint(request.id);
  if (request.kind === 'poll') writer.varint(request.term).varint(request.acked).varint(request.settled);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeGatewayRequest(bytes: Uint8Array): GatewayRequest {
  const reader = new ByteReader(bytes);
  const tag = reader.uint8();
  const id = reader.varint();
  if (tag === tags.return) return { kind: 'return', id };
  if (tag !== tags.poll) throw new DecodeError(`unknown gateway lease request ${tag}`);
  return { kind: 'poll', id, term: reader.varint(), acked: reader.varint(), settled: reader.varint() };
}

export function encodeGatewayResponse(response: GatewayResponse): Uint8Array {
  const writer = new ByteWriter().uint8(tags[response.kind]);
  if (response.kind === 'denial') return writer.varint(response.lead).finish();
  const { term, durationMs, timeMs, settled, through, changing, changed } = response;
  writer.varint(term).varint(durationMs).varint(timeMs).varint(settled).varint(through);
  writeBuckets(writer, changing);
  writer.uint8(Number(changed !== undefined));
  if (changed !== undefined) writeBuckets(writer, changed);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeGatewayResponse(bytes: Uint8Array): GatewayResponse {
  const reader = new ByteReader(bytes);
  const tag = reader.uint8();
  if (tag === tags.denial) return { kind: 'denial', lead: reader.varint() };
  if (tag !== tags.grant) throw new DecodeError(`unknown gateway lease response ${tag}`);
  return {
    kind: 'grant',
    term: reader.varint(),
    durationMs: reader.varint(),
    timeMs: reader.varint(),
    settled: reader.varint(),
    through: reader.varint(),
    changing: readBuckets(reader),
    changed: reader.uint8() === 0 ? undefined : readBuckets(reader),
  };
}

function writeBuckets(writer: ByteWriter, buckets: readonly number[]): void {
  writer.varint(buckets.length);
  for (const bucket of buckets) writer.varint(bucket);
}

function readBuckets(reader: ByteReader): number[] {
  const buckets: number[] = [];
  for (let left = reader.varint(); left > 0; left--) {
    const bucket = reader.varint();
    if (bucket >= bucketCount) throw new DecodeError(`link bucket ${bucket} is out of range`);
    buckets.push(bucket);
  }
  return buckets;
}
