// SPDX-License-Identifier: Apache-2.0
// Recognizes the fields of a link by the headings that other shorteners and people give them.

/** Each list is in order of preference. Case, spaces and punctuation are ignored. */
const synonyms = {
  url: 'longurl destinationurl originalurl targeturl destination target long longlink originallink fullurl redirecturl redirectto redirect newurl to url link',
  code: 'shortcode code keyword slug slashtag customslug customcode alias backhalf address short path originalpath source from oldurl key',
  shortUrl: 'shorturl shortlink bitlink shortenedurl link url',
  customLink: 'customlink custombitlink customlinks custombitlinks',
  domain: 'domain hostname host domainid',
  title: 'title linktitle name description',
  tags: 'tags tag labels',
  notes: 'notes note description comment comments',
  createdAt: 'createdat datecreated created createddate creationdate createdon timestamp date',
  updatedAt: 'updatedat lastedit lastmodified updated',
  expiresAt: 'expiresat expires expirein expiry expiration expirationdate expirydate expireson validuntil',
  clicks: 'clicks clicksforalltime totalclicks clickcount engagements visits visitcount hits',
  creatorId: 'creatorid creator owner',
  status: 'status',
  disabled: 'disabled isdisabled inactive',
  enabled: 'enabled isenabled active isactive',
  deleted: 'deleted isdeleted deletedat removed',
  expired: 'expired isexpired',
  banned: 'banned isbanned blocked',
  password: 'password passwordprotected haspassword protected',
  passwordHash: 'passwordhash',
  maxVisits: 'maxvisits maxclicks visitlimit clicklimit clickslimit',
  usedVisits: 'usedvisits',
  validFrom: 'validfrom validsince',
  expiredUrl: 'expiredurl expirationurl',
  forwardQuery: 'forwardquery',
  rules: 'rules',
  removedAt: 'removedat',
  removalReason: 'removalreason',
  history: 'history',
} as const;

export type Field = keyof typeof synonyms;
export const fields = Object.keys(synonyms) as readonly Field[];

/** The column index of each field. */
export type Mapping = Readonly<Partial<Record<Field, number>>>;

export function normalizeHeading(heading: string): string {
  // Bitly puts the date of the export in this heading.
  const name = heading.toLowerCase().replace(/^engagements\b.*/s, 'engagements');
  return name.replace(/\(.*/s, '').replaceAll(/[^\p{L}\p{N}]/gu, '');
}

/** Resolves the headings or column numbers that a user gave. */
export function chosenIn(headings: readonly string[], columns: Readonly<Partial<Record<Field, string>>>): Mapping {
  const indexOf = (column: string): number =>
    /^\d*$/.test(column) ? Number(column) - 1 : headings.map(normalizeHeading).indexOf(normalizeHeading(column));
  return Object.fromEntries(Object.entries(columns).map(([field, column]) => [field, indexOf(column)]));
}

/** Completes `chosen`, in which -1 ignores a field. A column is used once, for the first field that accepts it. */
export function mapColumns(headings: readonly string[], chosen: Mapping = {}): Mapping {
  const names = headings.map(normalizeHeading);
  const mapping = { ...chosen };
  for (const field of fields) {
    const used = Object.values(mapping);
    const indexes = synonyms[field].split(' ').map((name) => names.indexOf(name));
    const index = chosen[field] ?? indexes.find((one) => one >= 0 && !used.includes(one)) ?? -1;
    if (index >= 0) mapping[field] = index;
    else delete mapping[field];
  }
  return mapping;
}

export function fieldsOf(cells: readonly string[], mapping: Mapping): Partial<Record<Field, string>> {
  const values: Partial<Record<Field, string>> = {};
  for (const field of fields) {
    const cell = cells[mapping[field] ?? -1];
    if (cell !== undefined && cell !== '') values[field] = cell;
  }
  return values;
}
