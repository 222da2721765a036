// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import type { Dirent } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startS3Server } from './s3-server.ts';

/** An initially empty object store for a test. */
export interface TestStore extends AsyncDisposable {
  readonly url: string;
  /** Options that nodes need besides objectStore.url, as `option=value`. */
  readonly set: readonly string[];
  /** Names of all objects, sorted. */
  names(): readonly string[];
}

/** Creates an object store in a temporary directory. */
export function directoryStore(): TestStore {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-objects-'));
  return {
    url: pathToFileURL(directory).href,
    set: [],
    names: () => filesBelow(directory),
    [Symbol.asyncDispose]: async () => rmSync(directory, { recursive: true, force: true }),
  };
}

/** Starts a real S3 server that stores its objects as files, and returns a bucket on that server. */
export async function s3Store(): Promise<TestStore> {
  const server = await startS3Server('versitygw');
  const { bucket, prefix, endpoint, region, credentialsFile } = server.place('shortlink');
  return {
    url: `s3://${bucket}/${prefix}`,
    set: [
      `objectStore.endpoint=${endpoint}`,
      `objectStore.region=${region}`,
      `objectStore.credentialsFile=${credentialsFile}`,
    ],
    // Search for the bucket's path, because each server has its own directory layout.
    names: () => filesBelow(server.folder).flatMap((name) => name.split(`${bucket}/${prefix}/`)[1] ?? []),
    [Symbol.asyncDispose]: async () => server.stop(),
  };
}

/** Lists the paths of the chunks in the object store that `shortlink dev` keeps in its data directory. */
export function chunkObjectsOf({ data }: { readonly data: string }): string[] {
  const directory = join(data, 'objects');
  const names = filesBelow(directory).filter((name) => name.endsWith('.chunk') && name.includes('chunks/'));
  return names.map((name) => join(directory, name));
}

/** Lists all files that are not hidden. Hidden files belong to uploads in progress. */
function filesBelow(directory: string): string[] {
  return below(directory, '').toSorted();
}

/**
 * Lists a directory. A missing directory is treated as empty, because directories may be removed and recreated during a
 * listing.
 */
function entriesOf(directory: string): Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return [];
  }
}

function below(directory: string, prefix: string): string[] {
  const entries = entriesOf(directory).filter(({ name }) => !name.startsWith('.'));
  return entries.flatMap((entry) => {
    const name = `${prefix}${entry.name}`;
    return entry.isDirectory() ? below(join(directory, entry.name), `${name}/`) : [name];
  });
}
