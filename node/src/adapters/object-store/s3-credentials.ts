// SPDX-License-Identifier: Apache-2.0
// Reads the S3 credentials in `objectStore.credentialsFile`, and reloads them when they change.
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import { readTogether, versionOf } from '../system/file-snapshot.ts';

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  /** The SDK requests new credentials before this time. */
  readonly expiration: Date;
}

/**
 * The SDK normally caches credentials until five minutes before they expire. An expiry in the past makes it reload them
 * before every request.
 */
const alreadyExpired = new Date(0);

/** The keys in a credentials file. In upper case, they are the file names in a credentials directory. */
const names = ['aws_access_key_id', 'aws_secret_access_key', 'aws_session_token'] as const;

/**
 * Reads credentials from the [default] section of an AWS CLI credentials file, or from a directory with one file per
 * value, such as a mounted Kubernetes Secret. The files are checked before every request and reloaded if they have
 * changed, so keys can be rotated without a restart.
 */
export class CredentialsFile {
  readonly #path: string;
  #version = '';
  #credentials: S3Credentials | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** @throws ObjectStoreError `denied`. Its message never includes the file's contents. */
  read(): S3Credentials {
    try {
      const isDirectoryPath = statSync(this.#path).isDirectory();
      const paths = isDirectoryPath ? names.map((name) => join(this.#path, name.toUpperCase())) : [this.#path];
      if (this.#credentials === undefined || versionOf(paths) !== this.#version) {
        const { version, contents } = readTogether(paths);
        const texts = contents.map((bytes) => bytes && decodeText(bytes));
        this.#credentials = this.#parse(
          isDirectoryPath ? directoryValues(texts) : defaultSection(texts[0] ?? ''),
          isDirectoryPath,
        );
        this.#version = version;
      }
      return this.#credentials;
    } catch (error) {
      if (error instanceof ObjectStoreError) throw error;
      const reason = error instanceof Error ? error.message : String(error);
      throw new ObjectStoreError('denied', `cannot read the credentials: ${reason}`, { cause: error });
    }
  }

  #parse(values: ReadonlyMap<string, string>, isDirectoryPath: boolean): S3Credentials {
    const [accessKeyId, secretAccessKey, sessionToken] = names.map((name) => values.get(name));
    if (accessKeyId === undefined || secretAccessKey === undefined) {
      const wanted = isDirectoryPath
        ? 'the files AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY'
        : 'aws_access_key_id = … and aws_secret_access_key = …, at the top level or under [default]';
      throw new ObjectStoreError('denied', `${this.#path} must contain ${wanted}`);
    }
    return {
      accessKeyId,
      secretAccessKey,
      ...(sessionToken === undefined ? {} : { sessionToken }),
      expiration: alreadyExpired,
    };
  }
}

/** Trims each value, because a Secret that was created from a file often ends with a line break. */
function directoryValues(texts: readonly (string | undefined)[]): Map<string, string> {
  return new Map(
    names.flatMap((name, i) => {
      const text = texts[i]?.trim() ?? '';
      return text === '' ? [] : [[name, text] as const];
    }),
  );
}

/** Reads the `key = value` lines before the first section and in [default]. */
function defaultSection(text: string): Map<string, string> {
  const values = new Map<string, string>();
  let isDefault = true;
  for (const line of text.split('\n').map((raw) => raw.trim())) {
    const section = /^\[(.*)\]$/.exec(line)?.[1];
    if (section !== undefined) isDefault = section.trim() === 'default';
    const at = line.indexOf('=');
    if (!isDefault || at < 1 || line.startsWith('#') || line.startsWith(';')) continue;
    const value = line.slice(at + 1).trim();
    if (value !== '') values.set(line.slice(0, at).trim().toLowerCase(), value);
  }
  return values;
}
