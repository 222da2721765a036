// SPDX-License-Identifier: Apache-2.0
import { onTestFinished, vi } from 'vitest';
import { recheckMs } from '../auth/authenticator.ts';

/**
 * Fakes the interval timers that the current test starts from now on. The returned function advances them, so that every
 * subscription rechecks its credentials once.
 */
export function manualRechecks(): () => void {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'], shouldClearNativeTimers: true });
  onTestFinished(() => void vi.useRealTimers());
  return () => void vi.advanceTimersByTime(recheckMs);
}
