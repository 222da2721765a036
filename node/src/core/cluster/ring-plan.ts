// SPDX-License-Identifier: Apache-2.0
import type { ClusterMap } from './cluster-map.ts';
import { brakeIn } from './liveness.ts';
import type { ClusterLiveness, NodeLiveness, RingSettings } from './liveness.ts';
import type { MetaCommand } from './meta-commands.ts';
import { isHeld } from './meta-state.ts';
import type { NodeHold } from './meta-state.ts';
import { regionOfNode } from './regions.ts';

export interface RingSituation {
  readonly map: ClusterMap;
  readonly liveness: ClusterLiveness;
  readonly holds: readonly NodeHold[];
  /** The leader's clock; 0 while it is not trusted, which makes all holds last. */
  readonly nowMs: number;
}

/**
 * Decides when a silent node is marked OUT (`ring.outAfterMs`), and when it is taken back. Returns the next command for
 * the ring: nodes that have returned come first, then a node that was away for too long. There is only one command at a
 * time, so that the next decision counts the remaining nodes.
 */
export function planRing(situation: RingSituation, settings: RingSettings): MetaCommand | undefined {
  const { map, liveness, holds, nowMs } = situation;
  const back = liveness.nodes.find((node) => isBack(node, settings));
  if (back !== undefined) {
    const reason = `heartbeats have been steady for ${Math.round(back.steadyMs)} ms`;
    return { type: 'markBack', nodeId: back.id, reason };
  }
  const gone = liveness.nodes.find(
    ({ id, state, silentMs }) =>
      state === 'DOWN' &&
      silentMs >= settings.outAfterMs &&
      !isHeld(holds, id, nowMs) &&
      brakeIn(liveness, regionOfNode(map, id)) === undefined,
  );
  if (gone === undefined) return undefined;
  const reason = `no heartbeat for ${Math.round(gone.silentMs)} ms`;
  return { type: 'markOut', nodeId: gone.id, ringEpoch: map.ringEpoch, reason };
}

/** Requires steady heartbeats, because otherwise data would move each time that an unstable node comes and goes. */
function isBack({ state, silentMs, steadyMs }: NodeLiveness, { suspectAfterMs }: RingSettings): boolean {
  return state === 'OUT' && silentMs < suspectAfterMs && steadyMs >= suspectAfterMs;
}
