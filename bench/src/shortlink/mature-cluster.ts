// SPDX-License-Identifier: Apache-2.0
// Starts a cluster whose links are all in chunks, as nearly all links of a mature cluster are. The nodes restart after
// the load, so that its memory use does not count.
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { describeSetup } from '../report/setup.ts';
import type { Build } from './build.ts';
import { putLeaderFirst } from './leadership.ts';
import { seedLinks } from './seed-links.ts';
import { startCluster } from './start-cluster.ts';
import { uploadOnce } from './uploads.ts';

interface MaturePlan {
  readonly build: Build;
  readonly nodes: number;
  readonly links: number;
  readonly basePort: number;
  readonly settings: readonly string[];
  /** Keeps the stopped cluster. If it already holds one, nothing is loaded. */
  readonly loaded: string;
  /** The directory for the running copy. */
  readonly directory: string;
}

const seed = 53;

/** The leader is the cluster's first node. */
export async function startMatureCluster(
  processes: Processes,
  plan: MaturePlan,
): Promise<{ readonly cluster: TestCluster; readonly codes: readonly string[] }> {
  const { build, nodes, basePort, settings, loaded, directory } = plan;
  const codesFile = join(loaded, 'codes.txt');
  if (!existsSync(codesFile)) writeFileSync(codesFile, (await load(processes, plan)).join('\n'));
  cpSync(loaded, directory, { recursive: true });
  processes.setups.add(describeSetup(build.name, settings, process.env));
  const cluster = await TestCluster.open({
    data: directory,
    nodes,
    basePort,
    program: build.program,
    isDetached: true,
  });
  processes.add(async () => cluster.stop());
  await putLeaderFirst(cluster);
  return { cluster, codes: readFileSync(codesFile, 'utf8').split('\n') };
}

async function load(processes: Processes, { build, nodes, links, basePort, settings, loaded }: MaturePlan) {
  rmSync(loaded, { recursive: true, force: true });
  const cluster = await startCluster(processes, { directory: loaded, nodes, basePort, settings, build });
  const leader = await putLeaderFirst(cluster);
  const codes = (await seedLinks(leader, links, seed)).map(({ code }) => code);
  await uploadOnce(leader);
  await untilQuiet(cluster.pids());
  await processes.stopAll();
  return codes;
}
