// SPDX-License-Identifier: Apache-2.0
import type { RingSettings } from '../../core/cluster/liveness.ts';
import { planRing } from '../../core/cluster/ring-plan.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { MembershipDriver } from './membership-driver.ts';
import type { RingWatch } from './ring-watch.ts';

export interface RingKeeperOptions {
  readonly ring: RingWatch;
  readonly driver: MembershipDriver;
  readonly observer: EngineObserver;
  readonly settings: RingSettings;
  readonly readNowMs: () => number;
}

/** Proposes marking nodes OUT and readmitting them, while this node leads the meta group. */
export class RingKeeper {
  readonly #options: RingKeeperOptions;
  #isBusy = false;

  constructor(options: RingKeeperOptions) {
    this.#options = options;
  }

  /** Proposes the next ring change, if one is needed. */
  async attempt(): Promise<void> {
    const { ring, driver, observer, settings, readNowMs } = this.#options;
    const view = ring.view();
    if (this.#isBusy || view === undefined) return;
    const { map, state, liveness } = view;
    const command = planRing({ map, liveness, holds: state.holds, nowMs: readNowMs() }, settings);
    if (command === undefined) return;
    this.#isBusy = true;
    try {
      observer.log('warn', 'updating the ring', { command, ...('nodeId' in command && { peer: command.nodeId }) });
      await driver.propose(command);
    } finally {
      this.#isBusy = false;
    }
  }
}
