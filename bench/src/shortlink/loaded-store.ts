// SPDX-License-Identifier: Apache-2.0
// Keeps bulk-loaded object stores between runs, and starts clusters from copies of them.
import { execFile } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { assert } from '@shortlink/common/assert.ts';
import { withoutAuthentication } from '../../../e2e/harness/command-line.ts';
import { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { Processes } from '../machine/processes.ts';
import { describeSetup } from '../report/setup.ts';
import { defaultBuild } from './build.ts';
import type { Build } from './build.ts';
import { bulkLoad } from './bulk-load.ts';
import type { Loaded } from './bulk-load.ts';
import { gauge } from './uploads.ts';

interface StorePlan {
  /** If this directory already holds a complete load, nothing is loaded. */
  readonly directory: string;
  readonly links: number;
  /** The lines of a CSV file with that many links. */
  readonly csv: Iterable<string>;
  /** Node options for the load, as `option=value`. */
  readonly settings: readonly string[];
  readonly build?: Build;
}

export interface LoadedStore extends Loaded {
  /** The directory of the objects, which must not be changed. */
  readonly objects: string;
}

export interface RebuildPlan {
  /** Receives the volumes, and the cluster's object store in `objects`. */
  readonly directory: string;
  readonly nodes: number;
  readonly basePort: number;
  readonly settings: readonly string[];
  readonly build?: Build;
}

export async function loadedStore({ directory, links, csv, settings, build }: StorePlan): Promise<LoadedStore> {
  const objects = join(directory, 'objects');
  const temporary = join(directory, 'tmp');
  const reportFile = join(directory, 'load.json');
  if (!existsSync(reportFile)) {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(temporary, { recursive: true });
    const env = { ...process.env, TMPDIR: temporary };
    const loaded = await bulkLoad({
      into: pathToFileURL(objects).href,
      csv,
      settings,
      env,
      build,
    });
    writeFileSync(reportFile, JSON.stringify(loaded));
  }
  const report = JSON.parse(readFileSync(reportFile, 'utf8')) as Loaded;
  assert(report.created === links, `${directory} has ${report.created} links instead of ${links}`);
  return { ...report, objects };
}

/** Creates the volumes of a cluster that adopts a copy of the store. */
export async function rebuildFrom(
  store: LoadedStore,
  { directory, nodes, basePort, settings, build = defaultBuild() }: RebuildPlan,
): Promise<void> {
  const objects = join(directory, 'objects');
  linkTree(store.objects, objects);
  const layout = ['--data', directory, '--nodes', String(nodes), '--base-port', String(basePort)];
  const source = ['--from', pathToFileURL(objects).href, '--adopt'];
  const set = settings.flatMap((one) => ['--set', one]);
  await promisify(execFile)(build.program, [
    'cluster',
    'rebuild',
    ...source,
    ...layout,
    ...withoutAuthentication,
    ...set,
  ]);
}

/** Starts the cluster that `rebuildFrom` created. It stops together with the other processes of the workload. */
export async function openRebuilt(
  processes: Processes,
  { directory, nodes, basePort, settings, build = defaultBuild() }: RebuildPlan,
  env?: Readonly<Record<string, string>>,
): Promise<TestCluster> {
  const { program, name } = build;
  processes.setups.add(describeSetup(name, settings, process.env));
  const cluster = await TestCluster.open({ data: directory, nodes, basePort, program, env, isDetached: true });
  processes.add(async () => cluster.stop());
  return cluster;
}

/** Returns whether every node reports that all chunks have the copies that the ring assigns. */
export async function hasAllCopies({ nodes }: TestCluster): Promise<boolean> {
  const ofNodes = async (name: string, label?: string): Promise<number[]> =>
    Promise.all(nodes.map(async (node) => gauge(node, name, label)));
  // A node that has not yet seen every shard reports fewer chunks, and no missing copies for the others.
  const chunks = await ofNodes('shortlink_node_chunks', 'state="retired"');
  if (chunks.some((count) => count === 0 || count !== chunks[0])) return false;
  return (await ofNodes('shortlink_node_chunks_moving')).every((count) => count === 0);
}

/** Within a file system, hard links serve as copies, because a node never changes an object's file in place. */
function linkTree(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  const copy = statSync(from).dev === statSync(to).dev ? linkSync : copyFileSync;
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const paths = [join(from, entry.name), join(to, entry.name)] as const;
    if (entry.isDirectory()) linkTree(...paths);
    else copy(...paths);
  }
}
