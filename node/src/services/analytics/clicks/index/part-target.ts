// SPDX-License-Identifier: Apache-2.0
// Represents the target of a visit (attribution.ts) and its rule as integers, so that a report creates no text for a link.
import { assert, defined } from '@shortlink/common/assert.ts';
import { hexId } from '../../click-storage/combinations.ts';

/** The IDs are signed, and 0 if absent. */
export interface PartTarget {
  /** A position in `forms`. */
  form: number;
  id: number;
  linkUrlId: number;
  ruleId: number;
}

/** The names of targets, with `#` for each ID. */
const forms = ['#', '#/', '#/#', '?#', '?', '*', '?*'];
const assumedUrlForm = forms.indexOf('?');
export const formCount: number = forms.length;
const hexIds = /[\da-f]{8}/g;

/** V8 stores a signed 32-bit integer without allocating an object. */
export function numberOfId(id: string): number {
  return Number.parseInt(id, 16) | 0;
}

/** `rule` is a `ruleName`, or `omitted`. */
export function partTarget(name: string, rule: string): PartTarget {
  const form = forms.indexOf(name.replaceAll(hexIds, '#'));
  assert(form !== -1, 'a target has a known form');
  const [id = 0, linkUrlId = 0] = name.match(hexIds)?.map(numberOfId) ?? [];
  const [ruleId = 0] = rule.match(hexIds)?.map(numberOfId) ?? [];
  return { form, id, linkUrlId, ruleId };
}

export function targetName({ form, id, linkUrlId }: Omit<PartTarget, 'ruleId'>): string {
  const pattern = defined(forms[form], 'the form of a target');
  return pattern.replace('#', hexId(id)).replace('#', hexId(linkUrlId));
}

/** Like `idOfTarget`. Returns undefined if the destination was omitted. */
export function destinationOf({ form, id }: PartTarget, currentId: number): number | undefined {
  if (form < assumedUrlForm) return id;
  return form === assumedUrlForm ? currentId : undefined;
}
