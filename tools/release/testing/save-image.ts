// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

export interface SavedImage {
  readonly architecture: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** One record per layer, which maps each file name in the layer's archive to the file's content. */
  readonly layers: readonly Readonly<Record<string, string>>[];
}

/** Writes an archive in the format of `docker save`. */
export function saveImage(path: string, { architecture, labels, layers }: SavedImage): void {
  const directory = mkdtempSync(join(tmpdir(), 'saved-image-'));
  try {
    const names = layers.map((files, i) => {
      const layer = join(directory, `${i}`, 'files');
      write(layer, files);
      execFileSync('tar', ['-cf', join(directory, `${i}`, 'layer.tar'), '-C', layer, ...Object.keys(files)]);
      rmSync(layer, { recursive: true });
      return `${i}/layer.tar`;
    });
    write(directory, {
      'config.json': JSON.stringify({ architecture, config: { Labels: labels ?? null } }),
      'manifest.json': JSON.stringify([{ Config: 'config.json', RepoTags: null, Layers: names }]),
    });
    execFileSync('tar', [
      '-cf',
      path,
      '-C',
      directory,
      'manifest.json',
      'config.json',
      ...layers.map((_, i) => `${i}`),
    ]);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function write(directory: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
}
