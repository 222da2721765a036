// SPDX-License-Identifier: Apache-2.0
// Runs steps on a cluster, and checks the guarantees after each one. A history is the list of its steps' lines. It is
// generated from a seed, or repeated from its text, in which semicolons or line breaks separate the steps.
import { assert, defined } from '@shortlink/common/assert.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { Connection } from './connection.ts';
import type { Result } from './connection.ts';
import type { Driver } from './drivers/driver.ts';
import { checkAccess, foreignLink } from './model/check-access.ts';
import { checkLinks } from './model/check-links.ts';
import { team } from './model/people.ts';
import { World } from './model/world.ts';
import { steps, themes } from './steps/all.ts';
import { Impossible, isOffered, Rejection, Turn } from './turn.ts';
import type { Chooser } from './turn.ts';

/** Longer than a node caches a credential, and within the five seconds that a withdrawal may take. */
const pauseMs = 2000;
const maxDrawsPerStep = 20;

export interface Seed {
  readonly seed: number;
  readonly length: number;
  /** The steps to draw from. By default, the seed selects them. */
  readonly steps?: readonly string[];
  /** The steps that the seed must not select. */
  readonly omitted?: readonly string[];
}

export type Plan = Seed | string;

export interface Outcome {
  readonly line: string;
  readonly rejection: string | undefined;
  /** The results of the step's own requests. */
  readonly results: readonly Result[];
  /** The results of the requests that checked the guarantees. */
  readonly checks: readonly Result[];
}

export function linesOf(text: string): readonly string[] {
  return text.trim().split(/\s*[;\n]\s*/);
}

export function stepOf(line: string): string {
  return line.replace(/ .*/, '');
}

export class History implements AsyncDisposable {
  readonly world: World;
  readonly outcomes: Outcome[] = [];
  #isSetUp: Promise<void> | undefined;

  /** Stops the driver when it is disposed. */
  constructor(driver: Driver) {
    this.world = new World(new Connection(driver));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.world.connection[Symbol.dispose]();
    await this.world.connection.driver[Symbol.asyncDispose]();
  }

  get text(): string {
    return this.outcomes.map(({ line }) => line).join('; ');
  }

  /** Takes the steps until one breaks a guarantee, and returns the violations. */
  async run(plan: Plan): Promise<readonly string[]> {
    for await (const _ of this.take(plan)) if (this.world.violations.length > 0) break;
    return this.world.violations;
  }

  /** Takes the steps one at a time, whether or not they break a guarantee. */
  async *take(plan: Plan): AsyncGenerator<Outcome> {
    if (typeof plan === 'string') {
      for (const line of linesOf(plan)) yield await this.repeat(line);
      return;
    }
    const random = seededRandom(plan.seed);
    const pick = <T>(items: readonly T[]): T | undefined => items[Math.floor(random() * items.length)];
    const names = plan.steps ?? weightedSteps(plan, random);
    for (let draws = 0; draws < plan.length * maxDrawsPerStep && this.outcomes.length < plan.length; draws++) {
      try {
        yield await this.#step(defined(pick(names), 'a step'), (_, labels) => pick(labels));
      } catch (error) {
        if (!(error instanceof Impossible)) throw error;
      }
    }
  }

  /** @throws Impossible if the generator could not have taken this step */
  async repeat(line: string): Promise<Outcome> {
    const choices = new URLSearchParams(line.split(' ').slice(1).join('&').replaceAll('+', '%2B'));
    return this.#step(stepOf(line), (name, labels) => choices.get(name) ?? labels[0]);
  }

  async #step(name: string, chooser: Chooser): Promise<Outcome> {
    const { world } = this;
    const { connection } = world;
    const step = defined(steps[name], `the step ${name}`);
    const turn = new Turn(world, `step${this.outcomes.length}`, chooser);
    const line = (): string => [name, ...turn.choices].join(' ');
    this.#isSetUp ??= this.#setUp();
    await this.#isSetUp;
    try {
      turn.onlyIf(isOffered(step, connection.driver.level));
      const rejection = await step.run(turn).then(() => undefined, messageOfRejection);
      const results = connection.takeResults();
      await connection.driver.advance(pauseMs);
      await checkLinks(world, turn.intent);
      await checkAccess(world, turn.intent);
      for (const check of turn.intent.afterwards) check();
      const outcome = { line: line(), rejection, results, checks: connection.takeResults() };
      this.outcomes.push(outcome);
      return outcome;
    } catch (error) {
      if (!(error instanceof Impossible))
        throw new Error(`${String(error)}, in: ${this.text}; ${line()}`, { cause: error });
      assert(connection.takeResults().length === 0, `${name} makes its choices before it sends a request`);
      throw new Impossible(`${line()} is impossible after ${this.outcomes.length} steps: ${error.message}`);
    }
  }

  async #setUp(): Promise<void> {
    const { connection, links, settings } = this.world;
    links.ownHosts.add(new URL(settings.publicUrl).host);
    await connection.asRoot('setTeam', { name: team, body: { groups: [team] } });
    await connection.asRoot('createLink', { body: foreignLink });
    connection.takeResults();
  }
}

function messageOfRejection(error: unknown): string {
  if (error instanceof Rejection) return error.message;
  throw error;
}

/** Each history has a theme and omits some of its rarer steps, so that the others meet more often (swarm testing). */
function weightedSteps({ seed, omitted = [] }: Seed, random: () => number): readonly string[] {
  return Object.entries(defined(themes[seed % themes.length], 'a theme'))
    .filter(([name, { weight }]) => (random() < 0.7 || weight >= 8) && !omitted.includes(name))
    .flatMap(([name, { weight }]) => Array.from({ length: weight }, () => name));
}

/** Removes the steps that a failure does not need, first in groups and then one at a time. */
export async function shrink(text: string, fails: (text: string) => Promise<boolean>): Promise<string> {
  let lines = linesOf(text);
  for (const size of [6, 2, 1]) {
    for (let start = lines.length - 1 - size; start >= 0; start -= size) {
      const shorter = lines.toSpliced(start, size);
      if (await fails(shorter.join('; ')).catch(() => false)) lines = shorter;
    }
  }
  return lines.join('; ');
}
