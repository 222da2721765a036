// SPDX-License-Identifier: Apache-2.0
// Aborts stalled or very slow uploads, so that they cannot occupy an upload slot indefinitely.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Clock, Timers } from '../../../../ports/clock.ts';
import type { Pieces } from './split-parts.ts';

/** The minimum upload rate, as bytes per window. Time spent waiting for the cluster is excluded. */
const windowMs = 60_000;
const windowBytes = 256 * 1024;

/** Forwards pieces while enforcing the minimum rate. @throws ServiceError timeout */
export async function* withMinimumRate(
  pieces: Pieces,
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
): AsyncGenerator<Uint8Array> {
  const source = pieces[Symbol.asyncIterator]();
  let leftMs = windowMs;
  let bytes = 0;
  try {
    for (;;) {
      const startedMs = clock.monotonicMs();
      const next = await withIdleTimeout(source.next(), timers, leftMs);
      if (next.done === true) return;
      leftMs -= clock.monotonicMs() - startedMs;
      bytes += next.value.length;
      if (bytes >= windowBytes) [leftMs, bytes] = [windowMs, 0];
      else if (leftMs <= 0) throw tooSlow();
      yield next.value;
    }
  } finally {
    // Do not await `source.return()`. If the source is waiting for data from the client, the call does not complete
    // until that data arrives.
    source.return?.().catch(() => undefined);
  }
}

/** Waits a limited time for data from the client. @throws ServiceError timeout */
export async function withIdleTimeout<T>(work: Promise<T>, timers: Timers, limitMs = windowMs): Promise<T> {
  const { promise, reject } = Promise.withResolvers<never>();
  const cancel = timers.after(limitMs, () => reject(tooSlow()));
  try {
    return await Promise.race([work, promise]);
  } finally {
    cancel();
  }
}

function tooSlow(): ServiceError {
  return new ServiceError('timeout', 'the message upload was too slow and was aborted');
}
