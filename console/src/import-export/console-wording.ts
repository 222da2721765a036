// SPDX-License-Identifier: Apache-2.0
import { labelOfField, withFieldLabels } from '../text/field-labels.ts';
import { capitalize } from '../text/format.ts';

const fieldList =
  /(?<=(?:differs in|the row changes|keeps its|the row lacks:|of existing links:) )\w+(?: \(\d+\))?(?:, \w+(?: \(\d+\))?)*/g;

/** Messages name the flags of the CLI and the fields of the API, which have labels here. */
export function forConsole(message: string): string {
  return noticeForConsole(withFieldLabels(withListLabels(message)));
}

function withListLabels(message: string): string {
  return message.replaceAll(fieldList, (list) => list.replaceAll(/\w+/g, labelOfField));
}

/** A notice about the whole file can name its headings, which keep their spelling. */
export function noticeForConsole(message: string): string {
  const setting = (_: string, flag: string): string =>
    `set the ${flag.replace('-url', ' URL').replace('-', ' ')} under More settings`;
  const text = withListLabels(message)
    .replaceAll(/pass --columns \w+= to ignore the column/g, 'set the column to None')
    .replaceAll(
      /pass --columns (code|shortUrl)=[^,;]*/g,
      (_, field) => `select it as the ${field === 'code' ? 'code' : 'short URL'}`,
    )
    .replace('; pass --columns forwardPath= to prevent that', '')
    .replace(/pass --team (\S+)/, 'switch to the team $1')
    .replace('pass --sheet to read another', 'select another one above')
    .replace('pass --sheet with its name', 'save it as a separate file')
    .replace(/pass --add-domain HOST to add it, or --domain default to/, 'add it, or')
    .replace('pass --overwrite-edits', 'choose "Overwrite or restore"')
    .replace('pass --keep-status', 'set "Status of the redirects" under More settings')
    .replace('pass --no-forward-query', 'set "Forward the query" to Never')
    .replaceAll(/pass --ignore ("[^"]*"|\d+)/g, 'add $1 to the ignored columns under More settings')
    .replaceAll(/(?:pass|check) --(date-order|encoding|base-url|separator)[^;]*/g, setting);
  // A host name keeps its spelling.
  return /^[\w-]+\.\w/.test(text) ? text : capitalize(text);
}
