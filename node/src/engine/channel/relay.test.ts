// SPDX-License-Identifier: Apache-2.0
import { channelLevel } from '@shortlink/common/levels.ts';
import { expect, it } from 'vitest';
import { formed, mapOf } from '../../core/cluster/testing/maps.ts';
import { Relay } from './relay.ts';
import type { FromRelay, ToRelay } from './relay.ts';

it('NC-I2: if a node runs an older release, the relay neither sends to that node nor reports its connection events', () => {
  const map = mapOf(formed({ nodes: 3, shards: 1 }));
  const [, current = '', older = ''] = map.nodes.map(({ id }) => id);
  const levels = new Map([
    [current, channelLevel],
    [older, channelLevel - 1],
  ]);
  const sentTo: string[] = [];
  const peers = { send: (to: string) => void sentTo.push(to), supportedLevelOf: (node: string) => levels.get(node) };
  const relay = new Relay({ peers, clock: { nowMs: () => 1 }, map: () => map });
  const events: FromRelay[] = [];
  let send: (batch: readonly ToRelay[]) => void = () => {};
  relay.attach('rooms', { post: (batch) => events.push(...batch), onBatch: (receive) => void (send = receive) });
  relay.tick();
  send([current, older].map((node) => ({ node, payload: new Uint8Array(1) })));
  relay.onDisconnect(current);
  expect(sentTo).toEqual([current]);
  expect(events).toEqual([
    { type: 'connected', node: current },
    { type: 'disconnected', node: current },
  ]);
});
