// SPDX-License-Identifier: Apache-2.0
import type { Link } from '@shortlink/client/api.gen.ts';
import { textOf } from '@shortlink/common/cli/json.ts';
import { renderPairs, renderTable } from '@shortlink/common/cli/table.ts';
import { cells } from './cells.ts';
import { ruleText } from './rule-text.ts';

/** Formats a link with one line per field that has a value. Its warnings go to standard error instead. */
export function linkText(link: Link): string {
  const fields = Object.entries(
    link.rules === undefined ? link : { ...link, rules: link.rules.map(ruleText).join('\n') },
  ).filter(([name]) => name !== 'warnings');
  const shown = (value: unknown) => (Array.isArray(value) ? value.join(', ') : textOf(value));
  return renderPairs(Object.fromEntries(fields.map(([name, value]) => [name, shown(value)])));
}

/** Formats links for `link list`. `cursor` is the start of the next page, or undefined on the last page. */
export function linkListText(links: readonly Link[], cursor: string | undefined): string {
  const rows = links.map((link) => cells(link.code, urlText(link), link.expiresAt, link.disabled));
  const table = renderTable(['code', 'url', 'expires', 'disabled'], rows);
  return cursor === undefined ? table : `${table}\nmore: --cursor ${cursor}`;
}

/** Formats the destination for a list. An alias shows the status of its target, unless that is active. */
export function urlText({ url, targetStatus = 'active' }: Pick<Link, 'url' | 'targetStatus'>): string {
  return targetStatus === 'active' ? url : `${url} (${targetStatus})`;
}
