// SPDX-License-Identifier: Apache-2.0
import { toHex } from '@shortlink/common/bytes.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { Random } from '../../ports/random.ts';

/** Returns a new cluster ID, which is a version 4 UUID. */
export function mintClusterId(random: Random): ClusterId {
  return clusterIdFrom(random.bytes(16));
}

/** Formats the first 16 bytes as a cluster ID. */
export function clusterIdFrom(bytes: Uint8Array): ClusterId {
  const hex = toHex(bytes.subarray(0, 16));
  return [hex.slice(0, 8), hex.slice(8, 12), `4${hex.slice(13, 16)}`, `a${hex.slice(17, 20)}`, hex.slice(20)].join('-');
}
