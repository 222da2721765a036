// SPDX-License-Identifier: Apache-2.0
import type { Link } from '@shortlink/client/api.gen.ts';
import { textOf } from '@shortlink/common/cli/json.ts';
import { renderPairs, renderTable } from '@shortlink/common/cli/table.ts';
import { cells } from './cells.ts';
import { ruleText } from './rule-text.ts';

/** A link as `link create`, `link get` and `link update` print it: a line for each field that has a value. */
export function linkText(link: Link): string {
  const fields = Object.entries(
    link.rules === undefined ? link : { ...link, rules: link.rules.map(ruleText).join('\n') },
  );
  // Further lines of a note are indented, so that they cannot be mistaken for fields.
  const indent = ' '.repeat(Math.max(0, ...fields.map(([name]) => name.length)) + 2);
  const shown = (value: unknown) =>
    Array.isArray(value) ? value.join(', ') : textOf(value)?.replaceAll('\n', `\n${indent}`);
  return renderPairs(Object.fromEntries(fields.map(([name, value]) => [name, shown(value)])));
}

/** Links as `link list` prints them. `cursor` is where the next page begins; undefined at the end. */
export function linkListText(links: readonly Link[], cursor: string | undefined): string {
  const rows = links.map((link) => cells(link.code, link.url, link.expiresAt, link.disabled));
  const table = renderTable(['code', 'url', 'expires', 'disabled'], rows);
  return cursor === undefined ? table : `${table}\nmore: --cursor ${cursor}`;
}
