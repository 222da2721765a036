// SPDX-License-Identifier: Apache-2.0
// The stored form of a shared report.
import { hasFields, isCount, isOptional, isText } from '@shortlink/common/shape.ts';

/** Names a link, or else a tag, a campaign or both. A report that names none covers all links of its owner or domain. */
export interface Subject {
  readonly code?: string | undefined;
  readonly tag?: string | undefined;
  readonly utmCampaign?: string | undefined;
}

export interface Report extends Subject {
  /** The name of the only domain whose links are covered. A rename of the domain does not change it. */
  readonly domain?: string | undefined;
  readonly title?: string | undefined;
  readonly brandDomain?: string | undefined;
  /** The parameters of the page's URL. */
  readonly view?: string | undefined;
  /** Distinguishes the link from a later one with the same code. */
  readonly createRevision?: number | undefined;
  /** The owner of the links. Undefined for a tag, campaign or domain of all owners. */
  readonly creatorId?: string | undefined;
  /** SHA-256 of the token. */
  readonly hash: string;
  /** The ID of the principal that created the report, or last took it over. */
  readonly issuerId: string;
  /** The `user:ID` of the person whose address key is the issuer. Their access also keeps the report working. */
  readonly heirId?: string | undefined;
  readonly createdBy: string;
  readonly createdAtMs: number;
}

export const isReport = hasFields<Report>({
  code: isOptional(isText),
  tag: isOptional(isText),
  utmCampaign: isOptional(isText),
  domain: isOptional(isText),
  title: isOptional(isText),
  brandDomain: isOptional(isText),
  view: isOptional(isText),
  createRevision: isOptional(isCount),
  creatorId: isOptional(isText),
  hash: isText,
  issuerId: isText,
  heirId: isOptional(isText),
  createdBy: isText,
  createdAtMs: isCount,
});
