// SPDX-License-Identifier: Apache-2.0
// Limits the requests that a link check sends to each host.
import type { Timers } from '../../../ports/clock.ts';
import type { HttpSender, OutboundRequest, SendResult } from '../../../ports/http-sender.ts';

/** A host gets no further requests after this many consecutive timeouts or 429 responses. */
const maxStrikes = 5;
/** A host that asks for a longer delay gets no further requests. */
const maxRetryAfterMs = 60_000;

/** `limited` means that the request was not sent, because the host has asked for fewer. */
type PoliteResult = SendResult | { readonly kind: 'limited'; readonly message: string };

interface Host {
  /** Resolves when the host's latest request has finished. */
  latest: Promise<unknown>;
  strikes: number;
  /** Whether the latest request timed out. */
  isSilent: boolean;
  /** The delay before the next request. Undefined for the first. */
  delayMs: number | undefined;
}

/**
 * Sends one request at a time to each host, with a delay between them that doubles after each timeout or 429. A request
 * that is rejected with `Retry-After` is repeated once, after that delay.
 */
export class PoliteSender {
  readonly #sender: Pick<HttpSender, 'send'>;
  readonly #timers: Timers;
  readonly #delayMs: number;
  readonly #hosts = new Map<string, Host>();

  constructor(sender: Pick<HttpSender, 'send'>, timers: Timers, delayMs: number) {
    this.#sender = sender;
    this.#timers = timers;
    this.#delayMs = delayMs;
  }

  async send(hostname: string, request: OutboundRequest): Promise<PoliteResult> {
    const host = this.#hosts.get(hostname) ?? {
      latest: Promise.resolve(),
      strikes: 0,
      isSilent: false,
      delayMs: undefined,
    };
    this.#hosts.set(hostname, host);
    const result = host.latest.then(async (): Promise<PoliteResult> => {
      if (host.strikes >= maxStrikes)
        return {
          kind: host.isSilent ? 'timeout' : 'limited',
          message: `not checked, because ${hostname} keeps timing out or limits requests`,
        };
      const sent = await this.#sendAfterDelay(host, request);
      return requestedDelayMs(sent) === undefined || host.strikes >= maxStrikes
        ? sent
        : this.#sendAfterDelay(host, request);
    });
    host.latest = result;
    return result;
  }

  async #sendAfterDelay(host: Host, request: OutboundRequest): Promise<SendResult> {
    const { delayMs } = host;
    if (delayMs !== undefined) await new Promise<void>((resolve) => void this.#timers.after(delayMs, resolve));
    const sent = await this.#sender.send(request);
    const requestedMs = requestedDelayMs(sent);
    const isLimited =
      sent.kind === 'response' ? sent.status === 429 || requestedMs !== undefined : sent.kind === 'timeout';
    host.isSilent = sent.kind === 'timeout';
    host.strikes = isLimited ? host.strikes + 1 : 0;
    if ((requestedMs ?? 0) > maxRetryAfterMs) host.strikes = maxStrikes;
    host.delayMs = Math.max(requestedMs ?? 0, this.#delayMs * 2 ** host.strikes);
    return sent;
  }
}

function requestedDelayMs(sent: SendResult): number | undefined {
  return sent.kind === 'response' && (sent.status === 429 || sent.status === 503) ? sent.retryAfterMs : undefined;
}
