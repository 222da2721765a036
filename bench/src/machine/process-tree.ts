// SPDX-License-Identifier: Apache-2.0
import { execFileSync, spawnSync } from 'node:child_process';

/** Returns the given processes and all of their descendants. */
export function withDescendants(pids: readonly number[]): number[] {
  const listing = execFileSync('ps', ['-A', '-o', 'pid=,ppid='], { encoding: 'utf8' });
  const children = Map.groupBy(listing.matchAll(/(\d+) +(\d+)/g), (line) => Number(line[2]));
  const treeOf = (pid: number): number[] => [
    pid,
    ...(children.get(pid) ?? []).flatMap((line) => treeOf(Number(line[1]))),
  ];
  return pids.flatMap(treeOf);
}

/** Suspends or resumes processes and their descendants. A process that has exited meanwhile is ignored. */
export function signalTrees(pids: readonly number[], signal: 'STOP' | 'CONT'): void {
  spawnSync('kill', [`-${signal}`, ...withDescendants(pids).map(String)]);
}
