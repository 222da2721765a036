// SPDX-License-Identifier: Apache-2.0
import { chmodSync, copyFileSync, cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { billOfMaterials } from './bill/bill.ts';
import type { ReleasedImage } from './bill/bill.ts';
import { debianPackages } from './bill/debian.ts';
import { bindingParts, nodeProgram } from './bill/native.ts';
import { npmBill } from './bill/npm.ts';
import { writeChecksums } from './checksums.ts';
import { architectures, billFile, charts, crdFiles, imageFile, openApiFile, platforms, programs } from './contents.ts';
import { ImageArchive } from './image-archive.ts';
import { imageArguments, reasonsNotARelease } from './origin.ts';
import type { BaseImages } from './origin.ts';
import { run } from './run.ts';
import { versionOf } from './set-version.ts';

export interface Sources extends BaseImages {
  /**
   * A directory written by tools/binding/build.sh, with the RocksDB bindings for both architectures. If this field is
   * undefined, the release build compiles the bindings.
   */
  readonly bindings: string | undefined;
}

/** The package build and the image builds read the RocksDB binding from this directory. */
const bindingDirectory = '.binding';

/**
 * Empties `dist` and builds all release artifacts into it. Returns the reasons why the build does not qualify as a
 * release, or an empty list if it qualifies.
 * @throws Error if a step fails
 */
export async function buildRelease(root: string, { bindings, ...bases }: Sources): Promise<string[]> {
  const version = versionOf(root);
  const reasons = reasonsNotARelease(root, bases);
  const dist = join(root, 'dist');
  rmSync(dist, { recursive: true, force: true });
  mkdirSync(dist);
  const flags = imageArguments(bases, reasons.length === 0);
  if (bindings === undefined) compileBindings(root, flags);
  else if (resolve(root, bindings) !== join(root, bindingDirectory))
    cpSync(bindings, join(root, bindingDirectory), { recursive: true });
  run(root, 'make', 'package', `PLATFORMS=${platforms.join(' ')}`, `BINDINGS=${bindingDirectory}`);
  run(root, 'make', 'krew', `PLATFORMS=${platforms.join(' ')}`);
  for (const chart of charts) run(root, 'helm', 'package', join('charts', chart), '--destination', dist);
  for (const file of crdFiles) copyFileSync(join(root, 'crds', file), join(dist, file));
  copyFileSync(join(root, 'api', openApiFile), join(dist, openApiFile));
  for (const architecture of architectures) {
    run(root, 'make', 'images', `TAG=${version}`, `DOCKER_FLAGS=--platform linux/${architecture} ${flags}`);
    for (const program of programs) {
      const file = join(dist, imageFile(program, version, architecture));
      run(root, 'docker', 'save', '--output', file, `shortlink/${program}:${version}`);
      // Docker creates the file with owner-only permissions.
      chmodSync(file, 0o644);
    }
  }
  const bill = billOfMaterials({
    version,
    npm: npmBill(root),
    node: nodeProgram(process.versions),
    binding: bindingParts(join(root, bindingDirectory)),
    images: releasedImages(dist, version),
  });
  writeFileSync(join(dist, billFile(version)), `${JSON.stringify(bill, undefined, 2)}\n`);
  await writeChecksums(dist);
  return reasons;
}

/**
 * Compiles the RocksDB bindings in a Debian container, because other distributions, such as Ubuntu, have no arm64
 * libraries in their default package sources.
 */
function compileBindings(root: string, flags: string): void {
  const build = ['build', ...flags.split(' '), '--build-arg=BINDING_BUILD=always', '--target=binding'];
  rmSync(join(root, bindingDirectory), { recursive: true, force: true });
  for (const architecture of architectures) {
    const output = [`--platform=linux/${architecture}`, `--output=${bindingDirectory}`];
    run(root, 'env', 'DOCKER_BUILDKIT=1', 'docker', ...build, ...output, '.');
  }
}

function releasedImages(dist: string, version: string): ReleasedImage[] {
  return programs.flatMap((program) =>
    architectures.map((architecture) => {
      using image = new ImageArchive(join(dist, imageFile(program, version, architecture)));
      const release = /^VERSION_ID="?(\d+)/m.exec(image.read('etc/os-release') ?? '')?.[1];
      const status = image.read('var/lib/dpkg/status');
      if (release === undefined || status === undefined)
        throw new Error(`cannot read the Debian release or package list from the ${program} image`);
      return { program, architecture, debian: debianPackages(status, release) };
    }),
  );
}
