// SPDX-License-Identifier: Apache-2.0
// Finds dead and blocked destinations for `shortlink link check`. Each URL is requested and its redirects are followed
// one hop at a time, so that the host lists and the sender's address policy apply to every hop. URLs that look dead are
// requested again after all others, and only a repeated failure counts.
import type { Timers } from '../../../ports/clock.ts';
import type { HttpSender } from '../../../ports/http-sender.ts';
import type { HostLists } from '../fields/host-lists.ts';
import { CookieJar } from './cookie-jar.ts';
import { nextHop } from './next-hop.ts';
import { PoliteSender } from './polite-sender.ts';

export interface Verdict {
  /** `skipped` is for URLs that are neither blocked nor HTTP. */
  readonly status: 'ok' | 'dead' | 'blocked' | 'unknown' | 'skipped';
  readonly detail: string;
  /** Set for an `unknown` destination that a visitor could not have opened either, if this machine's network works. */
  readonly isUnreachable?: boolean;
}

export interface CheckSettings {
  readonly sender: Pick<HttpSender, 'send'>;
  readonly timers: Timers;
  readonly hosts: HostLists;
  /** Looks up the host of a redirect in the blocklist, which only the nodes have. Returns undefined if it is not listed. */
  readonly screen?: ((host: string) => Promise<Verdict | undefined>) | undefined;
  readonly userAgent: string;
  /** The number of hosts that are checked at once. */
  readonly concurrency: number;
  readonly hostDelayMs: number;
  readonly timeoutMs: number;
  readonly onProgress: (phase: 'checking' | 'confirming', done: number, total: number) => void;
}

/** The limit of browsers (Fetch Standard, "HTTP-redirect fetch"). */
const maxRedirects = 20;

/** Returns a verdict for each URL. */
export async function checkDestinations(
  urls: ReadonlySet<string>,
  settings: CheckSettings,
): Promise<ReadonlyMap<string, Verdict>> {
  const sender = new PoliteSender(settings.sender, settings.timers, settings.hostDelayMs);
  const verdicts = new Map<string, Verdict>();
  const pass = async (phase: 'checking' | 'confirming', list: readonly string[]): Promise<void> => {
    // The workers share this iterator, so each host goes to one of them.
    const groups = Map.groupBy(list, (url) => URL.parse(url)?.hostname).values();
    let done = 0;
    const work = async (): Promise<void> => {
      for (const group of groups)
        for (const url of group) {
          verdicts.set(url, await follow(url, sender, settings));
          settings.onProgress(phase, ++done, list.length);
        }
    };
    await Promise.all(Array.from({ length: settings.concurrency }, work));
  };
  await pass('checking', [...urls]);
  await pass(
    'confirming',
    [...urls].filter((url) => verdicts.get(url)?.status === 'dead'),
  );
  return verdicts;
}

/** Returns whether destinations were requested, and none was found to work or to be dead. */
export function isInconclusive(verdicts: readonly Verdict[]): boolean {
  const requested = verdicts.filter(({ status }) => status !== 'skipped' && status !== 'blocked');
  return requested.length > 0 && requested.every(({ status }) => status === 'unknown');
}

/** Returns a verdict if the host lists reject the URL. */
export function blockedVerdict(url: string, hosts: HostLists, verb = 'points'): Verdict | undefined {
  const rejection = hosts.rejection(URL.parse(url)?.hostname ?? '');
  return rejection === undefined ? undefined : { status: 'blocked', detail: `${verb} to ${rejection}` };
}

async function follow(first: string, sender: PoliteSender, settings: CheckSettings): Promise<Verdict> {
  const jar = new CookieJar();
  let url = URL.parse(first);
  for (let hop = 0; hop <= maxRedirects; hop++) {
    if (url === null) return { status: 'unknown', detail: 'redirects to an invalid URL' };
    const { href, hostname, protocol } = url;
    const blocked = blockedVerdict(href, settings.hosts, hop === 0 ? 'points' : 'redirects');
    if (blocked !== undefined) return blocked;
    if (protocol !== 'http:' && protocol !== 'https:') return { status: 'skipped', detail: 'not an HTTP URL' };
    const listed = hop === 0 ? undefined : await settings.screen?.(hostname);
    if (listed !== undefined) return listed;
    const headers = { 'user-agent': settings.userAgent, accept: 'text/html, */*', ...jar.headersFor(href) };
    const result = await sender.send(hostname, { method: 'GET', url: href, headers, timeoutMs: settings.timeoutMs });
    const where = hop === 0 ? '' : `redirects to ${href}: `;
    if (result.kind === 'resolverFailed')
      return { status: 'unknown', detail: `${where}cannot resolve the host name: ${result.message}` };
    if (result.kind === 'unknownHost') return { status: 'dead', detail: where + result.message };
    if (result.kind !== 'response') {
      const isUnreachable = result.kind === 'connectionFailed' || result.kind === 'timeout';
      return { status: 'unknown', detail: where + result.message, isUnreachable };
    }
    const { status, setCookies = [] } = result;
    jar.store(href, setCookies);
    const next = nextHop(result, href);
    if (next === undefined) return { status: statusOf(status), detail: `${where}HTTP ${status}` };
    url = next;
  }
  return { status: 'unknown', detail: `more than ${maxRedirects} redirects`, isUnreachable: true };
}

function statusOf(httpStatus: number): Verdict['status'] {
  if (httpStatus === 404 || httpStatus === 410) return 'dead';
  return httpStatus < 300 ? 'ok' : 'unknown';
}
