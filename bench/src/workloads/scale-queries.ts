// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert, defined } from '@shortlink/common/assert.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { renderTable } from '../report/text.ts';
import { codeOf, creatorOf, urlOf } from '../shortlink/numbered-links.ts';
import { gauge } from '../shortlink/uploads.ts';
import { apiOf, stopwatch, until, whole } from './scale-phase.ts';
import type { Phase, Subject } from './scale-phase.ts';

interface ExportedLink {
  readonly code: string;
  readonly url: string;
}

const exportedMax = 250_000;
const creatorId = creatorOf(0);
/** A complete index of a large store would take hours. */
const awaitedSearchLinks = 2_000_000;
/** How long the scan continues with a full index, which must then evict links instead of growing. */
const evictionMs = 10_000;

/** Exports the first links in code order, and then all links of one creator. */
export async function exportLinks({ plan, cluster }: Subject): ReturnType<Phase> {
  const wanted = Math.min(plan.links, exportedMax);
  let seconds = stopwatch();
  let count = 0;
  let last = '';
  for await (const { code } of exported(cluster.node(0))) {
    assert(code > last, `the export has ${code} after ${last}`);
    last = code;
    if (++count === wanted) break;
  }
  assert(count === wanted, `the export ended after ${count} links`);
  const first = `exported the first ${whole(count)} links at ${whole(count / seconds())} per second`;
  seconds = stopwatch();
  const urls = new Map<string, string>();
  for await (const { code, url } of exported(cluster.node(0), '--creator-id', creatorId)) urls.set(code, url);
  const second = `exported all ${whole(urls.size)} links of one creator in ${seconds().toFixed(1)} s`;
  for (let number = 0; number < plan.links; number++)
    if (creatorOf(number) === creatorId)
      assert(urls.get(codeOf(number)) === urlOf(number), `the export of ${creatorId} lacks ${codeOf(number)}`);
  return [first, second];
}

async function* exported(node: TestNode, ...flags: string[]): AsyncGenerator<ExportedLink> {
  const child = spawn(node.program, ['export', '--api', node.api, ...flags], { stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  try {
    for await (const line of createInterface({ input: child.stdout })) yield JSON.parse(line) as ExportedLink;
    assert((await closed)[0] === 0, 'the export failed');
  } finally {
    child.kill();
  }
}

/** Sends the requests of the console's main screens twice. The first search starts to build the index. */
export async function consoleRequests({ cluster }: Subject): ReturnType<Phase> {
  const api = apiOf(cluster.node(0));
  const code = codeOf(0);
  const list = { includeClicks: true, includeTotal: true, limit: 50 } as const;
  const requests: Readonly<Record<string, () => Promise<boolean>>> = {
    'link list': async () => (await api.searchLinks(list)).links.length > 0,
    'link list by clicks': async () => (await api.searchLinks({ ...list, sort: 'clicks' })).links.length > 0,
    'link list of a creator': async () =>
      (await api.searchLinks({ ...list, creatorId })).links.every((link) => link.creatorId === creatorId),
    'creator index': async () => (await api.listLinks({ creatorId, limit: 50 })).links[0]?.code === code,
    creators: async () => (await api.listCreators({ limit: 1000 })).creators.length > 0,
    link: async () => (await api.getLink({ code })).url === urlOf(0),
    'link history': async () => Boolean(await api.linkHistory({ code })),
    'link statistics': async () => Boolean(await api.getClicks({ code, includePrevious: true })),
    'creator statistics': async () => Boolean(await api.getClicks({ creatorId, top: 10, includePrevious: true })),
    dashboard: async () => Boolean(await api.getClicks({ top: 10, includePrevious: true })),
    trash: async () => Boolean(await api.listTrash()),
    chunks: async () => (await api.listChunks({ limit: 100 })).shards.length > 0,
    shards: async () => (await api.listShards()).shards.length > 0,
  };
  const rows: string[][] = [];
  for (const [name, request] of Object.entries(requests)) {
    const time = async (): Promise<string> => {
      const seconds = stopwatch();
      const outcome = await request().catch(String);
      assert(outcome === true, `${name}: ${outcome || 'the response is wrong'}`);
      return whole(seconds() * 1000);
    };
    rows.push([name, await time(), await time()]);
  }
  return [renderTable(['request', 'first ms', 'second ms'], rows)];
}

/** Waits until one node's index is complete or large. A full index must keep its size, and mark results as incomplete. */
export async function searchLimit({ plan, cluster }: Subject): ReturnType<Phase> {
  const node = cluster.node(0);
  const api = apiOf(node);
  const setting = plan.settings.find((one) => one.startsWith('search.maxLinks='));
  const limit = Number(setting?.split('=')[1] ?? Infinity);
  const indexed = async (): Promise<number> => gauge(node, 'shortlink_node_search_index_links');
  const isComplete = async (): Promise<boolean> => (await gauge(node, 'shortlink_node_search_index_complete')) === 1;
  await api.searchLinks({ limit: 1 });
  const seconds = stopwatch();
  const before = await indexed();
  await until(
    'the search index',
    async () => (await indexed()) >= Math.min(limit, awaitedSearchLinks) || (await isComplete()),
  );
  const perSecond = ((await indexed()) - before) / seconds();
  if (!(await isComplete())) await sleep(evictionMs);
  const count = await indexed();
  assert(count <= limit, `the index has ${count} links, but its limit is ${limit}`);
  const { code } = defined((await api.searchLinks({ limit: 1 })).links[0], 'the newest link');
  const querySeconds = stopwatch();
  const { links, complete } = await api.searchLinks({ q: code });
  assert(
    links.some((link) => link.code === code),
    `a search did not find ${code}`,
  );
  assert(!complete || count >= plan.links, 'a partial index reported complete results');
  const megabytes = statSync(join(node.folder, 'search', 'index.db')).size / 1e6;
  return [
    `${node.name} indexes ${whole(perSecond)} links per second, and keeps ${whole(count)} in ${whole(megabytes)} MB`,
    `a search takes ${whole(querySeconds() * 1000)} ms, and returns complete: ${complete}`,
  ];
}
