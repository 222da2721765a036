// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleNode } from '../image/bundles.ts';
import { copyBinding, copyNode } from './native.ts';

export interface NativeParts {
  /** The platforms for which the pinned Node.js is included, such as `linux-x64`. */
  readonly platforms: readonly string[];
  /**
   * A directory of custom builds of the RocksDB binding, with one subdirectory per platform. Empty if there are none.
   */
  readonly bindings: string;
  /**
   * If true, a platform without a RocksDB binding is skipped instead of failing the build. On such a platform, only the
   * client commands work.
   */
  readonly isPartial: boolean;
}

/**
 * Builds the package's `lib` directory, which contains the bundles, the RocksDB binding and Node.js. The directory has
 * a temporary name until it is complete.
 */
export async function buildLibrary(
  root: string,
  lib: string,
  { platforms, bindings, isPartial }: NativeParts,
): Promise<void> {
  const part = `${lib}.part`;
  rmSync(part, { recursive: true, force: true });
  copyBinding(root, bindings, join(part, 'rocksdb'));
  for (const platform of platforms) {
    if (!existsSync(join(part, 'rocksdb', 'prebuilds', platform))) {
      if (isPartial) continue;
      throw new Error(
        `RocksDB has no binding for ${platform}: build the binding and pass its directory with --bindings`,
      );
    }
    copyNode(root, platform, join(part, 'runtime', platform));
  }
  await bundleNode(root, part);
  writeFileSync(join(part, 'REVISION'), `${revisionOf(root)}\n`);
  rmSync(lib, { recursive: true, force: true });
  renameSync(part, lib);
}

/** Returns the commit hash, with a `-dirty` suffix if there are uncommitted changes. */
function revisionOf(root: string): string {
  const args = ['describe', '--always', '--exclude=*', '--abbrev=40', '--dirty'];
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : 'unknown';
}
