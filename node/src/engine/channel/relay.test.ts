// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { formed, mapOf } from '../../core/cluster/testing/maps.ts';
import { Relay } from './relay.ts';
import type { FromRelay, ToRelay } from './relay.ts';

it('relays packets, and reports the connections of members', () => {
  const map = mapOf(formed({ nodes: 3, shards: 1 }));
  const [, current = ''] = map.nodes.map(({ id }) => id);
  const sentTo: string[] = [];
  const peers = { send: (to: string) => void sentTo.push(to), isConnected: (node: string) => node === current };
  const relay = new Relay({ peers, clock: { nowMs: () => 1 }, map: () => map });
  const events: FromRelay[] = [];
  let send: (batch: readonly ToRelay[]) => void = () => {};
  relay.attach('rooms', { post: (batch) => events.push(...batch), onBatch: (receive) => void (send = receive) });
  relay.tick();
  send([{ node: current, payload: new Uint8Array(1) }]);
  relay.onDisconnect(current);
  expect(sentTo).toEqual([current]);
  expect(events).toEqual([
    { type: 'connected', node: current },
    { type: 'disconnected', node: current },
  ]);
});
