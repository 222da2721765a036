// SPDX-License-Identifier: Apache-2.0
import { afterEach, expect, it, vi } from 'vitest';
import { connect } from './index.ts';
import { mayWait } from './waiting.ts';

afterEach(() => void vi.unstubAllGlobals());

it.each(['signal', 'return'])(
  'a watch counts towards the maxWaiting limit until it is stopped (stop method: %s)',
  async (end) => {
    vi.stubGlobal('fetch', async () => new Response('event: mark\nid: 1\ndata: {}\n\n'));
    const stop = new AbortController();
    const nodes = ['http://127.0.0.1'];
    const watch = connect({ nodes, live: nodes }).watch({ keys: ['k'], signal: stop.signal });
    await watch.next();
    expect(mayWait(1)).toBe(false);
    if (end === 'signal') stop.abort();
    else await watch.return(undefined);
    expect(mayWait(1)).toBe(true);
    await watch.next();
    expect(mayWait(0)).toBe(false);
  },
);
