// SPDX-License-Identifier: Apache-2.0
import type { LinkInput, LinkOutput } from '../checkers/models/link.ts';
import { eventually } from './wait.ts';

const callTimeoutMs = 10_000;
const retryTimeoutMs = 60_000;

/** The reason that is reported for an unknown outcome when a node marks its redirect as stale. */
export const staleRedirectReason = 'a redirect that is marked as stale';

/** The endpoints for writing and visiting links: a node, or a proxy in front of several nodes. */
export interface LinksTarget {
  readonly api: string;
  readonly redirect: string;
  /** Headers for API requests, such as the token. */
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * Runs one operation on a link through the HTTP API or the redirect listener, adding `headers` to API requests. If the
 * outcome is unknown, it passes the reason to `onUnknown` and returns 'unknown'.
 */
export async function callLink(
  node: LinksTarget,
  input: LinkInput,
  headers: Readonly<Record<string, string>> = {},
  onUnknown: (reason: string) => void = () => {},
): Promise<LinkOutput | 'unknown'> {
  try {
    const result = await execute({ ...node, headers: { ...node.headers, ...headers } }, input);
    if (!isStatus(result)) return result;
    onUnknown(result.isStale === true ? staleRedirectReason : `status ${result.status}`);
  } catch (error) {
    onUnknown(reasonOf(error));
  }
  return 'unknown';
}

/** Returns the error message of a failed request, including the message of its cause. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? `${error.message}: ${error.cause.message}` : error.message;
}

/** The status of a response that does not reveal the link's state. */
interface Status {
  readonly status: number;
  readonly isStale?: boolean;
}

function isStatus(result: LinkOutput | Status): result is Status {
  return 'status' in result;
}

export async function createLink(
  node: LinksTarget,
  body: Readonly<Record<string, unknown>>,
  headers: Record<string, string> = {},
): Promise<Response> {
  return fetch(`${node.api}/api/v1/links`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...node.headers, ...headers },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(callTimeoutMs),
  });
}

/** Requests a code from the redirect listener. Returns the status and the location without following the redirect. */
export async function visit(
  node: LinksTarget,
  code: string,
): Promise<{ readonly status: number; readonly location: string | null }> {
  const { status, location } = await follow(node, code);
  return { status, location };
}

/**
 * Like `visit`, but retries while the node is unavailable, such as during an election.
 * @throws if the node is still unavailable after a generous timeout
 */
export async function visitWithRetry(node: LinksTarget, code: string): ReturnType<typeof visit> {
  let result: Awaited<ReturnType<typeof visit>> | undefined;
  await eventually(
    `a response for ${code}`,
    async () => {
      result = await visit(node, code).catch(() => undefined);
      return result !== undefined && result.status !== 503;
    },
    retryTimeoutMs,
  );
  if (result === undefined) throw new Error('no response');
  return result;
}

/** Like `visit`, but also returns `isStale`, which is true if the node served the redirect without a quorum. */
export async function follow(node: LinksTarget, code: string) {
  const response = await fetch(`${node.redirect}/${code}`, {
    redirect: 'manual',
    signal: AbortSignal.timeout(callTimeoutMs),
  });
  await response.arrayBuffer();
  const { status, headers } = response;
  return { status, location: headers.get('location'), isStale: headers.has('age') };
}

async function execute(node: LinksTarget, input: LinkInput): Promise<LinkOutput | Status> {
  switch (input.f) {
    case 'create': {
      const response = await createLink(node, { url: input.value, code: input.key });
      await response.arrayBuffer();
      if (response.status === 201) return { result: 'ok' };
      return response.status === 409 ? { result: 'conflict' } : { status: response.status };
    }
    case 'get': {
      if (input.through === 'api') return read(node, input.key);
      const { status, location, isStale } = await follow(node, input.key);
      if (isStale) return { status, isStale };
      if (status === 302 && location !== null) return { result: 'ok', value: location };
      return deadOrStatus(status);
    }
    case 'update':
      return change(node, input.key, { method: 'PATCH', body: JSON.stringify({ url: input.value }) });
    case 'delete':
      return change(node, input.key, { method: 'DELETE' });
    case 'restore':
      throw new Error('only the simulator restores links');
  }
}

async function read(node: LinksTarget, code: string): Promise<LinkOutput | Status> {
  const response = await fetch(`${node.api}/api/v1/links/${code}`, {
    headers: { ...node.headers },
    signal: AbortSignal.timeout(callTimeoutMs),
  });
  const body: unknown = await response.json();
  const url = typeof body === 'object' && body !== null ? Reflect.get(body, 'url') : undefined;
  return response.ok && typeof url === 'string' ? { result: 'ok', value: url } : deadOrStatus(response.status);
}

async function change(
  node: LinksTarget,
  code: string,
  request: { readonly method: string; readonly body?: string },
): Promise<LinkOutput | Status> {
  const response = await fetch(`${node.api}/api/v1/links/${code}`, {
    ...request,
    headers: { ...(request.body === undefined ? {} : { 'content-type': 'application/json' }), ...node.headers },
    signal: AbortSignal.timeout(callTimeoutMs),
  });
  await response.arrayBuffer();
  if (response.ok) return { result: 'ok' };
  return deadOrStatus(response.status);
}

function deadOrStatus(status: number): LinkOutput | Status {
  if (status === 404) return { result: 'absent' };
  return status === 410 ? { result: 'gone' } : { status };
}
