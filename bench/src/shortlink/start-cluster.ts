// SPDX-License-Identifier: Apache-2.0
import { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { Launch } from '../../../e2e/harness/test-node.ts';
import type { Processes } from '../machine/processes.ts';
import { describeSetup } from '../report/setup.ts';
import { defaultBuild } from './build.ts';
import type { Build } from './build.ts';

interface ClusterPlan extends Omit<Launch, 'program'> {
  readonly directory: string;
  readonly nodes: number;
  readonly shards?: number;
  readonly basePort: number;
  readonly regions?: string;
  readonly regionDelayMs?: number;
  /** The node options that differ from their defaults, as `option=value`. */
  readonly settings: readonly string[];
  readonly build?: Build;
}

/**
 * Starts a cluster and records its setup for the report. The cluster stops together with the other processes of the
 * workload.
 */
export async function startCluster(
  processes: Processes,
  { directory, settings, build, ...plan }: ClusterPlan,
): Promise<TestCluster> {
  const { program, name, nodeDefaults = [] } = build ?? defaultBuild();
  processes.setups.add(describeSetup(name, settings, process.env));
  const cluster = await TestCluster.start({
    ...plan,
    program,
    data: directory,
    set: [...nodeDefaults, ...settings],
    isDetached: true,
  });
  processes.add(async () => cluster.stop());
  return cluster;
}
