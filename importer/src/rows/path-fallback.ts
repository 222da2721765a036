// SPDX-License-Identifier: Apache-2.0
// The importers add `forwardPath` and `urlTemplate` to rows that do not state them. If such an option cannot be stored,
// it must not fail the import: the row's `fallback` applies instead.
import type { ImportedLink, ImportResult } from '@shortlink/client/api.gen.ts';
import { withWarning } from '../model/source.ts';
import type { SourceRow } from '../model/source.ts';
import { linksOf } from './link-rows.ts';
import type { LinkRow, RowContext } from './link-rows.ts';

export const pathsLost = 'longer paths are not redirected';

/** Like `linksOf`, but applies the fallback to an invalid row, and passes it on to the links. */
export function linksWithFallback(row: SourceRow, context: RowContext): readonly LinkRow[] {
  const { fallback } = row;
  const rows = linksOf(row, context);
  if (fallback === undefined) return rows;
  const { urlTemplate, ...fields } = row.fields ?? {};
  if (fallback === 'withoutPaths' && urlTemplate !== undefined && rows.some(({ link }) => link === undefined))
    return linksOf(withWarning({ ...row, fields }, pathsLost), context);
  return rows.map((one) => (one.link === undefined ? orSkipped(one, fallback) : { ...one, fallback }));
}

export function orSkipped<T extends Pick<ImportResult, 'status'>>(result: T, fallback: SourceRow['fallback']): T {
  return fallback === 'skip' && result.status === 'invalid' ? { ...result, status: 'skipped' } : result;
}

type Send = (links: readonly ImportedLink[]) => Promise<readonly (ImportResult | undefined)[]>;

interface Sent {
  readonly row: LinkRow;
  /** Undefined if the cluster stopped at an earlier conflict. */
  readonly result: ImportResult | undefined;
}

/** Sends the links of the rows, and then again those whose alias or path options were rejected, without them. */
export async function sendWithFallback(rows: readonly LinkRow[], send: Send): Promise<readonly Sent[]> {
  const results = (await send(linksIn(rows))).values();
  const sent = rows.map((row): Sent => {
    if (row.link === undefined) return { row, result: { status: row.status } };
    const result = results.next().value;
    return { row, result: result && orSkipped(result, row.fallback) };
  });
  const retries = sent.map((one) => asCopy(one) ?? withoutPaths(one));
  const links = linksIn(retries);
  if (links.length === 0) return sent;
  const retried = (await send(links)).values();
  return sent.map((first, i) => (retries[i] === undefined ? first : { row: retries[i], result: retried.next().value }));
}

function linksIn(rows: readonly (LinkRow | undefined)[]): readonly ImportedLink[] {
  return rows.map((row) => row?.link).filter((link) => link !== undefined);
}

function withoutPaths({ row, result }: Sent): LinkRow | undefined {
  if (row.link === undefined || row.fallback !== 'withoutPaths' || result?.status !== 'invalid') return undefined;
  if (result.field !== 'forwardPath' && result.field !== 'urlTemplate') return undefined;
  const { forwardPath: _forwardPath, urlTemplate: _urlTemplate, ...link } = row.link;
  return { ...row, link, warnings: [...row.warnings, `${pathsLost}, because ${result.message}`] };
}

function asCopy({ row, result }: Sent): LinkRow | undefined {
  if (row.link === undefined || row.copy?.link === undefined || result?.status !== 'invalid') return undefined;
  const { link, guesses } = row.copy;
  const { source } = row.link;
  return {
    ...row.copy,
    link: { ...link, ...(source && { source }) },
    guesses: { ...guesses, messages: [...(guesses?.messages ?? []), `it is not an alias, because ${result.message}`] },
  };
}
