// SPDX-License-Identifier: Apache-2.0
// Finds the links that a corrected import leaves behind. A trial import puts the links of an unknown host on the default
// domain. Once that host is a domain, the same rows create new links, and the earlier ones keep redirecting.
import { splitCode } from '@shortlink/common/links/domains.ts';
import { wasImported } from '@shortlink/common/links/import-mark.ts';
import { readHolders } from '../../shared/code-holders.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { isForeign } from './compare-row.ts';
import { withNotes } from './import-plan.ts';
import type { ImportOptions, Plan } from './import-plan.ts';
import { hasSameCreation } from './local-edits.ts';

/** @throws ServiceError */
export async function withTrialLinks(
  dependencies: ServiceDependencies,
  plans: readonly Plan[],
  options: ImportOptions,
): Promise<readonly Plan[]> {
  const claimed = new Set(plans.map(({ code }) => code));
  const paths = plans.flatMap(({ create, code }) => (create && code ? splitCode(code).path : []));
  const holders = await readHolders(
    dependencies,
    paths.filter((path) => !claimed.has(path)),
    options,
  );
  return plans.map((plan) => {
    const { create, code } = plan;
    if (create === undefined || code === undefined) return plan;
    const holder = holders.get(splitCode(code).path);
    if (holder?.link === undefined || holder.removal !== undefined || isForeign(holder, options)) return plan;
    const { link } = holder;
    if (!wasImported(link) || hasSameCreation(create.given, link) === false) return plan;
    const note = `an earlier import created ${link.code} on the default domain, which still leads to ${link.url}`;
    return withNotes({ ...plan, leftBehind: link.code }, plan.message, note);
  });
}
