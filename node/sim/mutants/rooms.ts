// SPDX-License-Identifier: Apache-2.0
// Mutants of rooms. With each mutant, a subscriber misses messages but receives no `interrupted` event.
import type { Mutant } from '../run/mutant.ts';
import type { Profile } from '../run/profile.ts';

const file = 'services/data/rooms/room-hub.ts';
const mutation = { profile: (profile: Profile): Profile => ({ ...profile, hasRooms: true }) };

export const roomMutants: readonly Mutant[] = [
  {
    name: 'room interest is not sent again after a reconnect',
    knownFrom: 'invariant RM-I1: when a session starts, a node sends all its subscribed rooms and patterns',
    breaks: 'rooms',
    source: [{ file, from: 'peer.markChanged(this.#table.rooms.keys(), this.#table.patterns.keys());', to: '' }],
    mutation,
  },
  {
    name: 'room subscribers are not interrupted after a reconnect',
    knownFrom: 'invariant RM-I1: when a partition ends, subscribers are notified that they may have missed messages',
    breaks: 'rooms',
    source: [{ file, from: "if (isFirst) this.#interrupt(this.#active, 'nodes');", to: '' }],
    mutation,
  },
];
