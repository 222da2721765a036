// SPDX-License-Identifier: Apache-2.0
// Starts a cluster whose links are all in chunks, as nearly all links of a mature cluster are. The nodes start after
// the load, so that its memory use does not count.
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { rowSource } from '../load/rows.ts';
import type { Processes } from '../machine/processes.ts';
import type { Build } from './build.ts';
import { putLeaderFirst } from './leadership.ts';
import { hasAllCopies, loadedStore, openRebuilt, rebuildFrom } from './loaded-store.ts';
import { numberedCsv } from './numbered-links.ts';

interface MaturePlan {
  readonly build: Build;
  readonly nodes: number;
  readonly links: number;
  readonly basePort: number;
  readonly settings: readonly string[];
  /** Environment variables for the nodes. */
  readonly env: Readonly<Record<string, string>>;
  /** Keeps the loaded links. If it already holds them, nothing is loaded. */
  readonly loaded: string;
  /** The directory for the running copy. */
  readonly directory: string;
}

const seed = 53;
const copiesTimeoutMs = 600_000;

/** The leader is the cluster's first node. */
export async function startMatureCluster(processes: Processes, plan: MaturePlan): Promise<TestCluster> {
  const nextRow = rowSource(seed);
  const store = await loadedStore({
    directory: plan.loaded,
    links: plan.links,
    csv: numberedCsv(plan.links, () => nextRow().url),
    settings: [],
    build: plan.build,
  });
  await rebuildFrom(store, plan);
  const cluster = await openRebuilt(processes, plan, plan.env);
  await eventually('the chunk copies', async () => hasAllCopies(cluster), copiesTimeoutMs);
  await putLeaderFirst(cluster);
  return cluster;
}
