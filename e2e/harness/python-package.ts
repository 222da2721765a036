// SPDX-License-Identifier: Apache-2.0
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findOnPath } from './debian-package.ts';
import { runDownload } from './download.ts';
import { root } from './program.ts';

/** A package from PyPI, which is installed under node_modules on first use. */
export class PythonPackage {
  /** The value for PYTHONPATH. */
  readonly folder: string;
  readonly #requirements: readonly string[];

  constructor(name: string, version: string, otherRequirements: readonly string[]) {
    this.folder = join(root, 'node_modules', '.cache', `${name}-${version}`);
    this.#requirements = [`${name}==${version}`, ...otherRequirements];
  }

  /** Returns undefined on success, or the reason why the package is unavailable. */
  async install(): Promise<string | undefined> {
    if (findOnPath('python3') === undefined) return 'python3 is not on the PATH';
    if (existsSync(this.folder)) return undefined;
    mkdirSync(dirname(this.folder), { recursive: true });
    const work = mkdtempSync(`${this.folder}-`);
    try {
      const args = ['-m', 'pip', 'install', '--quiet', '--target', work, ...this.#requirements];
      await runDownload('python3', args, { timeout: 3 * 60_000 });
      renameSync(work, this.folder);
      return undefined;
    } catch (error) {
      rmSync(work, { recursive: true, force: true });
      return `pip could not install ${this.#requirements[0]}: ${String(error).trim().split('\n').at(-1)}`;
    }
  }
}
