// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import type { LoadHooks } from '../harness/load-command.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { diskUseOf, memoryUseOf } from './cluster/footprint.ts';
import { measureRestart } from './cluster/restart.ts';
import type { Restart } from './cluster/restart.ts';
import { openUrlStream } from './input/url-stream.ts';
import { LinkFileWriter, readLinkFile } from './load/link-file.ts';
import type { CreatedLink } from './load/link-file.ts';
import { loadLinks } from './load/load-links.ts';
import { readBack } from './load/read-back.ts';
import type { LoadFlags } from './options.ts';
import type { LoadReport, NodeUse } from './report/load-report.ts';

const sampleLinks = 1000;
/** The total number of URLs, including those read from packages and those that are generated. */
const allLinks = 1_815_900;

/** Loads the links, reads them back, and measures time, disk and memory. */
export async function runLoad(flags: LoadFlags, events: LoadHooks): Promise<LoadReport> {
  const directory = join(resolve(flags.data), `run-${process.pid}`);
  mkdirSync(directory, { recursive: true });
  let cluster: TestCluster | undefined;
  try {
    const input = await openUrlStream(join(resolve(flags.data), 'packages'), events.note);
    if (flags.api.length === 0) {
      cluster = await TestCluster.start({
        data: join(directory, 'nodes'),
        nodes: flags.nodes,
        basePort: flags['base-port'],
      });
      events.onStarted(cluster.stop.bind(cluster));
    }
    const apis = cluster?.nodes.map((node) => node.api) ?? flags.api.map(withoutSlash);
    const redirects = cluster?.nodes.map((node) => node.redirect) ?? flags.redirect.map(withoutSlash);

    const linkFile = join(directory, 'links.txt');
    const writer = new LinkFileWriter(linkFile);
    const limit = flags.limit ?? Infinity;
    const expected = Math.min(limit, allLinks);
    const onProgress = (done: number): void => events.progress('creating', done, expected);
    const load = await loadLinks(input.links, writer, { apis, limit, onProgress });
    await writer.close();
    await input.links.return(undefined);

    const read = await readBack(readLinkFile(linkFile), {
      redirects,
      listenerOf: (link) => (link.api + 1) % redirects.length,
      onProgress: (done) => events.progress('reading back', done, load.created),
    });
    const nodes = cluster === undefined ? [] : cluster.nodes.map(useOf);
    const restarts = cluster === undefined ? [] : await restartsOf(cluster, linkFile, load.created, events);
    return {
      created: load.created,
      createdPerSecond: load.created / load.seconds,
      createSeconds: load.seconds,
      duplicates: input.duplicates(),
      urlMeanBytes: load.urlBytes / Math.max(1, load.created),
      refused: Object.fromEntries(load.refused),
      altered: load.altered,
      readBack: { ...read, perSecond: read.read / read.seconds },
      nodes,
      restarts,
    };
  } finally {
    await cluster?.stop();
    if (!flags.keep) rmSync(directory, { recursive: true, force: true });
  }
}

function withoutSlash(url: string): string {
  return url.replace(/\/+$/, '');
}

function useOf(node: TestNode): NodeUse {
  return { name: node.name, disk: diskUseOf(node), memory: memoryUseOf(node) };
}

/** Restarts the first node twice, stopping it first with SIGTERM and then with SIGKILL. */
async function restartsOf(
  cluster: TestCluster,
  linkFile: string,
  links: number,
  events: LoadHooks,
): Promise<Restart[]> {
  const node = defined(cluster.nodes[0], 'the first node');
  const sample = await sampleOf(linkFile, links);
  const restarts: Restart[] = [];
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    events.progress(`restart after ${signal}`, 0, 0);
    restarts.push(await measureRestart(node, signal, sample));
  }
  return restarts;
}

/** Returns evenly spaced links from the file. */
async function sampleOf(linkFile: string, links: number): Promise<CreatedLink[]> {
  const step = Math.max(1, Math.floor(links / sampleLinks));
  const sample: CreatedLink[] = [];
  let index = 0;
  for await (const link of readLinkFile(linkFile)) if (index++ % step === 0) sample.push(link);
  return sample;
}
