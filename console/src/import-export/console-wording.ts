// SPDX-License-Identifier: Apache-2.0
// Words the importer's remedies as the controls of the import screen, and its fields by their labels.
import type { Field } from '@shortlink/importer/model/headings.ts';
import { describe } from '@shortlink/importer/model/messages.ts';
import type { Change, Message, Problem, Setting, Wording } from '@shortlink/importer/model/messages.ts';
import { withFieldLabels } from '../text/field-labels.ts';
import { capitalize, formatTime } from '../text/format.ts';
import { fieldLabels } from './column-labels.ts';

const instructions: Readonly<Record<Setting, string>> = {
  addDomain: 'add it',
  baseUrl: 'set the base URL under More settings',
  dateOrder: 'set the date order under More settings',
  dropQuery: 'set "Forward the query" to Never',
  encoding: 'set the encoding under More settings',
  idColumn: 'select the column that tells them apart as the external ID',
  keepStatus: 'set "Status of the redirects" under More settings',
  list: 'save it as a separate file',
  mergeDomains: 'merge its links into the default domain',
  overwriteEdits: 'choose "Overwrite or restore"',
  separator: 'set the separator under More settings',
  shortUrlColumn: 'select its column as the short URL',
  timeZone: 'set the time zone under More settings',
  worksheet: 'use the list of worksheets above',
};

function adviceFor(change: Change): string {
  if (typeof change === 'string') return instructions[change];
  if ('team' in change) return `switch to the team ${change.team}`;
  const { columns = {}, ignore = [] } = change;
  const quoted = (column: string): string => (/^\d+$/.test(column) ? column : `"${column}"`);
  const choices = Object.entries(columns).map(([field, column]) => {
    const label = fieldLabels[field as Field] ?? field;
    return `set "${label}" to ${column === '' ? 'None' : `the column ${quoted(column)}`}`;
  });
  const ignored = ignore.map((column) => `add ${quoted(column)} to the ignored columns under More settings`);
  return [...choices, ...ignored].join(' and ');
}

/** A generated or reused code is no cause for a warning here, because the result lists the short URLs. */
export const rowWording: Wording = {
  adviceFor,
  textOf: ({ text, fields, isCodeReport }) =>
    isCodeReport === true ? undefined : withLocalTimes(withFieldLabels(text, fields)),
};

function withLocalTimes(text: string): string {
  return text.replaceAll(/(?<= at )\d{4}-\d\d-\d\dT[\d:.]+Z/g, formatTime);
}

/** A notice can name the headings of the file, which keep their spelling. */
function noticeText({ text, fields, remedies = [] }: Problem): string | undefined {
  // The preview already shows start and end dates in local time.
  if (remedies.some((remedy) => typeof remedy !== 'string' && remedy.change === 'timeZone')) return undefined;
  return fields === undefined ? text : withFieldLabels(text, fields);
}

/** Returns a sentence for each distinct notice that the screen shows. */
export function noticeSentences(notices: readonly Message[]): readonly string[] {
  const texts = new Set(notices.map((notice) => describe(notice, { adviceFor, textOf: noticeText })));
  return [...texts].filter(Boolean).map((text) => `${capitalizeWord(text)}${text.endsWith('.') ? '' : '.'}`);
}

/** A host name keeps its spelling. */
export function capitalizeWord(text: string): string {
  return /^[\w-]+\.\w/.test(text) ? text : capitalize(text);
}
