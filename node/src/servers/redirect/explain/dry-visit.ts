// SPDX-License-Identifier: Apache-2.0
// A visit that has no effect. Like `PendingVisit` in `../responder.ts`, it repeats a decision until the lookups that
// the decision asks for have completed. Its context has no hooks, so nothing is counted.
import { Socket } from 'node:net';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { GateOutcome, LinkGate } from '../../../services/links/visit/link-gate.ts';
import type { Resolution, Resolver } from '../../../services/links/visit/redirect.ts';
import { decideVisit } from '../decide-visit.ts';
import type { LinkWithOptions, Outcome } from '../decide-visit.ts';
import type { RenderContext, RenderedVisit, Slot } from '../responder.ts';
import { textOf } from '../visit-queue.ts';

export interface DryContext extends RenderContext {
  readonly resolver: Resolver;
  readonly gate: LinkGate;
}

export class DryVisit implements RenderedVisit {
  readonly request: Slot;
  readonly settings: DryContext;
  readonly client: RenderedVisit['client'];
  readonly #resolutions = new Map<string, Resolution>();
  readonly #lookups: Promise<unknown>[] = [];
  #evaluation: GateOutcome | undefined;

  constructor(request: Slot, context: DryContext) {
    this.request = request;
    this.settings = context;
    // Only the hooks read the socket, so it is never connected.
    this.client = { socket: new Socket(), context };
  }

  /** @throws ServiceError unavailable */
  async decide(): Promise<Outcome> {
    return this.settle(() => {
      const outcome = decideVisit(this);
      return outcome.kind === 'pending' ? undefined : outcome;
    });
  }

  /** Repeats a step until it has a result. @throws ServiceError unavailable */
  async settle<T>(step: () => T | undefined): Promise<T> {
    for (;;) {
      const result = step();
      await Promise.all(this.#lookups.splice(0));
      if (result !== undefined) return result;
    }
  }

  blockedMs(): number {
    return 0;
  }

  resolve(code: string): Resolution | undefined {
    if (!this.#resolutions.has(code)) this.#lookups.push(this.#lookUp(code));
    return this.#resolutions.get(code);
  }

  evaluate(code: string, link: LinkWithOptions, remainder: string | undefined): GateOutcome | undefined {
    if (this.#evaluation === undefined) this.#lookups.push(this.#evaluate(code, link, remainder));
    return this.#evaluation;
  }

  async #lookUp(code: string): Promise<void> {
    const [resolution] = await this.settings.resolver.resolve([code]);
    this.#resolutions.set(code, available(await resolution));
  }

  async #evaluate(code: string, link: LinkWithOptions, remainder: string | undefined): Promise<void> {
    const head = textOf(this.request.head);
    const request = { code, remainder, head, peerAddress: '', form: undefined, isDryRun: true };
    this.#evaluation = available(await this.settings.gate.decide(link, request));
  }
}

/** A visitor might get a stale redirect instead, so no status can be promised. */
function available<T extends { readonly kind: string }>(result: T | undefined): T {
  if (result !== undefined && result.kind !== 'unavailable') return result;
  throw new ServiceError('unavailable', 'the shard of the link is unavailable; retry later');
}
