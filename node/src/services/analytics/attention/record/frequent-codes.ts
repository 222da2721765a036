// SPDX-License-Identifier: Apache-2.0
// Finds the frequent codes in a stream of unknown ones, in bounded memory. When the table is full, it drops its less
// requested half. A new code therefore has at least half a table's worth of requests in which to be repeated.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';

export interface TrackedCode {
  readonly code: string;
  /** The requests that were observed. A sample counts once, so that one request never passes for several. */
  seen: number;
  lastSeenMs: number;
  /** The requests that are not stored yet. */
  pending: number;
  /** Those of them that did not come from a browser. */
  pendingScripted: number;
}

const codesMax = 10_000;
const idleMaxMs = 7 * dayMs;
/** Longer paths are more likely to be tokens than misprints. */
const pathMaxBytes = 64;

/** Paths that scanners probe for, or that browsers request automatically. Many scanners pose as browsers. */
const automaticPaths = [
  /(?:^|\/)\.|\/\//,
  /\.(?:php\d?|phtml|aspx?|as[hm]x|axd|jspx?|cgi|cfm|action|do|env|ini|conf|config|cfg|properties|ya?ml|toml)(?:$|[./])/i,
  /\.(?:json|xml|txt|js|css|map|ico|png|gif|svg|webmanifest|sql|db|log|bak|old|swp|key|pem|sh|py|zip|rar|7z|tar|t?gz)$/i,
  /(?:^|\/)(?:wp-(?:admin|content|includes|json|login)|cgi-bin|phpmyadmin|phpunit|phpinfo|actuator)(?:$|[./-])/i,
  /^(?:administrator|autodiscover|boaform|hnap1|manager\/html|owa|pma|server-status|wordpress|wp|_ignition|_profiler)(?:$|\/)/i,
];

function couldBeMisprint(code: string): boolean {
  const { path } = splitCode(code);
  return fitsUtf8(path, pathMaxBytes) && !automaticPaths.some((pattern) => pattern.test(path));
}

export class FrequentCodes {
  readonly #codes = new Map<string, TrackedCode>();

  /** Counts one observation that stands for `requests`. Returns false if the code is ignored. */
  add(code: string, requests: number, nowMs: number, isScripted = false): boolean {
    let tracked = this.#codes.get(code);
    if (tracked === undefined || nowMs - tracked.lastSeenMs > idleMaxMs) {
      if (!couldBeMisprint(code)) return false;
      if (this.#codes.size >= codesMax) this.#dropRareHalf();
      tracked = { code, seen: 0, lastSeenMs: nowMs, pending: 0, pendingScripted: 0 };
      this.#codes.set(code, tracked);
    }
    tracked.seen++;
    tracked.lastSeenMs = nowMs;
    tracked.pending += requests;
    if (isScripted) tracked.pendingScripted += requests;
    return true;
  }

  /** Forgets idle codes, and returns the others that have pending requests. */
  pending(nowMs: number): TrackedCode[] {
    for (const { code, lastSeenMs } of this.#codes.values())
      if (nowMs - lastSeenMs > idleMaxMs) this.#codes.delete(code);
    return [...this.#codes.values()].filter(({ pending }) => pending > 0);
  }

  #dropRareHalf(): void {
    const rarestFirst = [...this.#codes.values()].sort((a, b) => a.seen - b.seen);
    for (const { code } of rarestFirst.slice(0, codesMax / 2)) this.#codes.delete(code);
  }
}
