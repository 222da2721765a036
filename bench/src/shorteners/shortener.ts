// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { waitUntilReady } from '../machine/processes.ts';
import type { Processes, ProgramToStart } from '../machine/processes.ts';
import type { SeededLink } from '../shortlink/seed-links.ts';

/** A running server that redirects the links of the benchmark. */
export interface Redirector {
  readonly name: string;
  /** Its top-level processes, including those of its databases. */
  readonly pids: readonly number[];
  readonly redirect: { readonly url: string; readonly status: number };
}

export interface Shortener extends Redirector {
  /** How to create a link with a POST request. `field` is the name of the destination in its JSON body. */
  readonly create: { readonly url: string; readonly headers: Readonly<Record<string, string>>; readonly field: string };
  /** Returns the number of clicks that it has stored for all links. */
  readonly clicks: () => Promise<number>;
}

export interface ShortenerPlan {
  readonly directory: string;
  readonly basePort: number;
  readonly links: readonly SeededLink[];
}

/** Relative to the base port. A node uses the offsets below 600. */
export const portOffsets = { chhotoUrl: 630, kutt: 631, redis: 632, postgres: 633 } as const;
const startTimeoutMs = 120_000;
const batchLinks = 1000;

/** Sends a POST request if there is a body, and a GET request otherwise. @throws Error unless the status is 2xx */
export async function callJson(url: string, headers: Shortener['create']['headers'], body?: object): Promise<unknown> {
  const response = await fetch(url, {
    headers: { accept: 'application/json', 'content-type': 'application/json', ...headers },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  if (!response.ok) throw new Error(`${url} returned ${response.status}: ${await response.text()}`);
  return response.json();
}

export function* batchesOf(links: readonly SeededLink[]): Generator<readonly SeededLink[]> {
  for (let i = 0; i < links.length; i += batchLinks) yield links.slice(i, i + batchLinks);
}

/** Starts a program, and returns its process ID once `healthUrl` responds successfully. */
export async function startServer(processes: Processes, program: ProgramToStart, healthUrl: string): Promise<number> {
  const child = processes.start(program);
  const ready = async (): Promise<boolean> => (await fetch(healthUrl).catch(() => undefined))?.ok === true;
  await waitUntilReady(child, program, { timeoutMs: startTimeoutMs, ready });
  return defined(child.pid, 'a process ID');
}
