// SPDX-License-Identifier: Apache-2.0
// Parses the URL of an object store, which names a directory or a bucket, and rejects invalid ones.
import { checkObjectPrefix } from './object-name.ts';

/** The location of an object store. `folder` is an absolute path, and `prefix` may be empty. */
export type ObjectStoreLocation =
  | { readonly kind: 'file'; readonly folder: string }
  | { readonly kind: 's3' | 'gs'; readonly bucket: string; readonly prefix: string }
  | { readonly kind: 'azure'; readonly account: string; readonly container: string; readonly prefix: string };

/** The URL scheme of a storage service. */
export type BucketService = Exclude<ObjectStoreLocation['kind'], 'file'>;

type Parsed = ObjectStoreLocation | { readonly problem: string };

export const bucketUrlForms = 's3://BUCKET/PREFIX, gs://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX';
export const objectStoreUrlForms = `file:///FOLDER, ${bucketUrlForms}`;

/** The environment variables, or the keys of a Secret, that can hold a service's secret. The first one set is used. */
export const secretNames = {
  s3: ['AWS_SECRET_ACCESS_KEY'],
  gs: ['GOOGLE_CREDENTIALS'],
  azure: ['AZURE_STORAGE_KEY', 'AZURE_STORAGE_SAS_TOKEN'],
} as const satisfies Record<BucketService, readonly string[]>;

const bucketNames = {
  s3: { pattern: /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/, rule: '3 to 63 characters (a-z, 0-9, . and -)' },
  gs: { pattern: /^[a-z0-9][a-z0-9._-]{1,220}[a-z0-9]$/, rule: '3 to 222 characters (a-z, 0-9, ., _ and -)' },
} as const;

/** Returns undefined if the URL does not name a bucket. */
export function bucketServiceOf(url: string): BucketService | undefined {
  return (['s3', 'gs', 'azure'] as const).find((scheme) => url.startsWith(`${scheme}://`));
}

/** Parses the URL. For an invalid URL, `problem` completes the sentence "The URL is …". */
export function parseObjectStoreUrl(url: string): Parsed {
  const [, scheme, authority = '', path = ''] = /^(\w+):\/\/([^/?#]*)(\/[^?#]*)?$/.exec(url) ?? [];
  if (scheme === 'file') return fileLocation(authority, path);
  if (scheme === 'azure') return azureLocation(authority, path);
  if (scheme === 's3' || scheme === 'gs') return bucketLocation(scheme, authority, path);
  return { problem: `not an object store URL: use ${objectStoreUrlForms}` };
}

export function checkObjectStoreUrl(url: string): string | undefined {
  const parsed = parseObjectStoreUrl(url);
  return 'problem' in parsed ? parsed.problem : undefined;
}

type Address = { readonly url: string; readonly endpoint: string };

/** Returns whether two addresses name the same directory, or the same bucket and prefix on one server. */
export function isSameObjectStore(a: Address, b: Address): boolean {
  const text = ({ url, endpoint }: Address): string =>
    JSON.stringify([parseObjectStoreUrl(url), bucketServiceOf(url) === undefined ? '' : endpoint.replace(/\/$/, '')]);
  return text(a) === text(b);
}

function fileLocation(authority: string, path: string): Parsed {
  if (authority !== '') return { problem: 'a file URL with a host: use file:///FOLDER, with three slashes' };
  const directory = decoded(path)?.replace(/\/+$/, '');
  if (directory === undefined || directory.includes('\0'))
    return { problem: 'not a valid file URL: % must be followed by two hexadecimal digits' };
  return directory === '' ? { problem: 'the root directory: use a subdirectory' } : { kind: 'file', folder: directory };
}

function bucketLocation(kind: 's3' | 'gs', bucket: string, path: string): Parsed {
  const { pattern, rule } = bucketNames[kind];
  if (!pattern.test(bucket))
    return { problem: `missing a valid bucket name: use ${rule}, starting and ending with a letter or digit` };
  return withPrefix(path, (prefix) => ({ kind, bucket, prefix }));
}

function azureLocation(account: string, path: string): Parsed {
  const form = 'use azure://ACCOUNT/CONTAINER/PREFIX';
  if (!/^[a-z0-9]{3,24}$/.test(account))
    return { problem: `missing a valid storage account name of 3 to 24 characters (a-z and 0-9): ${form}` };
  const container = /^\/([a-z0-9][a-z0-9-]{1,61}[a-z0-9])(?:\/|$)/.exec(path)?.[1];
  if (container === undefined)
    return { problem: `missing a valid container name of 3 to 63 characters (a-z, 0-9 and -): ${form}` };
  return withPrefix(path.slice(container.length + 1), (prefix) => ({ kind: 'azure', account, container, prefix }));
}

function withPrefix(path: string, locate: (prefix: string) => ObjectStoreLocation): Parsed {
  const prefix = path.slice(1).replace(/\/$/, '');
  const wrong = checkObjectPrefix(prefix);
  return wrong === undefined ? locate(prefix) : { problem: `invalid: its prefix is ${wrong}` };
}

function decoded(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}
