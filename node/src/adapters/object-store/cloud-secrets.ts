// SPDX-License-Identifier: Apache-2.0
// Parses the secrets of Google Cloud Storage and Azure Blob Storage. Errors never quote their input.
import { ObjectStoreError } from '../../ports/object-store.ts';
import { propertyOf } from './call-failure.ts';

/**
 * Accepts only service account keys. Google's other credential files can name URLs to call and programs to run.
 * @throws ObjectStoreError
 */
export function parseGoogleKey(text: string): Readonly<Record<'email' | 'key' | 'keyId', string>> {
  const invalid = new ObjectStoreError(
    'denied',
    'the Google credentials are not a service account key in JSON format; for other kinds of credentials, set GOOGLE_APPLICATION_CREDENTIALS instead',
  );
  try {
    const json: unknown = JSON.parse(text);
    const field = (name: string): string => {
      const value = propertyOf(json, name);
      if (typeof value !== 'string') throw invalid;
      return value;
    };
    return { email: field('client_email'), key: field('private_key'), keyId: field('private_key_id') };
  } catch {
    throw invalid;
  }
}

/**
 * Accepts an account key or a shared access signature (SAS), also in quotes, in a connection string or in a URL.
 * @throws ObjectStoreError
 */
export function parseAzureSecret(text: string): { readonly accountKey: string } | { readonly sasToken: string } {
  const unquoted = text.replaceAll(/^["']|["']$/g, '');
  const value = /(?:^|;)(?:AccountKey|SharedAccessSignature)=([^;]*)/.exec(unquoted)?.[1] ?? unquoted;
  if (/^[A-Za-z0-9+/]+={0,2}$/.test(value)) return { accountKey: value };
  const sasToken = value.slice(value.indexOf('?') + 1);
  if (/(?:^|&)sig=/.test(sasToken)) return { sasToken };
  throw new ObjectStoreError(
    'denied',
    'the Azure credentials are not an account key, a SAS token or a connection string',
  );
}
