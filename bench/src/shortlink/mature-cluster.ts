// SPDX-License-Identifier: Apache-2.0
// Starts a cluster whose links are all in chunks, as nearly all links of a mature cluster are. The nodes start after
// the load, so that its memory use does not count.
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { rowSource } from '../load/rows.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { describeSetup } from '../report/setup.ts';
import type { Build } from './build.ts';
import { putLeaderFirst } from './leadership.ts';
import { hasAllCopies, loadedStore, openRebuilt, rebuildFrom } from './loaded-store.ts';
import { codeOf } from './numbered-links.ts';
import { seedLinks } from './seed-links.ts';
import { startCluster } from './start-cluster.ts';
import { uploadOnce } from './uploads.ts';

interface MaturePlan {
  /** An earlier release, which cannot start from a bulk load. Undefined for this checkout. */
  readonly release: Build | undefined;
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

interface MatureCluster {
  readonly cluster: TestCluster;
  readonly codeOf: (number: number) => string;
}

const seed = 53;
const copiesTimeoutMs = 600_000;

/** The leader is the cluster's first node. */
export async function startMatureCluster(processes: Processes, plan: MaturePlan): Promise<MatureCluster> {
  const mature = await (plan.release === undefined
    ? fromBulkLoad(processes, plan)
    : fromCreates(processes, plan, plan.release));
  await putLeaderFirst(mature.cluster);
  return mature;
}

async function fromBulkLoad(processes: Processes, plan: MaturePlan): Promise<MatureCluster> {
  const nextRow = rowSource(seed);
  const store = await loadedStore({
    directory: plan.loaded,
    links: plan.links,
    urlFor: () => nextRow().url,
    settings: [],
  });
  await rebuildFrom(store, plan);
  const cluster = await openRebuilt(processes, plan, plan.env);
  await eventually('the chunk copies', async () => hasAllCopies(cluster), copiesTimeoutMs);
  return { cluster, codeOf };
}

async function fromCreates(processes: Processes, plan: MaturePlan, build: Build): Promise<MatureCluster> {
  const { nodes, basePort, settings, loaded, directory } = plan;
  const codesFile = join(loaded, 'codes.txt');
  if (!existsSync(codesFile)) writeFileSync(codesFile, (await load(processes, plan, build)).join('\n'));
  cpSync(loaded, directory, { recursive: true });
  processes.setups.add(describeSetup(build.name, settings, process.env));
  const cluster = await TestCluster.open({
    data: directory,
    nodes,
    basePort,
    program: build.program,
    env: plan.env,
    isDetached: true,
  });
  processes.add(async () => cluster.stop());
  const codes = readFileSync(codesFile, 'utf8').split('\n');
  return { cluster, codeOf: (number) => codes[number] ?? '' };
}

async function load(processes: Processes, { nodes, links, basePort, settings, loaded }: MaturePlan, build: Build) {
  rmSync(loaded, { recursive: true, force: true });
  const cluster = await startCluster(processes, { directory: loaded, nodes, basePort, settings, build });
  const leader = await putLeaderFirst(cluster);
  const codes = (await seedLinks(leader, links, seed)).map(({ code }) => code);
  await uploadOnce(leader);
  await untilQuiet(cluster.pids());
  await processes.stopAll();
  return codes;
}
