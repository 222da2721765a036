// SPDX-License-Identifier: Apache-2.0
// Groups the clicks of links by the destinations and UTM values that the links had for each visit.
import { mayHaveDropped } from '../../../core/statemachine/rows/former-destinations.ts';
import { byUtmField, matchesUtm } from '../../../ports/utm-values.ts';
import type { UtmField } from '../../../ports/utm-values.ts';
import { wasEdited } from '../../click-storage/former-urls.ts';
import type { AttributedLink } from '../../click-storage/former-urls.ts';
import { assumesUtm, idOfTarget, idOfUrl, selectsTargets, utmOfTargets, utmUrlsOf } from '../read/attribution.ts';
import type { TargetSelector } from '../read/attribution.ts';
import { sharesOf } from '../read/shares.ts';
import type { Share } from '../read/shares.ts';

export interface LinkTargets {
  readonly link: AttributedLink;
  /** See `PeriodSums.targetsOf`. */
  readonly targets: readonly Share[];
}

export function utmShares(links: readonly LinkTargets[]): Readonly<Record<UtmField, readonly Share[]>> {
  const all = links.flatMap(({ link, targets }) => {
    const utmOf = utmOfTargets(link);
    return targets.map(({ name, clicks }) => ({ utm: utmOf(name), clicks }));
  });
  return byUtmField((field) => sharesOf(all.map(({ utm, clicks }) => ({ name: utm[field], clicks }))));
}

/** Returns the clicks by `idOfTarget`. */
export function destinationShares(links: readonly LinkTargets[]): readonly Share[] {
  return sharesOf(
    links.flatMap(({ link, targets }) => sharesOf(targets, (name) => idOfTarget(name, idOfUrl(link.url)))),
  );
}

/** Returns the targets whose attribution may be wrong, because they were not recorded and their link has changed. */
export function assumedTargets(links: readonly LinkTargets[]): readonly Share[] {
  return links.flatMap(({ link, targets }) => {
    if (!wasEdited(link)) return [];
    const isAssumed = assumesUtm(link);
    return targets.filter(({ name }) => isAssumed(name));
  });
}

/** Returns whether the selection may be wrong because of `assumedTargets`. */
export function selectsAssumed(selector: TargetSelector, links: readonly LinkTargets[]): boolean {
  return selectsTargets(selector) && assumedTargets(links).length > 0;
}

/** Returns whether the all-time totals of the links may include clicks that the selector rejects. */
export function hasOtherTargets(selector: TargetSelector, links: readonly LinkTargets[]): boolean {
  if (!selectsTargets(selector)) return false;
  return (
    (selector.destination ?? []).length > 0 ||
    links.some(
      ({ link }) => mayHaveDropped(link.formerUrls ?? []) || utmUrlsOf(link).some((url) => !matchesUtm(url, selector)),
    )
  );
}
