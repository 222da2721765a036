// SPDX-License-Identifier: Apache-2.0
// Compares uniform redirects of links in chunks with a release. The release loads the links, because this checkout can
// open its data, and each version then serves them from one node.
import { join, resolve } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import type { ReleasedVersion } from '../../../compat/tools/releases.ts';
import type { Processes } from '../machine/processes.ts';
import { writeSamplingScript } from '../redirects/wrk.ts';
import type { Comparison, Contender } from '../report/comparison.ts';
import { defaultBuild, releaseBuild } from '../shortlink/build.ts';
import { loadedStore } from '../shortlink/loaded-store.ts';
import { numberedCsv, urlOf } from '../shortlink/numbered-links.ts';
import { writeUniformCodes } from '../shortlink/uniform-codes.ts';
import type { LoadPlan } from './load.ts';
import { secondPorts } from './plan.ts';
import { startLoadedNode } from './shorteners-old-links.ts';
import { runRounds } from './shorteners-rounds.ts';
import type { Rounds } from './shorteners-rounds.ts';

export type OldLinksPlan = Omit<LoadPlan, 'settings'>;

export const oldLinksRow = 'old links';

export async function compareOldLinks(
  plan: OldLinksPlan,
  release: ReleasedVersion,
  processes: Processes,
): Promise<Comparison> {
  const { directory, links, basePort } = plan;
  const released = await releaseBuild(release);
  plan.progress(`loading ${links} links`);
  const store = await loadedStore({
    directory: resolve(plan.loaded || directory, `links-${links}-${release}`),
    links,
    csv: numberedCsv(links, urlOf),
    settings: [],
    build: released,
  });
  const versions = [
    { name: 'this checkout', build: defaultBuild() },
    { name: `release ${release}`, build: released },
  ];
  const nodes = await Promise.all(
    versions.map(async ({ name, build }, i) => {
      const location = { directory: join(directory, `old-${i}`), basePort: basePort + i * secondPorts };
      return startLoadedNode(processes, store, name, { ...location, settings: [], build });
    }),
  );
  const files = writeSamplingScript(directory, await writeUniformCodes(directory, links));
  const rounds = await runRounds(plan, nodes, ({ redirect }) => ({ ...files, url: redirect.url }));
  await Promise.all(nodes.map(async ({ node }) => node.kill()));
  const [ours, peer] = nodes.map(({ name }, i) => contenderOf(name, defined(rounds[i], 'the rounds of a node')));
  return { workload: oldLinksRow, clients: plan.connections, ours: defined(ours, 'a result'), peer, aim: 0.95 };
}

function contenderOf(name: string, { measured }: Rounds): Contender {
  const rounds = measured.map(({ requestsPerSecond, cpuMicros, p50Ms, p99Ms, failures }) => ({
    opsPerSecond: requestsPerSecond,
    p50Ms,
    p99Ms,
    failures,
    serverCores: (requestsPerSecond * cpuMicros) / 1e6,
    loadCores: undefined,
  }));
  return { name, durable: '', clients: 'wrk requests old links uniformly from one node', rounds };
}
