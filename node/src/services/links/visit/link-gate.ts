// SPDX-License-Identifier: Apache-2.0
// Decides the outcome of each visit to a link with options. Caches store only the options, never the outcome, so cache
// invalidation works in the same way as for plain links. The checks run in this order: start time, visit limit,
// password, confirmation, rules, path and query. The visit is counted last, so a wrong password or a link
// preview never counts towards the limit.
import { ServiceError } from '@shortlink/common/errors.ts';
import { optionAttributes } from '@shortlink/common/links/link-attributes.ts';
import { ruleConditions } from '@shortlink/common/links/redirect-rules.ts';
import type { RedirectRule, VisitorTraits } from '@shortlink/common/links/redirect-rules.ts';
import { withRemainder } from '@shortlink/common/links/url-template.ts';
import { RateLimiter } from '@shortlink/common/throttling/rate-limiter.ts';
import type { ConditionalLink } from '../../../core/links/reads/resolution.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { Scrypt } from '../../../ports/scrypt.ts';
import { clientNetwork } from '../../analytics/visitors/client-network.ts';
import type { ClientAddress } from '../../analytics/visitors/client-network.ts';
import type { VisitorClassifier } from '../../analytics/visitors/visitors.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { isPassword } from '../fields/passwords.ts';
import { SubmittedForms, takeVisit, usedVisits } from './visit-limits.ts';
import type { Submission } from './visit-limits.ts';

export interface GateRequest {
  readonly code: string;
  /** The request head, decoded as Latin-1. */
  readonly head: string;
  readonly peerAddress: string;
  /** The path after the code, from `remainderOf`. Set only for a link that accepts one. */
  readonly remainder?: string | undefined;
  /** Set if the visitor submitted a form. A missing field is empty. */
  readonly form: { readonly password: string; readonly id: string } | undefined;
  /** If true, no visit is used, and no rule is drawn that applies to only a part of the visitors. */
  readonly isDryRun?: boolean;
}

export type FormOutcome =
  /** `confirm` shows a page with a button, so that automatic fetches such as link previews do not count as visits. */
  | { readonly kind: 'askPassword' | 'wrongPassword' | 'confirm'; readonly formId?: string }
  | { readonly kind: 'tooManyAttempts'; readonly retryAfterMs: number; readonly formId?: string };

export interface GateRedirect {
  readonly kind: 'redirect';
  readonly url: string;
  /** The destination of the rule that matched. */
  readonly ruleUrl?: string | undefined;
  /** The configured URL or template from which `url` was built. */
  readonly destination: string;
  /** Set if the visitor has just submitted the same form, which is not another click. */
  readonly isRepeat?: boolean;
}

export type GateOutcome =
  | GateRedirect
  | FormOutcome
  | { readonly kind: 'gone'; readonly reason?: 'expired' | 'usedUp'; readonly expiredUrl?: string | undefined }
  | { readonly kind: 'notFound' | 'scheduled' | 'unavailable' };

export interface GateDependencies extends ServiceDependencies {
  readonly scrypt: Scrypt;
  readonly visitors: Pick<VisitorClassifier, 'classify' | 'traitsOf'>;
  readonly clientAddress: ClientAddress;
  readonly timeoutMs: number;
}

/** Returns a uniformly distributed integer in [0, 100), independently for each rule. */
type Draw = (ruleIndex: number) => number;

/** The rate limit for wrong passwords from one client network, per link. */
const networkRate = { perSecond: 10 / 60, burst: 10 };
/**
 * The rate limit for wrong passwords from all networks together, per link. It is far above `networkRate`, so that a few
 * networks cannot lock out all others.
 */
const linkRate = { perSecond: 100 / 60, burst: 100 };
const limiterMaxKeys = 20_000;
/** The maximum number of visits that wait for a shard or for scrypt. */
const maxPending = 2000;
const highestDraw: Draw = () => 99;
const unavailable: GateOutcome = { kind: 'unavailable' };

export class LinkGate {
  readonly #dependencies: GateDependencies;
  readonly #networkAttempts = new RateLimiter(limiterMaxKeys);
  readonly #linkAttempts = new RateLimiter(limiterMaxKeys);
  /**
   * The running password checks, keyed by hash and password. Visitors who submit the same password concurrently share
   * one check, which counts as one attempt towards the rate limits.
   */
  readonly #checks = new Map<string, Promise<FormOutcome | undefined>>();
  readonly #forms: SubmittedForms;
  readonly #draw: Draw = () => this.#dependencies.random.int(100);
  #pending = 0;

  constructor(dependencies: GateDependencies) {
    this.#dependencies = dependencies;
    this.#forms = new SubmittedForms(dependencies);
  }

  /**
   * Decides the outcome of a visit. The result is a promise only for links that may show a form (see `acceptsForm`).
   * That promise is rejected only if there is a bug.
   */
  decide(link: ConditionalLink, request: GateRequest): GateOutcome | Promise<GateOutcome> {
    // The operator uses the latest possible start time for a link that it is about to disable.
    if (link.isEarly)
      return { kind: link.options.validFromMs === optionAttributes.validFromMs.max ? 'notFound' : 'scheduled' };
    if (!acceptsForm(link)) return redirectOf(link, request, this.#dependencies.visitors, this.#drawFor(request));
    if (this.#pending >= maxPending) return unavailable;
    this.#pending++;
    return this.#admit(link, request)
      .catch((error: unknown) => {
        if (error instanceof ServiceError) return unavailable;
        throw error;
      })
      .finally(() => this.#pending--);
  }

  async #admit(link: ConditionalLink, request: GateRequest): Promise<GateOutcome> {
    const { shards, clock, sha256, visitors, timeoutMs } = this.#dependencies;
    const { deadlineMs } = callWithin(clock, timeoutMs);
    const { code, form, head, peerAddress } = request;
    const { maxVisits, passwordHash, expiredUrl, confirmVisit } = link.options;
    const limited = { ...link.options, code, createRevision: link.createRevision };
    const formId = form?.id ?? '';
    let submission: Submission | undefined;
    if (maxVisits !== undefined) {
      // Read first, so that visits to an exhausted link do not write to the Raft log.
      const [used = 0] = await usedVisits(shards, [limited], { deadlineMs });
      if (used >= maxVisits) {
        submission = await this.#forms.find(limited, formId, { deadlineMs });
        if (submission === undefined) return { kind: 'gone', reason: 'usedUp', expiredUrl };
      }
    }
    if (passwordHash !== undefined) {
      const rejection = await this.#checkPassword(passwordHash, request);
      if (rejection !== undefined) return this.#withId(rejection, link);
    }
    if (form === undefined && confirmVisit === true) return this.#withId({ kind: 'confirm' }, link);
    if (maxVisits === undefined) return redirectOf(link, request, visitors, this.#drawFor(request));
    if (form === undefined && visitors.classify(head, peerAddress).kind !== 'person')
      return this.#withId({ kind: 'confirm' }, link);
    if (request.isDryRun === true) return redirectOf(link, request, visitors, highestDraw);
    const { dedup, isRepeat } = submission ?? (await this.#forms.submit(limited, formId, { deadlineMs }));
    const result = await takeVisit(this.#dependencies, limited, { deadlineMs }, dedup);
    // The submissions of one form share a random key. A repeat therefore reaches the destination that was counted.
    const draw: Draw = (ruleIndex) =>
      sha256(Uint8Array.of(ruleIndex, ...dedup.key)).reduce((rest, byte) => (rest * 256 + byte) % 100, 0);
    if (result === 'admitted') return { ...redirectOf(link, request, visitors, draw), ...(isRepeat && { isRepeat }) };
    if (result === 'deleted') return { kind: 'gone' };
    // The shard reports a reached limit as an expiry.
    return { kind: 'gone', reason: (link.expiresAtMs ?? Infinity) <= clock.nowMs() ? 'expired' : 'usedUp', expiredUrl };
  }

  #drawFor({ isDryRun }: GateRequest): Draw {
    return isDryRun === true ? highestDraw : this.#draw;
  }

  /** Gives the form of a link with a visit limit its ID. */
  #withId(form: FormOutcome, { options }: ConditionalLink): FormOutcome {
    return options.maxVisits === undefined ? form : { ...form, formId: this.#forms.newId() };
  }

  /** Returns undefined if the password is correct. */
  async #checkPassword(passwordHash: string, request: GateRequest): Promise<FormOutcome | undefined> {
    const { clock, clientAddress } = this.#dependencies;
    const { code, head, peerAddress, form: { password } = { password: '' } } = request;
    if (password === '') return { kind: 'askPassword' };
    const networkKey = `${code} ${clientNetwork(head, peerAddress, clientAddress)}`;
    // Check the network's rate limit before sharing a running password check. A blocked network could otherwise keep
    // guessing through other visitors' checks.
    const retryAfterMs = this.#networkAttempts.waitMs(networkKey, clock.monotonicMs());
    if (retryAfterMs > 0) return { kind: 'tooManyAttempts', retryAfterMs };
    const key = passwordHash + password;
    let check = this.#checks.get(key);
    if (check === undefined) {
      check = this.#attempt(passwordHash, password, code, networkKey).finally(() => this.#checks.delete(key));
      this.#checks.set(key, check);
    }
    return check;
  }

  async #attempt(
    passwordHash: string,
    password: string,
    code: string,
    networkKey: string,
  ): Promise<FormOutcome | undefined> {
    const { scrypt, clock } = this.#dependencies;
    // Count the attempt towards the rate limits before checking the password, so that concurrent guesses cannot exceed
    // the limits.
    const retryAfterMs = this.#linkAttempts.take(code, linkRate, clock.monotonicMs());
    if (retryAfterMs > 0) return { kind: 'tooManyAttempts', retryAfterMs };
    this.#networkAttempts.take(networkKey, networkRate, clock.monotonicMs());
    let isWrong = false;
    try {
      isWrong = !(await isPassword(scrypt, passwordHash, password));
    } finally {
      if (!isWrong) {
        this.#linkAttempts.refund(code);
        this.#networkAttempts.refund(networkKey);
      }
    }
    return isWrong ? { kind: 'wrongPassword' } : undefined;
  }
}

/** Applies the rules, and path and query forwarding. */
export function redirectOf(
  link: ConditionalLink,
  { head, peerAddress, remainder = '' }: GateRequest,
  visitors: GateDependencies['visitors'],
  draw: Draw,
): GateRedirect {
  const { rules, forwardQuery, urlTemplate } = link.options;
  const ruleUrl = rules && matchingRule(rules, visitors.traitsOf(head, peerAddress), draw)?.url;
  const url = withRemainder(ruleUrl ?? link.url, link.options, remainder);
  const destination = (remainder === '' ? undefined : urlTemplate) ?? ruleUrl ?? link.url;
  const query = forwardQuery === true ? /^[^ ]+ [^ ?]*\?([^ ]*)/.exec(head)?.[1] : undefined;
  return { kind: 'redirect', url: query === undefined ? url : withForwardedQuery(url, query), ruleUrl, destination };
}

/** Returns whether visitors of the link may be shown a form. */
export function acceptsForm({ options, isEarly }: ConditionalLink): boolean {
  return (
    !isEarly && (options.passwordHash !== undefined || options.maxVisits !== undefined || options.confirmVisit === true)
  );
}

export function matchingRule(
  rules: readonly RedirectRule[],
  traits: VisitorTraits,
  draw: Draw,
): RedirectRule | undefined {
  return rules.find(
    (rule, i) =>
      ruleConditions.every((name) => rule[name]?.some((value) => traits[name].includes(value)) ?? true) &&
      (rule.percent === undefined || draw(i) < rule.percent),
  );
}

/**
 * Appends to `url` the parameters of `query` that `url` does not already have. Neither string is decoded and
 * re-encoded, because signed URLs depend on their exact encoding. `query` is Latin-1 with one character per byte.
 * The marker of a QR code scan is not forwarded.
 */
function withForwardedQuery(url: string, query: string): string {
  const [, base = '', stored = '', fragment = ''] = /^([^?#]*)(?:\?([^#]*))?(.*)$/s.exec(url) ?? [];
  const storedNames = new Set(stored.split('&').map(nameOf));
  const added = query
    .replaceAll(/[^!-~]|["#<>]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`)
    .split('&')
    .filter((parameter) => !/^(?:qr=?)?$/.test(parameter) && !storedNames.has(nameOf(parameter)));
  return added.length === 0 ? url : `${base}?${(stored === '' ? added : [stored, ...added]).join('&')}${fragment}`;
}

/** Decodes the name, so that a different encoding of the same name cannot override a stored parameter. */
function nameOf(parameter: string): string {
  return parameter
    .replace(/=.*/s, '')
    .replaceAll('+', ' ')
    .replaceAll(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}
