// SPDX-License-Identifier: Apache-2.0
// Finds the HTTP status with which the source redirected. A link keeps it only on request, and
// otherwise follows the cluster's setting.
import type { ImportedLink } from '@shortlink/client/api.gen.ts';
import { settableOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import { isAliasUrl } from '@shortlink/client/link-aliases.gen.ts';
import { cellAt, isOff, isOn } from '../model/cells.ts';
import { advised } from '../model/messages.ts';
import type { Problem } from '../model/messages.ts';
import type { SourceRow } from '../model/source.ts';

const namedStatuses = new Map([
  ['permanent', 301],
  ['temporary', 302],
  ['temp', 302],
  ['seeother', 303],
]);

const compatibleOptions = new Set(['forwardQuery', 'redirectStatus', 'rules']);
/** A link with one of these always redirects with 302, or with 303 after a form. A warning names the first that it has. */
const temporaryOptions = (
  ['password', 'maxVisits', 'confirmVisit', 'validFrom', 'expiredUrl', 'forwardPath', ...settableOptionNames] as const
)
  .filter((name) => !compatibleOptions.has(name))
  .map((name) => (name === 'password' ? 'hasPassword' : name));

/** Reads `301`, `301!`, `301 Moved Permanently` or `permanent`. */
export function redirectStatusOf(cell = ''): number | undefined {
  if (cell === '') return undefined;
  const text = cell.normalize('NFKC').trim().toLowerCase();
  const number = /^(30[12378])(?:[.,]0+)?\D*$/.exec(text)?.[1];
  return number === undefined ? namedStatuses.get(text) : Number(number);
}

/** These headings have other meanings too, so they are not fields. */
export function statusInOtherColumns(
  cells: readonly string[],
  headings: readonly string[],
  unused: readonly { readonly index: number }[],
): number | undefined {
  for (const { index } of unused) {
    const heading = cellAt(headings, index);
    const cell = cellAt(cells, index);
    if (/^(?:is.?)?permanent$/i.test(heading) && (isOn(cell) || isOff(cell))) return isOn(cell) ? 301 : 302;
    const mayBeStatus = /^(?:(?:redirect|response|http).?)?(?:type|code|status.?code)$/i.test(heading);
    const status = mayBeStatus ? redirectStatusOf(cell) : undefined;
    if (status !== undefined) return status;
  }
  return undefined;
}

export interface StatusPolicy {
  readonly keepStatus?: boolean | undefined;
  /** The status of the product that wrote the file. */
  readonly productStatus?: number | undefined;
  readonly onStatusLost: (status: number) => void;
}

/** Returns the `redirectStatus` for a link that has none. */
export function keptStatus(
  { fields = {}, sourceStatus }: SourceRow,
  link: { readonly [Name in keyof ImportedLink]?: ImportedLink[Name] | undefined },
  { keepStatus, productStatus, onStatusLost }: StatusPolicy,
  warn: (message: string) => void,
): number | undefined {
  const status =
    redirectStatusOf(fields.httpStatus) ?? redirectStatusOf(fields.status) ?? sourceStatus ?? productStatus;
  if (status === undefined) return undefined;
  const option = link.rules?.length ? 'rules' : temporaryOptions.find((name) => link[name] !== undefined);
  if (keepStatus !== true) onStatusLost(status);
  else if (option === undefined && !isAliasUrl(link.url)) return status;
  else if (status !== 302) {
    const reason = option === undefined ? 'is an alias' : `has the option ${option}`;
    warn(`the status changes from ${status} to 302, because the link ${reason}`);
  }
  return undefined;
}

export function statusNotices(lost: ReadonlySet<number>): readonly Problem[] {
  if (lost.size === 0) return [];
  const statuses = [...lost].toSorted((a, b) => a - b).join(', ');
  return [
    advised(
      `the links get the cluster's redirect status, which is 302 by default, instead of the source's (${statuses})`,
      'keepStatus',
      'to keep it',
    ),
  ];
}
