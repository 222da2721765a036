// SPDX-License-Identifier: Apache-2.0
// Serves `/~ready`, the health check for load balancers on the redirect, API and live ports. The path cannot collide
// with a link, because link codes cannot contain a tilde. The main thread decides readiness, and publishes it to the
// other threads in shared memory. These ports may be public, so unlike `/readyz`, the response does not say what the
// node is waiting for.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { uncached } from '@shortlink/common/links/cache-control.ts';
import { endResponse } from './end-response.ts';
import { requestTarget } from './request-target.ts';

/** The path without its leading slash. */
export const readyPath = '~ready';

/** `stale`: the node is not ready, but can serve stale redirects. */
const states = ['unready', 'stale', 'ready'] as const;

export class SharedReadiness {
  readonly memory: Int32Array<SharedArrayBuffer>;

  constructor(memory: Int32Array<SharedArrayBuffer> = new Int32Array(new SharedArrayBuffer(4))) {
    this.memory = memory;
  }

  set(state: (typeof states)[number]): void {
    Atomics.store(this.memory, 0, states.indexOf(state));
  }

  get state(): (typeof states)[number] | undefined {
    return states[Atomics.load(this.memory, 0)];
  }

  /** A load balancer moves only new connections away from a node without a quorum, so that node keeps none open. */
  get closesConnections(): boolean {
    return this.state === 'stale';
  }

  /** Returns the status of a health check with this query string. */
  status(query: string): 200 | 503 {
    const { state } = this;
    const allowsStale = new URLSearchParams(query).get('allow') === 'stale';
    return state === 'ready' || (state === 'stale' && allowsStale) ? 200 : 503;
  }
}

export const readyTexts = { 200: 'ready\n', 503: 'not ready\n' } as const;

/** Responds and returns true if the request is a health check. */
export function serveReady(
  readiness: SharedReadiness | undefined,
  message: IncomingMessage,
  response: ServerResponse,
): boolean {
  if (readiness === undefined || (message.method !== 'GET' && message.method !== 'HEAD')) return false;
  const { path, query } = requestTarget(message.url ?? '/');
  // Accept the same spellings as the redirect port.
  if (!/^\/(?:~|%7[Ee])ready\/*$/.test(path)) return false;
  const status = readiness.status(query);
  const text = readyTexts[status];
  response.writeHead(status, {
    'content-type': 'text/plain',
    'content-length': text.length,
    'cache-control': uncached,
  });
  void endResponse(message, response, text);
  return true;
}
