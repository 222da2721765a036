// SPDX-License-Identifier: Apache-2.0
// Words the importer's remedies as flags.
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import type { Answer, Change, Setting, Wording } from '@shortlink/importer/model/messages.ts';
import type { ImportError, ReadOptions } from '@shortlink/importer/model/source.ts';

const flags: Readonly<Record<Setting, string>> = {
  addDomain: '--add-domain HOST to add it',
  baseUrl: '--base-url',
  dateOrder: '--date-order dmy or mdy',
  dropQuery: '--no-forward-query',
  encoding: '--encoding with the encoding of the file',
  idColumn: '--columns externalId=COLUMN',
  keepStatus: '--keep-status',
  list: '--sheet with its name',
  mergeDomains: '--domain default to merge its links into the default domain',
  overwriteEdits: '--overwrite-edits',
  separator: '--separator',
  shortUrlColumn: '--columns shortUrl=COLUMN',
  timeZone: '--time-zone',
  worksheet: '--sheet',
};

const hints: Readonly<Partial<Record<keyof ReadOptions, string>>> = {
  columns: 'pass --columns FIELD=COLUMN with a heading or a column number, such as url=2',
  separator: 'pass --separator, which can be none',
  sheet: 'pass --sheet with the name of the list to import',
  encoding: 'save the file as UTF-8 ("CSV UTF-8" in Excel), or pass --encoding with a name such as windows-1252',
};

export const cliWording: Wording = { adviceFor: (change) => `pass ${flagsOf(change)}` };

function flagsOf(change: Change): string {
  if (typeof change === 'string') return flags[change];
  if ('team' in change) return `--team ${shellWord(change.team)}`;
  const { columns = {}, ignore = [] } = change;
  // An answer has no character that a shell alters within double quotes.
  const quoted = (column: string): string => (/^\d*$/.test(column) ? column : `"${column}"`);
  const pairs = Object.entries(columns).map(([field, column]) => `${field}=${quoted(column)}`);
  const purpose = pairs.join() === 'code=' ? ' to generate codes' : '';
  return pairs.length > 0 ? `--columns ${pairs.join(',')}${purpose}` : `--ignore ${ignore.map(quoted).join(',')}`;
}

/** Returns advice such as `pass --columns code="Key", or pass --ignore "Key"`. */
export function adviceOf(answers: readonly Answer[]): string {
  return answers.map(cliWording.adviceFor).join(', or ');
}

export function errorText({ message, option, answers }: ImportError): string {
  const advice = answers.length > 0 ? adviceOf(answers) : option && hints[option];
  return advice === undefined ? message : `${message}; ${advice}`;
}
