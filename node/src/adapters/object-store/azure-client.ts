// SPDX-License-Identifier: Apache-2.0
// Configures the Azure SDK's client for one container: endpoint, credentials and retries.
import { AnonymousCredential, ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
import { secretNames } from '@shortlink/common/admin/object-store-url.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import type { BucketSettings } from './bucket-calls.ts';
import { parseAzureSecret } from './cloud-secrets.ts';
import { secretClient } from './secret-client.ts';
import type { SecretSettings } from './secret-client.ts';

export interface AzureSettings extends BucketSettings, SecretSettings {
  readonly account: string;
  readonly container: string;
  /** Empty for the account's endpoint in the public Azure cloud. */
  readonly endpoint: string;
  /** Whether the path starts with the account. `auto` means that it does, unless the host name starts with it. */
  readonly pathStyle: 'auto' | 'true' | 'false';
}

/** Returns a function that provides the client for the current credentials. */
export function newAzureClient(settings: AzureSettings): () => Promise<ContainerClient> {
  const url = containerUrl(settings);
  // `RetryingObjectStore` handles retries, because it can determine whether an earlier attempt succeeded.
  const options = { retryOptions: { maxTries: 1 } };
  return secretClient(settings, secretNames.azure, async (text) => {
    if (text === undefined) {
      if (!url.startsWith('https:'))
        throw new ObjectStoreError(
          'denied',
          `${url} needs an account key or a SAS token, because identities require https`,
        );
      const { DefaultAzureCredential } = await import('@azure/identity');
      return new ContainerClient(url, new DefaultAzureCredential(), options);
    }
    const secret = parseAzureSecret(text);
    return 'sasToken' in secret
      ? new ContainerClient(`${url}?${secret.sasToken}`, new AnonymousCredential(), options)
      : new ContainerClient(url, new StorageSharedKeyCredential(settings.account, secret.accountKey), options);
  });
}

export function containerUrl({ account, container, endpoint, pathStyle }: AzureSettings): string {
  if (endpoint === '') return `https://${account}.blob.core.windows.net/${container}`;
  const { origin, hostname } = new URL(endpoint);
  const isInPath = pathStyle === 'auto' ? !hostname.startsWith(`${account}.`) : pathStyle === 'true';
  return isInPath ? `${origin}/${account}/${container}` : `${origin}/${container}`;
}
