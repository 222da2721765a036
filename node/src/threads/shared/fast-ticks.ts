// SPDX-License-Identifier: Apache-2.0
import { createHook } from 'node:async_hooks';

const retained: object[] = [];

/**
 * Keeps `process.nextTick` fast on the calling thread. Sockets and streams call it several times per request.
 *
 * Each call allocates an object with symbol keys. If a full garbage collection finds no such object, V8 discards its
 * hidden class, and permanently switches that allocation to a path that is five times slower. Retaining one object
 * prevents this (ADR 0030).
 */
export function keepTicksFast(): void {
  const init = (_id: number, _type: string, _trigger: number, tick: object): void => void retained.push(tick);
  // Tracking promises would slow down every `await`, even after the hook is disabled.
  const hook = createHook({ init, trackPromises: false }).enable();
  process.nextTick(() => {});
  hook.disable();
}
