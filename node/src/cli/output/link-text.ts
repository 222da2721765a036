// SPDX-License-Identifier: Apache-2.0
import type { Link } from '@shortlink/client/api.gen.ts';
import { textOf } from '@shortlink/common/cli/json.ts';
import { renderPairs, renderTable } from '@shortlink/common/cli/table.ts';
import { cells } from './cells.ts';

/** A link as `link create`, `link get` and `link update` print it: a line for each field that has a value. */
export function linkText(link: Link): string {
  return renderPairs(Object.fromEntries(Object.entries(link).map(([name, value]) => [name, textOf(value)])));
}

/** Links as `link list` prints them. `cursor` is where the next page begins; undefined at the end. */
export function linkListText(links: readonly Link[], cursor: string | undefined): string {
  const rows = links.map((link) => cells(link.code, link.url, link.expiresAt, link.disabled));
  const table = renderTable(['code', 'url', 'expires', 'disabled'], rows);
  return cursor === undefined ? table : `${table}\nmore: --cursor ${cursor}`;
}
