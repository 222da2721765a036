// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import { cli } from './command-line.ts';
import type { CommandTarget, CommandResult } from './command-line.ts';
import type { TestCluster } from './test-cluster.ts';
import type { TestNode } from './test-node.ts';
import { eventually } from './wait.ts';

const timeoutMs = 120_000;

/** The fields that tests read from `shortlink ring status --output json`. */
export interface RingView {
  readonly epoch: number;
  readonly brake: string | null;
  readonly nodes: readonly {
    readonly id: string;
    readonly name: string;
    readonly state: string;
    readonly chunksHeld: number;
  }[];
  readonly chunks: { readonly total: number; readonly underReplicated: number; readonly moving: number };
  readonly lastChange: { readonly movedShare: number; readonly bound: number } | null;
  readonly events: readonly { readonly kind: string; readonly nodeId: string | null; readonly reason: string }[];
}

/** Returns the ring status, or undefined while the meta group leader is unreachable. */
export async function ringStatus(cluster: CommandTarget): Promise<RingView | undefined> {
  const result = await cli(cluster, 'ring', 'status', '--output', 'json');
  return result.exitCode === 0 ? (JSON.parse(result.out) as RingView) : undefined;
}

/** Returns the state of a node in the ring: ALIVE, SUSPECT, DOWN or OUT. Tests poll it, so it does not start the CLI. */
export async function stateOf(cluster: TestCluster, node: TestNode): Promise<string | undefined> {
  const others = cluster.nodes.filter((other) => other !== node).map(({ api }) => api);
  const view = await connect({ nodes: others })
    .api.getCluster()
    .catch(() => undefined);
  const nodeId = view?.nodes.find(({ name }) => name === `node${node.index}`)?.id;
  return view?.ring?.nodes.find(({ id }) => id === nodeId)?.state;
}

/**
 * Returns true if there are at least `atLeast` chunks and each chunk has two copies. The counts in a response are
 * sampled at different times, so they may be temporarily inconsistent.
 */
export function hasTwoCopies({ nodes, chunks }: RingView, atLeast: number): boolean {
  const copies = nodes.reduce((sum, node) => sum + node.chunksHeld, 0);
  return chunks.total >= atLeast && chunks.underReplicated === 0 && copies === 2 * chunks.total;
}

/**
 * Runs `ring hasten` for a dead node, and retries while the command reports that the node is ALIVE. The retries are
 * needed because the meta group leader initially considers every node ALIVE after an election or a pause.
 */
export async function hasten(cluster: CommandTarget, node: TestNode): Promise<CommandResult | undefined> {
  let result: CommandResult | undefined;
  const isDecided = async (): Promise<boolean> => {
    result = await cli(cluster, 'ring', 'hasten', `node${node.index}`);
    return !result.err.includes('is ALIVE');
  };
  await eventually(`node${node.index} to leave the ALIVE state`, isDecided, timeoutMs);
  return result;
}
