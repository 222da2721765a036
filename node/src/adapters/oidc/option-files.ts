// SPDX-License-Identifier: Apache-2.0
// Reads the files that the `oidc.*` options name. They are read at each use, so they can be replaced without a restart.
import { readFile } from 'node:fs/promises';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { SignInError } from '../../ports/identity-provider.ts';

/** Returns the text of the file, or undefined if the option is not set. @throws SignInError */
export async function readOption(option: string, path: string): Promise<string | undefined> {
  if (path === '') return undefined;
  const text = await readFile(path)
    .then((bytes) => decodeText(bytes).trim())
    .catch(() => '');
  if (text !== '') return text;
  const cause = `The file in ${option} is missing, unreadable or empty.`;
  throw new SignInError('provider', cause, 'An administrator must provide it on every node.');
}
