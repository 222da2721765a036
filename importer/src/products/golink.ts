// SPDX-License-Identifier: Apache-2.0
// Translates the destinations of Tailscale's golink. It appends the rest of a path to a plain destination, and evaluates
// any other as a Go template. A template that depends only on `.Path` is evaluated twice here: without a path for `url`,
// and with the placeholder for `urlTemplate`.
import { excerpt } from '../model/source.ts';
import type { ReadOptions, SourceRow } from '../model/source.ts';
import { withoutBraces } from '../rules/splats.ts';

const escapers = '(?:PathEscape|QueryEscape|urlquery)';
const insertion = new RegExp(`^(?:${escapers} )?(\\.|\\.Path)(?: ?\\| ?${escapers})?$`);

export function golinkRow(row: SourceRow, { columns }: ReadOptions): SourceRow {
  const { line, fields } = row;
  const long = fields?.url?.trim();
  if (fields === undefined || !long) return row;
  const warnings = row.warning === undefined ? [] : [row.warning];
  if (fields.code !== fields.code?.toLowerCase())
    warnings.push('the code has capital letters, so it matches only in this spelling');
  const translated = (changes: SourceRow['fields']): SourceRow => ({
    ...row,
    fields: { ...fields, ...changes },
    warning: warnings.length === 0 ? undefined : warnings,
  });
  if (!long.includes('{{')) {
    if (columns?.forwardPath === '') return translated({});
    // golink appends to the end of the text, even if that is a query or a fragment.
    const urlTemplate = `${withoutBraces(long).replace(/\/$/, '')}/{path}`;
    return { ...translated(/[?#]/.test(long) ? { urlTemplate } : { forwardPath: 'true' }), fallback: 'withoutPaths' };
  }
  const [url, urlTemplate] = [evaluate(long, ''), evaluate(long, '{path}')];
  if (url === undefined || urlTemplate === undefined)
    return {
      line,
      problem: `the golink template ${excerpt(long)} does more than insert the path, which is not supported`,
    };
  if (new RegExp(`^[^?#]*\\{\\{[^}]*${escapers}`).test(long) && /^[^?#]*\{path\}/.test(urlTemplate))
    warnings.push('golink encodes slashes in the inserted path, but the link keeps them');
  return translated({ url, urlTemplate });
}

/** Returns undefined unless the template only inserts `.Path`, and tests it with `if` or `with` without nesting. */
function evaluate(template: string, path: string): string | undefined {
  let output = '';
  let block: { readonly isActive: boolean; readonly pathName: string } | undefined;
  // A trim marker removes the white space next to its action.
  const trimmed = template.replaceAll(/(?<!\s)\s*\{\{-(?=\s)/g, '{{').replaceAll(/(?<=\s)-\}\}\s*/g, '}}');
  for (const [i, part] of trimmed.split(/\{\{([^{}]*)\}\}/).entries()) {
    const action = part.replaceAll(/\s+/g, ' ').trim();
    const isActive = block?.isActive ?? true;
    if (i % 2 === 0) {
      if (part.includes('{{')) return undefined;
      if (isActive) output += withoutBraces(part);
    } else if (block === undefined && (action === 'if .Path' || action === 'with .Path')) {
      block = { isActive: path !== '', pathName: action === 'if .Path' ? '.Path' : '.' };
    } else if (block !== undefined && (action === 'else' || action === 'end')) {
      block = action === 'end' ? undefined : { isActive: !isActive, pathName: '.Path' };
    } else if (insertion.exec(action)?.[1] === (block?.pathName ?? '.Path')) {
      if (isActive) output += path;
    } else return undefined;
  }
  return block === undefined ? output : undefined;
}
