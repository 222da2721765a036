// SPDX-License-Identifier: Apache-2.0
// Helpers for waits that an AbortSignal can cancel.

const abortHandlers = new WeakMap<AbortSignal, Set<() => void>>();

function dispatchAbort(this: AbortSignal): void {
  for (const handler of abortHandlers.get(this) ?? []) handler();
}

/**
 * Listens until the returned function is called. Handlers share one listener, because Node.js 20 warns about more than
 * ten on a signal.
 */
function onAbort(signal: AbortSignal | undefined, handler: () => void): () => void {
  if (signal === undefined) return () => {};
  const handlers = abortHandlers.get(signal) ?? new Set();
  if (handlers.size === 0) signal.addEventListener('abort', dispatchAbort);
  abortHandlers.set(signal, handlers.add(handler));
  return () => {
    handlers.delete(handler);
    if (handlers.size === 0) signal.removeEventListener('abort', dispatchAbort);
  };
}

/** Forwards an abort until the returned function is called. `AbortSignal.any` would require Node.js 20.3. */
export function forwardAbort(signal: AbortSignal | undefined, controller: AbortController): () => void {
  const abort = (): void => controller.abort(signal?.reason);
  if (signal?.aborted === true) abort();
  return onAbort(signal, abort);
}

export async function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const end = (): void => reject(signal.reason as Error);
    signal.addEventListener('abort', end);
    if (signal.aborted) end();
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', end));
  });
}

/** Resolves early when the signal is aborted. */
export async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  await new Promise<void>((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      release();
      resolve();
    };
    const timer = setTimeout(done, ms);
    const release = onAbort(signal, done);
    if (signal?.aborted === true) done();
  });
}
