// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { copyNode } from '../package/native.ts';
import { versionOf } from '../release/set-version.ts';
import { bundlePlugin } from './bundle.ts';
import { manifestOf } from './manifest.ts';
import type { PluginArchive } from './manifest.ts';

/**
 * Writes the krew manifest and one plugin archive per platform to `dist`. Each archive includes the pinned Node.js. The
 * manifest expects the archives to be published under `url`.
 * @returns a summary line for each file
 */
export async function makeArchives(root: string, platforms: readonly string[], url: string): Promise<string[]> {
  const dist = join(root, 'dist');
  const content = mkdtempSync(join(tmpdir(), 'shortlink-krew-'));
  mkdirSync(dist, { recursive: true });
  try {
    const licenses = await bundlePlugin(root, join(content, 'kubectl-shortlink.mjs'));
    writeFileSync(join(content, 'LICENSES-npm'), licenses);
    copyFileSync(join(root, 'LICENSE'), join(content, 'LICENSE'));
    copyFileSync(join(import.meta.dirname, 'kubectl-shortlink'), join(content, 'kubectl-shortlink'));
    const version = versionOf(root);
    const archives = platforms.map((platform): PluginArchive => {
      copyNode(root, platform, content);
      renameSync(join(content, 'LICENSE'), join(content, 'LICENSE-node'));
      copyFileSync(join(root, 'LICENSE'), join(content, 'LICENSE'));
      const file = `kubectl-shortlink-${version}-${platform}.tar.gz`;
      execFileSync('tar', ['-czf', join(dist, file), '-C', content, ...readdirSync(content)]);
      const bytes = readFileSync(join(dist, file));
      return { platform, file, bytes: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') };
    });
    writeFileSync(join(dist, 'shortlink.yaml'), manifestOf(version, url, archives));
    return [...archives.map(({ file, bytes }) => `dist/${file}: ${Math.round(bytes / 1e6)} MB`), 'dist/shortlink.yaml'];
  } finally {
    rmSync(content, { recursive: true });
  }
}
