// SPDX-License-Identifier: Apache-2.0
// Measures the lag of all consumer groups periodically, on the leader of the meta group only.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { CancelTimer, Clock, Timers } from '../../../ports/clock.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { Shards } from '../../../ports/shards.ts';
import { isMetaLeader } from '../../shared/leader-jobs.ts';
import type { ConsumerGroups, GroupStatus } from './consumer-groups.ts';
import type { Topics } from './topics.ts';

export interface LagListener {
  /** Receives an empty list if this node is not the leader of the meta group, or cannot read the consumer groups. */
  readonly onGroups: (groups: readonly GroupStatus[]) => void;
  /** Called with unexpected errors. */
  readonly onError: (error: unknown) => void;
}

interface LagMonitorTools extends LagListener {
  readonly shards: Shards;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly topics: Topics;
  readonly groups: ConsumerGroups;
}

const intervalMs = 15_000;
/**
 * The maximum number of consumer groups measured per round, which bounds both the work and the number of time series.
 */
const groupsMax = 500;
const timeoutMs = 5000;

export class LagMonitor {
  readonly #tools: LagMonitorTools;
  #cancel: CancelTimer | undefined;

  constructor(tools: LagMonitorTools) {
    this.#tools = tools;
    this.#schedule();
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #schedule(): void {
    this.#cancel = this.#tools.timers.after(intervalMs, () => void this.#round());
  }

  async #round(): Promise<void> {
    const { onGroups, onError } = this.#tools;
    try {
      onGroups(
        (await isMetaLeader(this.#tools.shards, callWithin(this.#tools.clock, timeoutMs))) ? await this.#measure() : [],
      );
    } catch (error) {
      onGroups([]);
      if (!(error instanceof ServiceError)) onError(error);
    }
    if (this.#cancel !== undefined) this.#schedule();
  }

  async #measure(): Promise<readonly GroupStatus[]> {
    const statuses: GroupStatus[] = [];
    let after: string | undefined;
    do {
      const page = await this.#tools.topics.list(after, callWithin(this.#tools.clock, timeoutMs));
      const names = page.topics.flatMap(({ name: topic, groups }) => groups.map((group) => ({ topic, group })));
      for (const name of names.slice(0, groupsMax - statuses.length))
        statuses.push(await this.#tools.groups.status(name, callWithin(this.#tools.clock, timeoutMs)));
      after = page.next;
    } while (after !== undefined && statuses.length < groupsMax);
    return statuses;
  }
}
