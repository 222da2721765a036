// SPDX-License-Identifier: Apache-2.0

/** The pause before each further attempt. */
const pausesMs = [5000, 30_000];

/**
 * Repeats a download that fails, and throws the error of the last attempt. Package managers exit with the same code for
 * a network failure as for any other, so every failure is repeated.
 */
export async function withRetries<T>(activity: string, attempt: () => Promise<T>): Promise<T> {
  for (const pauseMs of pausesMs) {
    try {
      return await attempt();
    } catch (error) {
      console.warn(`${activity} failed, and is repeated in ${pauseMs / 1000} s: ${String(error)}`);
      await new Promise((resolve) => {
        setTimeout(resolve, pauseMs);
      });
    }
  }
  return attempt();
}
