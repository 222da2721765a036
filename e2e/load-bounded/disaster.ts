// SPDX-License-Identifier: Apache-2.0
import { rmSync } from 'node:fs';
import { runProgram } from '../harness/run-program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { asStream } from '../load-real/cluster/restart.ts';
import type { CreatedLink } from '../load-real/load/link-file.ts';
import { readBack } from '../load-real/load/read-back.ts';
import type { ReadBackResult } from '../load-real/load/read-back.ts';
import { checkpointed } from './bounded-cluster.ts';
import { readOnce } from './read-all.ts';

export interface DisasterPlan {
  readonly cluster: TestCluster;
  readonly storeUrl: string;
  readonly set: readonly string[];
  /** The data directory of the new nodes. */
  readonly folder: string;
  /** The data directory of the old nodes, which `disaster` deletes. */
  readonly oldFolder: string;
  readonly basePort: number;
  readonly links: readonly CreatedLink[];
  readonly onCluster: (cluster: TestCluster) => void;
  readonly onProgress: (label: string, done: number) => void;
}

/** The result of the restore. All durations are measured from the start of the restore. */
export interface Disaster {
  readonly rebuiltMs: number;
  readonly readyMs: number;
  readonly firstResponseMs: number;
  readonly allResponsesMs: number;
  readonly read: ReadBackResult;
}

/** Kills all nodes, deletes their disks, restores the cluster from the bucket and follows every link. */
export async function disaster(plan: DisasterPlan): Promise<Disaster> {
  const { cluster, set, folder: directory, basePort, storeUrl } = plan;
  await checkpointed(cluster);
  await cluster.kill();
  rmSync(plan.oldFolder, { recursive: true });
  const startMs = performance.now();
  const since = (): number => performance.now() - startMs;
  plan.onProgress('rebuilding', 0);
  const where = ['--from', storeUrl, '--data', directory, '--nodes', String(cluster.nodes.length)];
  const settings = set.filter((one) => !one.startsWith('objectStore.url=')).flatMap((one) => ['--set', one]);
  const args = [...where, '--base-port', String(basePort), '--output', 'json', ...settings];
  const { exitCode, err } = await runProgram(['cluster', 'rebuild', ...args]);
  if (exitCode !== 0) throw new Error(`cluster rebuild exited with code ${exitCode}: ${err}`);
  const rebuiltMs = since();
  const rebuilt = await TestCluster.start({ data: directory, nodes: cluster.nodes.length, basePort });
  plan.onCluster(rebuilt);
  const readyMs = since();
  await readBack(asStream(plan.links.slice(0, 1)), {
    redirects: rebuilt.nodes.map(({ redirect }) => redirect),
    listenerOf: () => 0,
    onProgress: () => undefined,
  });
  const firstResponseMs = since();
  const read = await readOnce(rebuilt, plan.links, (done) => plan.onProgress('reading after the rebuild', done));
  return { rebuiltMs, readyMs, firstResponseMs, allResponsesMs: since(), read };
}
