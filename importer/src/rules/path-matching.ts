// SPDX-License-Identifier: Apache-2.0
// Translates the options with which a product makes a redirect match more than its literal path.
import { namesOf } from '../fields/link-names.ts';
import { isSet } from '../model/cells.ts';
import { withWarning } from '../model/source.ts';
import type { SourceRow } from '../model/source.ts';
import { pathsLost } from '../rows/path-fallback.ts';
import { withoutBraces } from './splats.ts';

/** Applies the options of Cloudflare's bulk redirects. Only a code without a slash can accept longer paths. */
export function withSubpaths(given: SourceRow): SourceRow {
  const { fields = {} } = given;
  const row = isSet(fields.includeSubdomains)
    ? withWarning(given, 'the rule also redirects subdomains, but the link does not')
    : given;
  if (!isSet(fields.subpathMatching) || fields.url === undefined) return row;
  if (namesOf(fields, () => {})[0]?.code?.includes('/') !== false)
    return withWarning(row, `${pathsLost}, because the code is not one path segment`);
  const paths = isSet(fields.preservePathSuffix) ? { forwardPath: 'true' } : { urlTemplate: withoutBraces(fields.url) };
  return { ...row, fields: { ...fields, ...paths }, fallback: 'withoutPaths' };
}

/** Ghost reads `/PATTERN/i` as a pattern that ignores letter case. */
export function ghostRow(row: SourceRow): SourceRow {
  const pattern = /^\/(.+)\/i$/s.exec(row.fields?.code ?? '')?.[1];
  if (pattern === undefined) return row;
  const code = pattern.startsWith('^') ? pattern : pattern.replaceAll('\\/', '/').replace(/^\/?/, '/');
  return withWarning(
    { ...row, fields: { ...row.fields, code } },
    'the flag /i was removed: Ghost ignores letter case in this path, but the link matches only this spelling',
  );
}
