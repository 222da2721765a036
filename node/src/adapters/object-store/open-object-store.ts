// SPDX-License-Identifier: Apache-2.0
// Opens a directory or a bucket, depending on `objectStore.url` and the other `objectStore.*` options.
import { parseObjectStoreUrl } from '@shortlink/common/admin/object-store-url.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import type { ObjectStore } from '../../ports/object-store.ts';
import { FileObjectStore } from './file-store.ts';
import type { S3Credentials } from './s3-credentials.ts';

/** The `objectStore.*` options. */
export interface ObjectStoreSettings {
  /** See `parseObjectStoreUrl`. */
  readonly url: string;
  /** The URL of the server. Empty for the service's public endpoint. */
  readonly endpoint: string;
  /** If empty, the SDK's default region is used, or us-east-1 if an endpoint is set. */
  readonly region: string;
  /** For S3, `auto` means true if an endpoint is set. */
  readonly pathStyle: 'auto' | 'true' | 'false';
  /** The path of a credentials file or directory. If empty, credentials come from the environment. */
  readonly credentialsFile: string;
  /** Used if there is no credentials file. No configuration option sets this field. */
  readonly credentials?: Omit<S3Credentials, 'expiration'> | undefined;
  /** Like `credentials`, for Google Cloud Storage and Azure Blob Storage. */
  readonly secret?: string | undefined;
  /** True if the settings come from the `backup.*` options. */
  readonly isBackupStore?: boolean | undefined;
  /**
   * True if the caller only reads. Opening a file-based store then succeeds even while its directory is unavailable.
   */
  readonly isReader?: boolean;
  /** True if a reader treats a missing directory as empty instead of unavailable. */
  readonly mayBeAbsent?: boolean;
  /** True if the store was set up earlier, so that a missing directory is an outage and must not be created. */
  readonly mustExist?: boolean;
}

/** Opens the configured store, without sending any request. @throws ObjectStoreError */
export async function openObjectStore(settings: ObjectStoreSettings): Promise<ObjectStore> {
  const { url, endpoint, region, pathStyle, credentialsFile } = settings;
  const location = parseObjectStoreUrl(url);
  if ('problem' in location)
    throw new ObjectStoreError('invalid', `objectStore.url ${JSON.stringify(url)} is ${location.problem}`);
  if (location.kind === 'file') {
    if (settings.isReader === true) return FileObjectStore.forReading(location.folder, settings.mayBeAbsent);
    return settings.mustExist === true
      ? FileObjectStore.reopen(location.folder)
      : FileObjectStore.open(location.folder);
  }
  // Each SDK takes a few hundred milliseconds and tens of megabytes to load, so only the one in use is loaded.
  if (location.kind === 'azure') {
    const { AzureObjectStore } = await import('./azure-store.ts');
    return new AzureObjectStore({ ...settings, ...location });
  }
  if (location.kind === 'gs') {
    const { GcsObjectStore } = await import('./gcs-store.ts');
    return new GcsObjectStore({ ...settings, ...location });
  }
  const { S3ObjectStore } = await import('./s3-store.ts');
  return new S3ObjectStore({
    bucket: location.bucket,
    prefix: location.prefix,
    endpoint,
    region,
    pathStyle: pathStyle === 'auto' ? endpoint !== '' : pathStyle === 'true',
    credentialsFile,
    credentials: settings.credentials,
    isBackupStore: settings.isBackupStore,
  });
}
