// SPDX-License-Identifier: Apache-2.0
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { fetchTarball } from '../../../e2e/harness/npm-tarball.ts';
import type { PackageFile } from '../../../e2e/harness/npm-tarball.ts';
import { readTarFile } from '../../../e2e/harness/tar.ts';
import { JsonStringScanner } from './json-strings.ts';

const repositories: PackageFile = {
  name: 'all-the-package-repos',
  version: '2.0.3148',
  integrity: 'sha512-t4Eyvjw40rO1SHldm1kpramQJcgKpWfLxJHRyD85cPnrlfzzo5dS+pnfvsy+evkauV61B2Rkk7yYta1kK6UV4Q==',
  file: 'package/data/packages.json',
};
const looksLikeUrl = /^[a-z][a-z0-9+.-]*:\/\//i;

/**
 * Returns the distinct repository URLs of all npm packages, and keeps the download in `directory`. If there are more
 * than `count`, returns an evenly spaced sample.
 */
export async function realUrls(directory: string, count: number): Promise<readonly string[]> {
  const urls = new Set<string>();
  for await (const url of urlsOf(await fetchTarball(repositories, directory), repositories)) urls.add(url);
  const all = [...urls];
  if (count >= all.length) return all;
  return Array.from({ length: count }, (_, i) => all[Math.floor((i * all.length) / count)] ?? '');
}

/** Returns the URLs of a package, including duplicates. */
async function* urlsOf(tarball: string, spec: PackageFile): AsyncGenerator<string> {
  const scanner = new JsonStringScanner();
  for await (const chunk of readTarFile(gunzipped(tarball), spec.file)) {
    for (const text of scanner.push(chunk)) if (looksLikeUrl.test(text)) yield text;
  }
  for (const text of scanner.end()) if (looksLikeUrl.test(text)) yield text;
}

async function* gunzipped(file: string): AsyncGenerator<Buffer> {
  const gunzip = createGunzip();
  const done = pipeline(createReadStream(file), gunzip).catch((error: unknown) => gunzip.destroy(error as Error));
  try {
    for await (const chunk of gunzip) yield chunk as Buffer;
  } finally {
    gunzip.destroy();
    await done;
  }
}
