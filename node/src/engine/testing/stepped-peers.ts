// SPDX-License-Identifier: Apache-2.0
import type { PeerHandler, Peers } from '../../ports/peers.ts';

export interface Steps {
  /** True once the process has crashed, after which it sends nothing. */
  readonly isCrashed: () => boolean;
  /** Called after each frame that was sent. */
  readonly onStep: () => void;
}

/** Wraps a node's `Peers`, so that a test can crash the node after any outgoing frame. */
export function steppedPeers(peers: Peers, { isCrashed, onStep }: Steps): Peers {
  return {
    ...peers,
    send: (to, frame) => {
      if (isCrashed()) return;
      peers.send(to, frame);
      onStep();
    },
  };
}

/** Wraps a node's `PeerHandler`, so that a test can crash the node after any incoming snapshot part. */
export function steppedHandler(handler: PeerHandler, onStep: () => void): PeerHandler {
  return {
    onFrame: (from, frame) => handler.onFrame(from, frame),
    onDisconnect: (from) => handler.onDisconnect(from),
    onCall: async (request) => handler.onCall(request),
    onSnapshot: (from, header) => {
      const sink = handler.onSnapshot(from, header);
      return {
        part: (bytes) => {
          sink.part(bytes);
          onStep();
        },
        end: () => {
          sink.end();
          onStep();
        },
        abort: () => sink.abort(),
      };
    },
  };
}
