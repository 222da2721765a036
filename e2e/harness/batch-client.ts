// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

export type RowResult =
  | { readonly kind: 'created'; readonly code: string; readonly url: string }
  /** The API rejected this link, with `reason` as the error message. */
  | { readonly kind: 'refused'; readonly reason: string };

interface Attempt {
  readonly results: readonly RowResult[];
  /** The reason to retry the batch, or undefined on success. */
  readonly retryReason: string | undefined;
}

const maxAttempts = 8;
const firstPauseMs = 100;
const timeoutMs = 60_000;

/**
 * Creates a batch of links. If rows fail temporarily or the response is lost, the batch is retried with the same
 * idempotency key. If a row was already created, the retry returns its original result.
 * @throws Error if the last attempt fails.
 */
export async function createBatch(
  api: string,
  links: readonly { readonly url: string }[],
): Promise<readonly RowResult[]> {
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': randomUUID() },
    body: JSON.stringify({ links }),
  };
  let retryReason = '';
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    if (attempt > 0) await sleep(firstPauseMs * 2 ** (attempt - 1));
    const outcome = await send(`${api}/api/v1/links:batch`, request, links.length);
    if (outcome.retryReason === undefined) return outcome.results;
    retryReason = outcome.retryReason;
  }
  throw new Error(`a batch failed ${maxAttempts} times: ${retryReason}`);
}

async function send(url: string, request: RequestInit, rows: number): Promise<Attempt> {
  try {
    const response = await fetch(url, { ...request, signal: AbortSignal.timeout(timeoutMs) });
    const text = await response.text();
    if (response.status === 200) return readResults(text, rows);
    const retryReason = `${response.status} ${text.slice(0, 300)}`;
    if (response.status < 500 && response.status !== 429) throw new BatchRejectedError(retryReason);
    return { results: [], retryReason };
  } catch (error) {
    if (error instanceof BatchRejectedError) throw error;
    return { results: [], retryReason: error instanceof Error ? error.message : String(error) };
  }
}

/** The API rejected the whole batch, so retrying would not help. */
class BatchRejectedError extends Error {}

/**
 * Parses a batch response.
 * @throws Error if the response does not have the documented format.
 */
function readResults(text: string, rows: number): Attempt {
  const parsed = JSON.parse(text) as { readonly results: readonly WireResult[] };
  if (parsed.results.length !== rows)
    throw new BatchRejectedError(`the API returned ${parsed.results.length} results for ${rows} links`);
  const results: RowResult[] = [];
  for (const { status, link, error } of parsed.results) {
    if (status === 201 && link !== undefined) results.push({ kind: 'created', code: link.code, url: link.url });
    else if (status === 422) results.push({ kind: 'refused', reason: error?.detail ?? 'no reason given' });
    else return { results: [], retryReason: `a row returned ${status} ${error?.detail ?? ''}` };
  }
  return { results, retryReason: undefined };
}

interface WireResult {
  readonly status: number;
  readonly link?: { readonly code: string; readonly url: string };
  readonly error?: { readonly detail?: string };
}
