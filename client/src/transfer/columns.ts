// SPDX-License-Identifier: Apache-2.0
// Recognizes the fields of a link by the headings that other shorteners and people give them.
import { isSet } from './cells.ts';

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
function mapColumns(headings: readonly string[], chosen: Mapping): Mapping {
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

/** Matches the headings of the fields that restrict access. */
const restrictions: Readonly<Partial<Record<Field, RegExp>>> = {
  password: /passw|^(?:is)?protect/,
  passwordHash: /^passwordhash$/,
  deleted: /^(?:is)?(?:delet|removed)/,
  banned: /^(?:is)?(?:banned|blocked|suspended)/,
  disabled: /^(?:is)?(?:disabled|inactive|deactivated)/,
  expired: /^(?:is|has)?expired$/,
  expiresAt: /^(?:link|date)?expir(?!ed$)|^valid(?:until|to|through)/,
  validFrom: /^valid(?:from|since)/,
  maxVisits: /^max(?:imum)?(?:click|visit|use)|^(?:click|visit|use)s?limit/,
  usedVisits: /^usedvisits$/,
  status: /^(?:link)?status$/,
  enabled: /^(?:is)?(?:enabled|active)$/,
};

function isRestriction(field: Field): boolean {
  return field in restrictions;
}

/** Further columns of restricting fields, which count if the mapped column is not set. */
type Fallbacks = readonly (readonly [field: Field, index: number])[];

export interface Columns {
  readonly mapping: Mapping;
  readonly fallbacks: Fallbacks;
}

/** A restriction must not be lost because it is in a second column, or in one with an unusual heading. */
export function columnsOf(headings: readonly string[], chosen: Mapping): Columns {
  const mapping = mapColumns(headings, chosen);
  const used = new Set(Object.values(mapping));
  const open = fields.filter((field) => isRestriction(field) && chosen[field] === undefined);
  const fallbacks = headings.map(normalizeHeading).flatMap((name, index): Fallbacks => {
    if (used.has(index) || /(?:by|id|url|reason)$/.test(name)) return [];
    const field = open.find((one) => restrictions[one]?.test(name));
    return field === undefined ? [] : [[field, index]];
  });
  return { mapping, fallbacks };
}

/** Returns the indexes of the columns that restrict access. */
export function restrictingColumns({ mapping, fallbacks }: Columns): readonly number[] {
  return [...fields.filter(isRestriction).flatMap((field) => mapping[field] ?? []), ...fallbacks.map(([, i]) => i)];
}

export function fieldsOf(cells: readonly string[], { mapping, fallbacks }: Columns): Partial<Record<Field, string>> {
  const values: Partial<Record<Field, string>> = {};
  for (const field of fields) {
    const index = mapping[field];
    const cell = index === undefined ? undefined : cells[index];
    if (cell !== undefined && cell !== '') values[field] = cell;
  }
  for (const [field, index] of fallbacks) {
    const cell = cells[index];
    const isOpen = field === 'enabled' ? values[field] === undefined : !isSet(values[field]);
    if (cell !== undefined && cell !== '' && isOpen) values[field] = cell;
  }
  return values;
}
