// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { firstLevel, newestLevel, watchReadLevel } from '@shortlink/common/levels.ts';
import { decodeReadOp } from '../../core/statemachine/reads/read-codec.ts';
import type { ReadOp } from '../../core/statemachine/reads/reads.ts';
import { decodeList } from './shard-payload.ts';

const levelsByType: Readonly<Record<ReadOp['type'], number>> = {
  link: firstLevel,
  links: firstLevel,
  kvGet: firstLevel,
  kvRange: firstLevel,
  lifecycle: firstLevel,
  changes: watchReadLevel,
  changedRows: watchReadLevel,
  stream: watchReadLevel,
  streams: watchReadLevel,
};

/** Returns the feature level that a node must support before it may be sent the payload of a read. */
export function levelOfRead(payload: Uint8Array): number {
  try {
    const operations = decodeList(payload.subarray(1), decodeReadOp);
    return operations.reduce((level, { type }) => Math.max(level, levelsByType[type]), firstLevel);
  } catch (error) {
    // This program is known to refuse what it cannot read.
    if (error instanceof DecodeError) return newestLevel;
    throw error;
  }
}
