// SPDX-License-Identifier: Apache-2.0

export function shardName(id: number): string {
  return id === 0 ? 'the meta group' : `shard ${id}`;
}
