// SPDX-License-Identifier: Apache-2.0
// Feature levels (docs/spec/levels.md). Nodes of different releases interoperate at a level that all of
// them support. A release introduces a new level if it writes a new format or changes the effect of a command.
import type { NodeId } from './ids.ts';

/** The level of a map or shard state that records none, and of a new shard before its first entry. */
export const firstLevel = 1;

/** The lowest level at which this program serves requests. A cluster below it raises itself when it starts. */
export const minimumLevel = 12;

/** The highest level that this program supports. */
export const newestLevel = 13;

/** The first release that supports each level. */
export const levelReleases: Readonly<Record<number, string>> = {
  1: '0.1',
  2: '0.2',
  3: '0.2',
  4: '0.3',
  5: '0.4',
  6: '0.5',
  7: '0.6',
  8: '0.7',
  9: '0.8',
  10: '0.9',
  11: '0.10',
  12: '0.11',
  13: '0.12',
};

/** Returns the release that a level requires, for messages such as "release 0.11 or later". */
export function releaseFor(level: number): string {
  const release = levelReleases[level];
  return release === undefined ? 'a later release' : `release ${release} or later`;
}

interface BehindNode {
  readonly nodeId: NodeId;
  /** The highest level that the node supports; undefined if it is not responding. */
  readonly level: number | undefined;
}

/** Lists the nodes that do not support a level, as in "links-0 (level 1), links-2 (not responding)". */
export function nodesBelow(wanted: number, behind: readonly BehindNode[], names: ReadonlyMap<NodeId, string>): string {
  return behind
    .filter(({ level }) => level === undefined || level < wanted)
    .map(({ nodeId, level }) => {
      const state = level === undefined ? 'not responding' : `level ${level}`;
      return `${names.get(nodeId) ?? nodeId} (${state})`;
    })
    .join(', ');
}

/** The two ways to upgrade from a release that does not support `minimumLevel`. */
const upgradePaths: string =
  `either upgrade all nodes to release ${levelReleases[minimumLevel]} first, ` +
  'or stop all nodes and start them with this release';

/** What a node waits for while its cluster is below the minimum level. */
export const belowMinimum: string = `the cluster to reach feature level ${minimumLevel}; if nodes of an older release are running, ${upgradePaths}`;

/**
 * Returns why a node that supports levels up to `supported` cannot be part of a cluster at `level`, or undefined if it
 * can.
 */
export function levelRejection(level: number, supported: number): string | undefined {
  if (supported >= Math.max(level, minimumLevel)) return undefined;
  if (level < minimumLevel)
    return `a node that supports only feature level ${supported} cannot run beside this release: ${upgradePaths}`;
  return (
    `the cluster is at feature level ${level}, but this node supports only level ${supported}: ` +
    `upgrade it to ${releaseFor(level)}`
  );
}
