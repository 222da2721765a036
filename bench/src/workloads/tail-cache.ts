// SPDX-License-Identifier: Apache-2.0
// Compares uniform redirects of old links on a node whose cache holds all filters and indexes, and on one whose cache
// holds little more than the top levels. It shares its loaded links with `screens`.
import { join, resolve } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { describeMachine } from '../machine/machine.ts';
import type { Processes } from '../machine/processes.ts';
import { writeSamplingScript } from '../redirects/wrk.ts';
import { renderMachine, renderTable } from '../report/text.ts';
import { loadedStore } from '../shortlink/loaded-store.ts';
import { writeUniformCodes } from '../shortlink/uniform-codes.ts';
import { gauge } from '../shortlink/uploads.ts';
import type { LoadPlan } from './load.ts';
import { oldestLink, ownedCsv } from './owned-links.ts';
import { secondPorts } from './plan.ts';
import {
  describeRounds,
  describeTails,
  ratioOf,
  readRowsOf,
  startLoadedNode,
  tailSizesOf,
} from './shorteners-old-links.ts';
import { rowsOf, runRounds } from './shorteners-rounds.ts';

const smallCache = 'chunks.tailCacheBytes=2MiB';

export async function benchTailCache(plan: LoadPlan, processes: Processes): Promise<{ readonly text: string }> {
  const { directory, links, basePort } = plan;
  plan.progress(`loading ${links} links`);
  const kept = resolve(plan.loaded || directory, `owned-${links}`);
  const store = await loadedStore({ directory: kept, links, csv: ownedCsv(links), settings: [] });
  const restricted = plan.settings.length > 0 ? plan.settings : [smallCache];
  const setups = [
    { name: 'unrestricted', directory: join(directory, 'full'), basePort, settings: [] },
    {
      name: restricted.join(' '),
      directory: join(directory, 'small'),
      basePort: basePort + secondPorts,
      settings: restricted,
    },
  ];
  plan.progress('starting the nodes');
  const all = await Promise.all(
    setups.map(async ({ name, ...setup }) =>
      startLoadedNode(processes, store, name, { ...setup, sample: [oldestLink] }),
    ),
  );
  const nodes = all.map(({ node }) => node);
  // All links but the oldest have numbered codes.
  const files = writeSamplingScript(directory, await writeUniformCodes(directory, links - 1));
  const rounds = await runRounds(plan, all, ({ redirect }) => ({ ...files, url: redirect.url }));
  const cached = await Promise.all(nodes.map(async (node) => gauge(node, 'shortlink_node_chunk_tail_bytes')));
  const rows = [
    ...rowsOf('redirects', rounds),
    ['ratio to unrestricted', ...rounds.map((one) => ratioOf(one, defined(rounds[0], 'the first node')))],
    ['cached filters and indexes, MB', ...cached.map((bytes) => (bytes / 1e6).toFixed(2))],
    ...(await readRowsOf(nodes)),
  ];
  const lines = [
    renderMachine(describeMachine(directory)),
    describeRounds(plan),
    describeTails(await tailSizesOf(defined(nodes[0], 'the first node')), links),
    '',
    renderTable(['', ...all.map(({ name }) => name)], rows),
  ];
  return { text: lines.join('\n') };
}
