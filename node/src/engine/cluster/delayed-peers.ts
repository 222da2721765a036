// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Timers } from '../../ports/clock.ts';
import type { Peers } from '../../ports/peers.ts';

export interface PeerDelay {
  readonly oneWayMs: number;
  readonly timers: Timers;
  readonly isRemote: (node: NodeId) => boolean;
}

/**
 * Simulates cross-region latency (`peer.simulatedRoundTripMs`). Timers with the same duration fire in order, so frames
 * stay in order. Snapshots and join requests are not delayed.
 */
export function delayedPeers(peers: Peers, { oneWayMs, timers, isRemote }: PeerDelay): Peers {
  return {
    send: (to, frame) => {
      if (isRemote(to)) timers.after(oneWayMs, () => peers.send(to, frame));
      else peers.send(to, frame);
    },
    setPeers: (addresses) => peers.setPeers(addresses),
    flush: () => peers.flush(),
    sendSnapshot: (to, source) => peers.sendSnapshot(to, source),
    isConnected: (to) => peers.isConnected(to),
    call: async (address, request, timeoutMs) => peers.call(address, request, timeoutMs),
    close: async () => peers.close(),
  };
}
