// SPDX-License-Identifier: Apache-2.0
// The stored form of a shared report.
import { isCount, isObjectOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked, ObjectOf } from '@shortlink/common/shape.ts';

/** Names a link, or else a tag, a campaign or both. A report that names none covers all links of its owner or domain. */
export interface Subject extends ObjectOf<typeof subjectFields> {}
const subjectFields = { code: isOptional(isText), tag: isOptional(isText), utmCampaign: isOptional(isText) };

export interface Report extends Checked<typeof isReport> {}
export const isReport = isObjectOf({
  ...subjectFields,
  /** The name of the only domain whose links are covered. A rename of the domain does not change it. */
  domain: isOptional(isText),
  title: isOptional(isText),
  brandDomain: isOptional(isText),
  /** The parameters of the page's URL. */
  view: isOptional(isText),
  /** Distinguishes the link from a later one with the same code. */
  createRevision: isOptional(isCount),
  /** The owner of the links. Undefined for a tag, campaign or domain of all owners. */
  creatorId: isOptional(isText),
  /** SHA-256 of the token. */
  hash: isText,
  /** The ID of the principal that created the report, or last took it over. */
  issuerId: isText,
  /** The `user:ID` of the person whose address key is the issuer. Their access also keeps the report working. */
  heirId: isOptional(isText),
  createdBy: isText,
  createdAtMs: isCount,
});
