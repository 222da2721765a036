// SPDX-License-Identifier: Apache-2.0
import type { SeededLink } from '../shortlink/seed-links.ts';

const samples = 500;

/** Checks a sample of the links, so that the benchmark never measures a server that returns wrong redirects. */
export async function checkRedirects(url: string, links: readonly SeededLink[], status = 302): Promise<void> {
  const step = Math.max(1, Math.floor(links.length / samples));
  for (let i = 0; i < links.length; i += step) {
    const link = links[i];
    if (link === undefined) continue;
    const response = await fetch(`${url}/${link.code}`, { redirect: 'manual' });
    await response.body?.cancel();
    const location = response.headers.get('location');
    if (response.status !== status || location !== link.url) {
      throw new Error(`${url}/${link.code} returned ${response.status} ${location}, expected ${status} ${link.url}`);
    }
  }
}
