// SPDX-License-Identifier: Apache-2.0
// Chooses between a folder and an S3 bucket by `objectStore.url`, and applies the other options `objectStore.*`.
import { parseObjectStoreUrl } from '@shortlink/common/object-store-url.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import type { ObjectStore } from '../../ports/object-store.ts';
import { FileObjectStore } from './file-store.ts';
import type { S3Credentials } from './s3-credentials.ts';

/** The options objectStore.*. */
export interface ObjectStoreSettings {
  /** `file:///FOLDER`, `s3://BUCKET` or `s3://BUCKET/PREFIX`. */
  readonly url: string;
  /** URL of the S3 server; empty for Amazon S3. */
  readonly endpoint: string;
  /** Empty: the region that the SDK finds, or us-east-1 where an endpoint is set. */
  readonly region: string;
  /** `auto`: true where an endpoint is set. */
  readonly pathStyle: 'auto' | 'true' | 'false';
  /** A file or a folder (s3-credentials.ts). Empty: the SDK searches, first in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. */
  readonly credentialsFile: string;
  /** Used if there is no file. No option sets them. */
  readonly credentials?: Omit<S3Credentials, 'expiration'> | undefined;
}

/** Opens the store that the options name, without a request to an S3 server. @throws ObjectStoreError */
export async function openObjectStore(settings: ObjectStoreSettings): Promise<ObjectStore> {
  const { url, endpoint, region, pathStyle, credentialsFile } = settings;
  const place = parseObjectStoreUrl(url);
  if ('problem' in place)
    throw new ObjectStoreError('invalid', `objectStore.url ${JSON.stringify(url)} is ${place.problem}`);
  if (place.kind === 'file') return FileObjectStore.open(place.folder);
  // The SDK takes a few hundred milliseconds to load, so it is loaded for S3 only.
  const { S3ObjectStore } = await import('./s3-store.ts');
  return new S3ObjectStore({
    bucket: place.bucket,
    prefix: place.prefix,
    endpoint,
    region,
    pathStyle: pathStyle === 'auto' ? endpoint !== '' : pathStyle === 'true',
    credentialsFile,
    credentials: settings.credentials,
  });
}
