// SPDX-License-Identifier: Apache-2.0
// Records failed sign-ins in the audit log. Anyone can cause them, so a node records at most one event per minute: the
// first failure at once, and the following ones together when the minute has passed.
import type { CancelTimer, Timers } from '../../../ports/clock.ts';
import type { SignInError } from '../../../ports/identity-provider.ts';
import type { EventService } from './events.ts';

const reasons = {
  token: 'invalidToken',
  invitation: 'invalidInvitation',
  denied: 'accessDenied',
  invalid: 'invalidAttempt',
  provider: 'providerError',
} as const;

const intervalMs = 60_000;
const maxUsers = 100;

export class FailedSignIns {
  readonly #events: EventService;
  readonly #timers: Timers;
  readonly #nodeName: string;
  readonly #counts = new Map<string, number>();
  readonly #users = new Set<string>();
  /** Defined during the minute after an event. */
  #cancel: CancelTimer | undefined;

  constructor(events: EventService, timers: Timers, nodeName: string) {
    this.#events = events;
    this.#timers = timers;
    this.#nodeName = nodeName;
  }

  /** @param user the `user:ID` of a known person whom the provider has authenticated */
  add(kind: SignInError['kind'] | 'token' | 'invitation', user?: string): void {
    if (this.#events.keepMs === 0) return;
    for (const name of ['count', reasons[kind]]) this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    if (user !== undefined && this.#users.size < maxUsers) this.#users.add(user);
    if (this.#cancel === undefined) this.#flush();
  }

  stop(): void {
    this.#cancel?.();
  }

  #flush(): void {
    this.#cancel = undefined;
    if (this.#counts.size === 0) return;
    const details = { ...Object.fromEntries(this.#counts), users: [...this.#users] };
    this.#counts.clear();
    this.#users.clear();
    this.#events.record({ type: 'session.failed', subject: this.#nodeName, outcome: 'unauthenticated', details });
    this.#cancel = this.#timers.after(intervalMs, () => this.#flush());
  }
}
