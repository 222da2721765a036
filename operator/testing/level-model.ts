// SPDX-License-Identifier: Apache-2.0
import type { LevelReport } from '../src/ports/cluster-api.ts';

/** A cluster member. Members that are OUT do not affect the feature level. */
interface LevelNode {
  readonly id: string;
  readonly liveness: 'alive' | 'down' | 'out';
  /** The highest feature level that the node supports. */
  readonly supports: number;
}

/** Models the feature level of a cluster. It follows the rules in node/src/engine/cluster/level-watch.ts. */
export class LevelModel {
  current = 1;
  #possible: { readonly level: number; readonly sinceMs: number } | undefined;

  /** A new cluster starts at the highest level that all its nodes support. */
  form(nodes: readonly LevelNode[]): void {
    this.current = Math.min(...nodes.map(({ supports }) => supports));
  }

  /** Returns the leader's feature level report. */
  report(leader: LevelNode, nodes: readonly LevelNode[], nowMs: number): LevelReport {
    const newest = leader.supports;
    const members = nodes
      .filter(({ liveness }) => liveness !== 'out')
      .map(({ id, liveness, supports }) => ({ nodeId: id, level: liveness === 'alive' ? supports : undefined }));
    const possible = Math.max(this.current, Math.min(newest, ...members.map(({ level }) => level ?? this.current)));
    if (this.#possible?.level !== possible) this.#possible = { level: possible, sinceMs: nowMs };
    return {
      current: this.current,
      possible,
      possibleForMs: nowMs - this.#possible.sinceMs,
      newest,
      behind: members.filter(({ level }) => level === undefined || level < newest),
    };
  }
}
