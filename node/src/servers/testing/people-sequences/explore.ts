// SPDX-License-Identifier: Apache-2.0
// Tries every sequence of events up to a length, breadth first. Sequences that reach the same state continue as one.
// An event is written as in `eve@a invite`.
import { defined } from '@shortlink/common/assert.ts';
import { freshMs } from '../../../services/people/record-cache.ts';
import type { UserJson } from '../../http/access/user-json.ts';
import { Cluster, options } from './cluster.ts';
import { addresses, events, eventsAfterLeaving, ignoreRejection } from './events.ts';
import type { Outcome, Turn, World } from './events.ts';
import { checkInvariants } from './invariants.ts';

export interface State {
  readonly lines: readonly string[];
  readonly world: World;
  readonly listed: readonly UserJson[];
  readonly restore: () => void;
  readonly violations: readonly string[];
}

interface Exploration {
  readonly steps: number;
  readonly states: number;
  /** The shortest sequence for each violation, by the event that causes it. */
  readonly violations: readonly string[];
}

export class Explorer {
  readonly cluster = new Cluster();
  readonly #empty: State = {
    lines: [],
    world: { humans: [{ name: 'eve' }, { name: 'fin' }], credentials: [], owners: {}, users: {} },
    listed: [],
    restore: this.cluster.checkpoint(),
    violations: [],
  };

  /** Takes the events of a text such as `eve@a invite; eve@a disableUser`. Guests are admitted until `defaults`. */
  async run(text: string): Promise<State> {
    let state = this.#empty;
    for (const line of text.split('; ').filter(Boolean))
      if (line === 'defaults') this.cluster.invitations = undefined;
      else state = await this.take(state, line);
    return state;
  }

  async explore(start: string, length: number): Promise<Exploration> {
    let states = [await this.run(start)];
    const seen = new Set<string>();
    const found = new Map<string, string>();
    let steps = 0;
    for (let depth = 0; depth < length; depth++) {
      const next: State[] = [];
      for (const [state, line] of states.flatMap((one) => this.linesAfter(one).map((text) => [one, text] as const))) {
        const after = await this.take(state, line);
        steps++;
        for (const violation of after.violations) {
          const cause = `${violation} at ${line.replace(/@\w/, '')}`;
          if (!found.has(cause)) found.set(cause, `${violation} after: ${after.lines.join('; ')}`);
        }
        if (after.violations.length > 0 || depth === length - 1) continue;
        const fingerprint = await this.#fingerprintOf(after);
        if (!seen.has(fingerprint)) next.push(after);
        seen.add(fingerprint);
      }
      states = next;
    }
    return { steps, states: seen.size, violations: [...found.values()] };
  }

  /** Someone who is new gets any free address. The people and addresses are interchangeable, so Eve begins at `a`. */
  linesAfter({ world, lines }: State): readonly string[] {
    const choices = world.humans.flatMap((human) =>
      Object.entries(addresses)
        .filter(([label, address]) => {
          if (human.hasLeft === true) return label === 'a';
          if (human.address !== undefined) return address === human.address;
          return world.humans.every((one) => one.address !== address);
        })
        .map(([label]) => `${human.name}@${label}`),
    );
    return choices.slice(0, lines.length === 0 ? 1 : undefined).flatMap((who) => {
      const turn = this.#turnOf(world, who);
      return (turn.human.hasLeft === true ? eventsAfterLeaving : Object.keys(events))
        .filter((name) => events[name]?.isPossible(turn))
        .map((name) => `${who} ${name}`);
    });
  }

  /** `prepare` runs before the event, on the restored data. */
  async take(state: State, line: string, prepare?: (attempt: () => Promise<unknown>) => Promise<void>): Promise<State> {
    const { cluster } = this;
    const [who = '', name = ''] = line.split(' ');
    const attempt = async (world: World): Promise<Outcome> => {
      const turn = this.#turnOf(world, who);
      if (turn.human.hasLeft !== true) turn.human.address = turn.address;
      return (await defined(events[name], name).run(turn).catch(ignoreRejection)) ?? {};
    };
    state.restore();
    // An attempt can succeed although a write fails, and a deletion cannot be repeated then.
    let first: Outcome = {};
    await prepare?.(async () => (first = await attempt(structuredClone(state.world))));
    const world = structuredClone(state.world);
    const outcome = { ...first, ...(await attempt(world)) };
    cluster.shards.nowMs += freshMs;
    const listed = await cluster.listUsers();
    const step = { ...this.#turnOf(world, who), ...outcome, listed: state.listed };
    const violations = [...state.violations, ...(await checkInvariants(step, listed))];
    return { lines: [...state.lines, line], world, listed, violations, restore: cluster.checkpoint() };
  }

  #turnOf(world: World, who: string): Turn {
    const { humans } = world;
    const [name, label] = who.split('@');
    const human = defined(
      humans.find((one) => one.name === name),
      who,
    );
    const other = defined(
      humans.find((one) => one !== human),
      'the other person',
    );
    return { cluster: this.cluster, world, human, other, address: label === 'a' ? addresses.a : addresses.b };
  }

  /** Omits times and random values, apart from the order in which the accounts were created. */
  async #fingerprintOf({ world }: State): Promise<string> {
    const { users, apiKeys, scimUsers } = this.cluster.services;
    const accounts = (await scimUsers.list(options)).toSorted((a, b) => a.createdAtMs - b.createdAtMs);
    const keys = (await apiKeys.listAll(options)).map((key) => [key.creatorId, key.holderId, apiKeys.statusOf(key)]);
    const credentials = world.credentials.map(({ kind, userId, state }) => [kind, userId, state]);
    const sets = [keys, credentials].map((list) => [...new Set(list.map(String))].toSorted());
    const records = await users.allWithTombstones(options);
    return JSON.stringify([world.humans, world.hasProviderAdmin, sets, records, accounts], (field, value) =>
      /AtMs$|^(?:sessionEpoch|invitation|revokedKeyIds)$/.test(field) ? undefined : (value as unknown),
    );
  }
}
