// SPDX-License-Identifier: Apache-2.0
export const topicLimits = {
  maxPartitions: 64,
  maxGroups: 100,
  maxMembers: 64,
  nameMaxLength: 128,
  keyMaxBytes: 1024,
  leaseMs: { min: 1000, default: 10_000, max: 300_000 },
} as const;

/**
 * Returns the name of a partition's stream. The dot separator lets a pattern such as `orders.*` match all partitions of
 * a topic in grants and watches.
 */
export function partitionStream(topic: string, partition: number): string {
  return `${topic}.${partition}`;
}
