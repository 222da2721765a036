// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { runDownload } from './download.ts';

/** A file in an npm package. `integrity` is the tarball's hash, as npm reports it. */
interface PackageFile {
  readonly name: string;
  readonly version: string;
  readonly integrity: string;
  readonly file: string;
}

const downloadLimitMs = 600_000;
const maxOutputBytes = 64 * 2 ** 20;

/**
 * Returns the path of the tarball in `directory`, downloading it with npm if it is missing.
 * @throws if the integrity check fails.
 */
export async function fetchTarball(spec: PackageFile, directory: string): Promise<string> {
  const tarball = join(directory, tarballName(spec));
  if (existsSync(tarball) && (await integrityOf(tarball)) === spec.integrity) return tarball;
  mkdirSync(directory, { recursive: true });
  const args = ['pack', `${spec.name}@${spec.version}`, '--pack-destination', directory, '--ignore-scripts', '--json'];
  await runDownload('npm', args, { timeout: downloadLimitMs, maxBuffer: maxOutputBytes });
  const found = await integrityOf(tarball);
  if (found === spec.integrity) return tarball;
  rmSync(tarball, { force: true });
  throw new Error(`${spec.name}@${spec.version} has integrity hash ${found}, expected ${spec.integrity}`);
}

/** Returns the file name that `npm pack` gives the tarball. For a scoped package, the name starts with the scope. */
function tarballName({ name, version }: PackageFile): string {
  return `${name.replace(/^@/, '').replace('/', '-')}-${version}.tgz`;
}

async function integrityOf(file: string): Promise<string> {
  const hash = createHash('sha512');
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  return `sha512-${hash.digest('base64')}`;
}
