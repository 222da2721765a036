// SPDX-License-Identifier: Apache-2.0
// Gives up a large message whose writer has stopped, or sends so little that it only keeps others out.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Clock, Timers } from '../../../ports/clock.ts';
import type { Pieces } from './cut-parts.ts';

/** In this time at least so much must come. The time that the cluster takes for it does not count. */
const windowMs = 60_000;
const windowBytes = 256 * 1024;

/** Passes pieces on. @throws ServiceError timeout */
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
    // A source that still waits for its writer ends only when that does.
    source.return?.().catch(() => undefined);
  }
}

/** Waits for something that a writer is to send. @throws ServiceError timeout */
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
