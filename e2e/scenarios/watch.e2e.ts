// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { BrowserWatch } from '../harness/browser-watch.ts';
import { startBrowser } from '../harness/browser.ts';
import { KeysApi } from '../harness/keys-api.ts';
import { TcpProxy } from '../harness/tcp-proxy.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';
import { startWebSite } from '../harness/web-site.ts';

it('if its node shuts down, an EventSource resumes on another node and misses no change', async ({ skip }) => {
  await using browser = await startBrowser(skip);
  using site = await startWebSite();
  await using cluster = await TestCluster.start({ nodes: 3, shards: 2, set: ['shutdown.lameDuckMs=500'] });
  const [first, second, third] = [0, 1, 2].map((i) => cluster.node(i));
  const portOf = (url = ''): number => Number(new URL(url).port);
  await using balancer = await TcpProxy.open({ host: '127.0.0.1', port: portOf(first?.live) });
  const watch = await BrowserWatch.open(
    await site.open(browser),
    `http://127.0.0.1:${balancer.port}/api/v1/watch?prefix=k`,
  );
  using keys = new KeysApi(third?.grpc ?? '');
  const written: string[] = [];
  /** Each key is written only once, so the watch must report every write. */
  let isWriting = true;
  using _ = { [Symbol.dispose]: () => void (isWriting = false) };
  const writing = (async () => {
    while (isWriting) {
      const key = `k${written.length}`;
      const result = await keys.call({ f: 'put', key, value: key }, key);
      if (result !== 'unknown') written.push(key);
    }
  })();
  await eventually('the first changes', () => watch.count('change') > 50);
  balancer.retarget(portOf(second?.live));
  await first?.terminate();
  await eventually('the EventSource to reconnect', () => watch.count('open') === 2);
  const before = watch.count('change');
  await eventually('further changes', () => watch.count('change') > before + 50);
  isWriting = false;
  await writing;
  const reportedIds = (): ReadonlySet<unknown> => new Set(watch.events.map(({ data }) => data?.['id']));
  await eventually('the last change', () => reportedIds().has(written.at(-1)));
  const last = watch.events.length;
  await eventually('a bookmark', () => watch.events.slice(last).some(({ type }) => type === 'mark'));
  expect(written.filter((key) => !reportedIds().has(key))).toEqual([]);
  expect(watch.count('reset')).toBe(0);
});
