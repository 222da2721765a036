// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';

interface Manifest {
  readonly Config: string;
  readonly Layers: readonly string[];
}

interface Config {
  readonly architecture: string;
  readonly config: { readonly Labels?: Readonly<Record<string, string>> | null };
}

/** The location of a file's content: the last layer that wrote the file, and the file's name in that layer. */
interface FileLocation {
  readonly layer: string;
  readonly name: string;
}

const maxOutputBytes = 256 * 1024 * 1024;
const whiteoutPrefix = '.wh.';
const opaqueWhiteout = '.wh..wh..opq';

/**
 * Reads a single-image archive from `docker save`. It does not use Docker, so it works for images of any architecture.
 */
export class ImageArchive implements Disposable {
  readonly architecture: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly #folder = mkdtempSync(join(tmpdir(), 'shortlink-image-'));
  readonly #files = new Map<string, FileLocation>();

  constructor(path: string) {
    tar('-xf', path, '-C', this.#folder);
    const [image, ...others] = this.#json('manifest.json') as readonly Manifest[];
    if (image === undefined || others.length > 0) throw new Error(`${path} must contain exactly one image`);
    const { architecture, config } = this.#json(image.Config) as Config;
    this.architecture = architecture;
    this.labels = config.Labels ?? {};
    for (const layer of image.Layers) this.#addLayer(join(this.#folder, layer));
  }

  /** The paths of all files, without a leading slash. */
  get files(): string[] {
    return [...this.#files.keys()];
  }

  read(path: string): string | undefined {
    const place = this.#files.get(path);
    return place === undefined ? undefined : tar('-xOf', place.layer, place.name);
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true });
  }

  #json(file: string): unknown {
    return JSON.parse(readFileSync(join(this.#folder, file), 'utf8'));
  }

  /** Applies a layer. A layer contains the changed files, plus a whiteout entry for each deleted path. */
  #addLayer(layer: string): void {
    const names = tar('-tf', layer)
      .split('\n')
      .filter((name) => name !== '' && !name.endsWith('/'));
    const whiteouts = names.filter((name) => posix.basename(name).startsWith(whiteoutPrefix));
    for (const whiteout of whiteouts.map((name) => posix.normalize(name))) {
      const directory = posix.dirname(whiteout);
      const deletedPath = whiteout.endsWith(opaqueWhiteout)
        ? directory
        : posix.join(directory, posix.basename(whiteout).slice(whiteoutPrefix.length));
      for (const path of this.files)
        if (path === deletedPath || path.startsWith(`${deletedPath}/`)) this.#files.delete(path);
    }
    for (const name of names) if (!whiteouts.includes(name)) this.#files.set(posix.normalize(name), { layer, name });
  }
}

function tar(...args: readonly string[]): string {
  return execFileSync('tar', args, { encoding: 'utf8', maxBuffer: maxOutputBytes });
}
