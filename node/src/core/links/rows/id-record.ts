// SPDX-License-Identifier: Apache-2.0
// Names the record that lists the links with an external ID (docs/spec/external-ids.md).
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { routingPoint } from '../codes/routing-point.ts';

export interface OwnedId {
  readonly creatorId: string;
  readonly externalId: string;
}

const recordIdLength = 25;

/** The result has the digits of generated codes, so the records spread over the shards as links do. */
export function recordIdOf(
  { sha256 }: { readonly sha256: (bytes: Uint8Array) => Uint8Array },
  { creatorId, externalId }: OwnedId,
): string {
  return fromUtf8(routingPoint(sha256(new ByteWriter().text(creatorId).text(externalId).finish()), recordIdLength));
}
