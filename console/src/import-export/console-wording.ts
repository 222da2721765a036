// SPDX-License-Identifier: Apache-2.0
import { capitalize } from '../text/format.ts';

/** Messages name the flags of the CLI, which are settings here. */
export function forConsole(message: string): string {
  const setting = (_: string, flag: string): string =>
    `set the ${flag.replace('-url', ' URL').replace('-', ' ')} under More settings`;
  const text = message
    .replaceAll(/pass --columns \w+= to ignore the column/g, 'set the column to None')
    .replaceAll(
      /pass --columns (code|shortUrl)=[^,;]*/g,
      (_, field) => `select it as the ${field === 'code' ? 'code' : 'short URL'}`,
    )
    .replace('; pass --columns forwardPath= to prevent that', '')
    .replace(/pass --team (\S+)/, 'switch to the team $1')
    .replace('pass --sheet to read another', 'select another one above')
    .replace('pass --keep-edits', 'choose "Update, but keep edits"')
    .replace('omit --keep-edits', 'choose "Overwrite or restore"')
    .replace('pass --keep-status', 'set "Status of the redirects" under More settings')
    .replace('pass --no-forward-query', 'set "Forward the query" to Never')
    .replaceAll(/pass --ignore ("[^"]*"|\d+)/g, 'add $1 to the ignored columns under More settings')
    .replaceAll(/(?:pass|check) --(date-order|encoding|base-url|separator)[^;]*/g, setting);
  // A host name keeps its spelling.
  return /^[\w-]+\.\w/.test(text) ? text : capitalize(text);
}
