// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { KubeError } from '../../src/ports/kube-api.ts';
import type { KubeObject, ObjectKey } from '../../src/ports/kube-api.ts';
import type { SeededRandom } from '../seeded-random.ts';
import type { Core } from '../server/core.ts';

/** A simulated Kubernetes controller. It runs only when it is called, and processes one object at a time. */
export interface Controller {
  readonly name: string;
  /** The controller reads more than objects and the time, so it may have work even if neither has changed. */
  readonly observesMachines?: boolean;
  /** Returns the keys of all objects that may need work. */
  keys(): readonly string[];
  sync(key: string): void | Promise<void>;
}

export interface StepReport {
  readonly controller: string;
  readonly key: string;
}

/** The inputs with which a controller last had no work for a key. `timeMs` is set only if it read the time. */
interface IdleInputs {
  readonly revision: number;
  readonly timeMs: number | undefined;
}

/** This limit is far more steps than any cluster needs in order to settle. */
const defaultMaxSteps = 10_000;

export function textOf(object: KubeObject): string {
  return `${object.metadata.namespace ?? ''}/${object.metadata.name}`;
}

export function keyOfText(text: string): ObjectKey {
  const slash = text.indexOf('/');
  return { namespace: text.slice(0, slash) || undefined, name: text.slice(slash + 1) };
}

/** The controllers of the simulated cluster. The test runs them explicitly, in an order determined by a seed. */
export class Controllers {
  readonly #core: Core;
  readonly #all: readonly Controller[];
  readonly #random: SeededRandom;
  readonly #paused = new Set<string>();
  readonly #idle = new Map<string, IdleInputs>();

  constructor(core: Core, all: readonly Controller[], random: SeededRandom) {
    this.#core = core;
    this.#all = all;
    this.#random = random;
  }

  /** Pauses the named controller until `resume` is called. */
  pause(name: string): void {
    assert(
      this.#all.some((one) => one.name === name),
      `there is no controller ${name}`,
    );
    this.#paused.add(name);
  }

  resume(name: string): void {
    this.#paused.delete(name);
  }

  /** Lets one controller make one change. Returns undefined if no controller has work to do. */
  async step(): Promise<StepReport | undefined> {
    for (const { controller, key } of this.#random.shuffle(this.#work())) {
      if (await this.#changes(controller, key)) return { controller: controller.name, key };
    }
    return undefined;
  }

  /** Runs the controllers until nothing changes, without advancing time. */
  async settle(maxSteps = defaultMaxSteps): Promise<number> {
    let steps = 0;
    for (let isQuiet = false; !isQuiet;) {
      isQuiet = true;
      for (const { controller, key } of this.#random.shuffle(this.#work())) {
        if (!(await this.#changes(controller, key))) continue;
        isQuiet = false;
        steps++;
        assert(steps < maxSteps, `the controllers do not converge: ${controller.name} changes ${key} again`);
      }
    }
    return steps;
  }

  #work(): readonly { readonly controller: Controller; readonly key: string }[] {
    return this.#all
      .filter((one) => !this.#paused.has(one.name))
      .flatMap((controller) => controller.keys().map((key) => ({ controller, key })));
  }

  async #changes(controller: Controller, key: string): Promise<boolean> {
    const { revision } = this.#core.store;
    const { nowMs, clockReads } = this.#core;
    const id = `${controller.name} ${key}`;
    const idle = this.#idle.get(id);
    if (idle?.revision === revision && (idle.timeMs ?? nowMs) === nowMs) return false;
    try {
      await controller.sync(key);
      const timeMs = this.#core.clockReads === clockReads ? undefined : nowMs;
      if (controller.observesMachines !== true) this.#idle.set(id, { revision, timeMs });
    } catch (error) {
      // A controller retries later after an API error. For example, a write may conflict, or a claim may be
      // terminating.
      if (!(error instanceof KubeError)) throw error;
    }
    return this.#core.store.revision !== revision;
  }
}
