// SPDX-License-Identifier: Apache-2.0
// Finds the secret for Google Cloud Storage or Azure Blob Storage, and replaces the SDK's client when it changes.
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import { readTogether, versionOf } from '../system/file-snapshot.ts';

export interface SecretSettings {
  /** A file that holds the secret, or a directory with such a file, such as a mounted Kubernetes Secret. May be empty. */
  readonly credentialsFile: string;
  /** Used if there is no credentials file. It takes precedence over environment variables. */
  readonly secret?: string | undefined;
}

/**
 * Returns a function that provides the client for the current secret. `names` are the file names in a credentials
 * directory, and the names of the environment variables. `create` receives undefined, for workload identity, only if no
 * secret is configured: an unusable credentials file is an error.
 */
export function secretClient<T>(
  { credentialsFile, secret }: SecretSettings,
  names: readonly string[],
  create: (secret: string | undefined) => T,
): () => T {
  let client: T | undefined;
  if (credentialsFile === '')
    return () => (client ??= create(firstValue([secret, ...names.map((name) => process.env[name])])));
  let loadedVersion = '';
  return () => {
    try {
      const isDirectory = statSync(credentialsFile).isDirectory();
      const paths = isDirectory ? names.map((name) => join(credentialsFile, name)) : [credentialsFile];
      if (client !== undefined && versionOf(paths) === loadedVersion) return client;
      const { version, contents } = readTogether(paths);
      const value = firstValue(contents.map((bytes) => bytes && decodeText(bytes)));
      if (value === undefined)
        throw new Error(
          `${credentialsFile} ${isDirectory ? `must contain the file ${names.join(' or ')}` : 'is empty'}`,
        );
      client = create(value);
      loadedVersion = version;
      return client;
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new ObjectStoreError('denied', `cannot read the credentials: ${reason}`);
    }
  };
}

function firstValue(texts: readonly (string | undefined)[]): string | undefined {
  return texts.map((text) => text?.trim()).find((text) => text !== undefined && text !== '');
}
