// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import type { Build } from '../../histories/drivers/real-node.ts';
import { releasedTree } from '../tools/released-tree.ts';
import { commitOf, levelOf } from '../tools/releases.ts';
import type { ReleasedVersion } from '../tools/releases.ts';

/** Calls `skip` if the release is not in the history of this checkout. */
export async function releasedBuild(version: ReleasedVersion, skip: (reason: string) => never): Promise<Build> {
  const tree = await releasedTree(commitOf(version));
  if ('missing' in tree) return skip(tree.missing);
  return { tree: tree.path, program: join(tree.path, 'node/bin/shortlink'), level: levelOf(version) };
}
