// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { releasedTree } from '../../../../compat/tools/released-tree.ts';
import { commitOf } from '../../../../compat/tools/releases.ts';
import type { ReleasedVersion } from '../../../../compat/tools/releases.ts';
import type { ReleasedImages } from '../kubectl/helm-operator.ts';
import { run } from '../kubectl/run.ts';
import { KindCluster } from './kind-cluster.ts';

const buildLimitMs = 15 * 60_000;

/** Builds a release's images with that release's Makefile, and loads them into a kind cluster. */
export async function loadRelease(clusterName: string, version: ReleasedVersion): Promise<ReleasedImages> {
  const tree = await releasedTree(commitOf(version));
  if ('missing' in tree) throw new Error(tree.missing);
  await run('make', ['-C', tree.path, 'images', `TAG=${version}`], { limitMs: buildLimitMs });
  const cluster = defined(await KindCluster.find(clusterName), 'the kind cluster');
  await cluster.load(`shortlink/node:${version}`, `shortlink/operator:${version}`).finally(() => cluster.forget());
  return { path: tree.path, tag: version };
}
