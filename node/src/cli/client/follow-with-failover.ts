// SPDX-License-Identifier: Apache-2.0
// Follows something at one node after the other, until Ctrl-C.
import { setTimeout as sleep } from 'node:timers/promises';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';

export interface Following {
  /** Returns the gRPC addresses of the nodes, as they are now. */
  readonly addresses: () => Promise<readonly string[]>;
  readonly signal: AbortSignal;
  /** Called with the reason when a node has failed and another one will be asked. */
  readonly onFailure: (reason: string) => void;
}

const firstPauseMs = 100;
const maxPauseMs = 5000;

/**
 * Calls `follow` with the address of a node, and with that of the next one when it throws that the node is unavailable. It calls
 * `onSign` when the node has told something. @throws CliError for any other failure
 */
export async function followWithFailover(
  following: Following,
  follow: (address: string, onSign: () => void) => Promise<void>,
): Promise<void> {
  const { signal, onFailure } = following;
  let addresses: readonly string[] = [];
  let failures = 0;
  const onSign = (): void => void (failures = 0);
  for (let turn = 0; !signal.aborted; turn++) {
    try {
      // After a whole round, the cluster may have other nodes.
      if (turn % Math.max(1, addresses.length) === 0) addresses = await following.addresses();
      await follow(addresses[turn % addresses.length] ?? '', onSign);
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof CliError) || error.exit !== 'unavailable') throw error;
      onFailure(error.message);
    }
    // All clients of a node that has failed come to the others.
    const boundMs = Math.min(maxPauseMs, firstPauseMs * 2 ** failures++);
    await sleep(Math.random() * boundMs, undefined, { signal }).catch(() => undefined);
  }
}
