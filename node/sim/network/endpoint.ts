// SPDX-License-Identifier: Apache-2.0
// Declares the interface of a process on the simulated network, and the network's delay and fault settings.
import type { NodeId } from '@shortlink/common/ids.ts';
import type { PeerFrame, PeerHandler } from '../../src/ports/peers.ts';
import type { Owner } from '../world/event-queue.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { World } from '../world/world.ts';

/** One process on the network. */
export interface Endpoint extends Owner {
  readonly address: string;
  readonly nodeId: NodeId;
  readonly handler: PeerHandler;
}

export interface NetworkOptions {
  /** The delay in one direction between two nodes, without faults. */
  readonly delayUs: { readonly least: number; readonly most: number };
  /** True if Raft messages may arrive late, after their stream broke. */
  readonly lateFrames: boolean;
  /**
   * The probability that a snapshot stream breaks, applied to each part of the snapshot. It no longer applies once the
   * network is healed.
   */
  readonly snapshotCutChance: number;
  /** Called for each frame that a node sends, before the network delays or drops it. */
  readonly onSend?: ((from: Endpoint, frame: PeerFrame) => void) | undefined;
}

/** The subset of the Network class that a NetworkStream uses. */
export interface StreamNetwork {
  readonly world: World;
  readonly random: SimRandom;
  readonly options: NetworkOptions;
  /** True while faults are off. */
  readonly isHealed: boolean;
  endpointAt(address: string): Endpoint | undefined;
  isBlocked(from: string, to: string): boolean;
  delayUs(from: string, to: string): number;
  /** Called by a stream that has closed. */
  forget(stream: { readonly from: Endpoint; readonly to: Endpoint }): void;
}
