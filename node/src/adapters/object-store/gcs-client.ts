// SPDX-License-Identifier: Apache-2.0
// Sends requests to the JSON API of Google Cloud Storage through the SDK's authenticated transport. The SDK's `File`
// methods are not used, because they cannot be aborted at a deadline.
import { Storage } from '@google-cloud/storage';
import type { GaxiosOptions, GaxiosResponse } from '@google-cloud/storage';
import { secretNames } from '@shortlink/common/admin/object-store-url.ts';
import { JWT } from 'google-auth-library';
import type { BucketSettings } from './bucket-calls.ts';
import { parseGoogleKey } from './cloud-secrets.ts';
import { secretClient } from './secret-client.ts';
import type { SecretSettings } from './secret-client.ts';

export interface GcsSettings extends BucketSettings, SecretSettings {
  readonly bucket: string;
  /** Empty for Google's public endpoint. */
  readonly endpoint: string;
}

interface GcsRequest extends Pick<GaxiosOptions, 'method' | 'body' | 'responseType'> {
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

export type GcsClient = (request: GcsRequest) => Promise<GaxiosResponse<unknown>>;

export function newGcsClient(settings: GcsSettings): GcsClient {
  const current = secretClient(settings, secretNames.gs, (secret) => newStorage(settings.endpoint, secret));
  return async ({ path, query = {}, ...request }) => {
    const { apiEndpoint, storageTransport } = current();
    return storageTransport.makeRequest<unknown>({
      ...request,
      url: apiEndpoint + path,
      queryParameters: query,
      // In a resumable upload, status 308 acknowledges a part.
      redirect: 'manual',
    });
  };
}

/** Without a secret, the SDK uses Application Default Credentials, which include workload identity. */
function newStorage(endpoint: string, secret: string | undefined): Storage {
  return new Storage({
    ...(endpoint !== '' && { apiEndpoint: endpoint, useAuthWithCustomEndpoint: true }),
    ...(secret !== undefined && { authClient: keyClient(secret) }),
    // Object requests need no project. Without one, the SDK would run gcloud and query the metadata server.
    projectId: 'unused',
    // `RetryingObjectStore` handles retries, because it can determine whether an earlier attempt succeeded.
    retryOptions: { autoRetry: false },
  });
}

/**
 * The client signs its own tokens (https://google.aip.dev/auth/4111), so it never calls Google's token service. Google's
 * C++ storage client does the same, but only with this scope.
 */
function keyClient(secret: string): JWT {
  const client = new JWT({ ...parseGoogleKey(secret), scopes: ['https://www.googleapis.com/auth/cloud-platform'] });
  client.useJWTAccessWithScope = true;
  return client;
}
