// SPDX-License-Identifier: Apache-2.0
// Converts between links and the text of their form fields, and detects conflicting edits.
import type { Api } from '@shortlink/client';
import { booleanOptionNames, mapBooleanOptions } from '@shortlink/client/boolean-options.gen.ts';
import type { settableOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import { mapPublicAttributes, publicAttributeNames, publicAttributes } from '@shortlink/client/link-attributes.gen.ts';
import type { PublicAttributeName, PublicAttributeValues } from '@shortlink/client/link-attributes.gen.ts';
import { fieldLabels } from '../text/field-labels.ts';
import { formatTime, fromLocalInput, toLocalInput } from '../text/format.ts';
import { readableUrl } from '../text/readable-url.ts';
import { destinationFields, destinationsOf, withoutOwnCampaign } from './campaign.ts';
import { describeRules, rulesText } from './rule-rows.ts';
import { campaignOf } from './utm.ts';

export type DraftField = keyof typeof fieldLabels;
export type Draft = Readonly<Record<DraftField, string>>;

/** For each edited field, the value that the user saw before typing, and the new one. */
export type Edits = Readonly<Partial<Record<DraftField, { readonly from: string; readonly to: string }>>>;

export const draftFields = Object.keys(fieldLabels) as readonly DraftField[];

export type OptionField = (typeof settableOptionNames)[number];

/** Stands for a stored password, which the API never returns. It cannot be typed. */
export const storedPassword = '\n';

/** Shows the destinations whole. Forms use `editableDraft`. */
export function draftOf(link: Partial<Api.Link>): Draft {
  const { url = '', expiresAt, expiredUrl = '' } = link;
  return {
    url: editableUrl(url),
    utm: '',
    ...mapPublicAttributes((name) => [link[name] ?? ''].flat().join(', ')),
    expiresAt: toLocalInput(expiresAt),
    validFrom: toLocalInput(link.validFrom),
    expiredUrl: editableUrl(expiredUrl),
    password: link.hasPassword ? storedPassword : '',
    maxVisits: String(link.maxVisits ?? ''),
    ...mapBooleanOptions((name) => (link[name] ? 'Yes' : '')),
    urlTemplate: link.urlTemplate ?? '',
    rules: rulesText(link.rules ?? []),
    redirectStatus: String(link.redirectStatus ?? ''),
  };
}

export function editableDraft(link: Api.Link): Draft {
  return { ...draftOf({ ...link, ...withoutOwnCampaign(link) }), utm: campaignOf(link.url) };
}

export function editedDraft(saved: Draft, edits: Edits): Draft {
  return { ...saved, ...Object.fromEntries(Object.entries(edits).map(([field, { to }]) => [field, to])) };
}

/** Decodes a URL only if the server would encode it to the same bytes again. */
function editableUrl(url: string): string {
  const readable = readableUrl(url);
  return URL.canParse(readable) && new URL(readable).href === url ? readable : url;
}

/** The fields that restrict who can follow a link, or when. */
const protections = [
  ['password', 'the password'],
  ['maxVisits', 'the visit limit'],
  ['confirmVisit', 'the confirmation'],
  ['validFrom', 'the start time'],
  ['expiresAt', 'the expiry'],
] as const;

/** Names the restrictions that a change removes, as in "the password and the expiry". Empty if there are none. */
export function removedProtections(before: Draft, after: Draft): string {
  const removed = protections.filter(([field]) => before[field] !== '' && after[field] === '');
  return new Intl.ListFormat('en').format(removed.map(([, name]) => name));
}

export function displayValue(field: DraftField, value: string): string {
  if (value === '') return '';
  if (field === 'rules') return describeRules(value);
  if (field === 'utm') return readableUrl(value.slice(1));
  if (field === 'password') return 'Set';
  return field === 'expiresAt' || field === 'validFrom' ? formatTime(value) : value;
}

/** Typing the saved value again removes the edit. */
export function withEdit(edits: Edits, saved: Draft, field: DraftField, to: string): Edits {
  const { [field]: previous, ...others } = edits;
  return to === saved[field] ? others : { ...others, [field]: { from: previous?.from ?? saved[field], to } };
}

/** Returns the edited fields that someone else has since changed to a different value. */
export function conflictingFields(edits: Edits, latest: Draft): readonly DraftField[] {
  return draftFields.filter((field) => {
    const edit = edits[field];
    return edit !== undefined && latest[field] !== edit.from && latest[field] !== edit.to;
  });
}

/** Includes only what the edits change, so that concurrent changes to other fields are kept. */
export function changesOf(edits: Edits, link: Api.Link): Api.LinkChanges {
  const { expiresAt, validFrom, password, maxVisits, redirectStatus } = edits;
  return {
    ...(destinationFields.some((field) => field in edits) && changedDestinations(edits, link)),
    ...attributesOf((name) => edits[name]?.to),
    ...(expiresAt && { expiresAt: fromLocalInput(expiresAt.to) }),
    ...(validFrom && { validFrom: fromLocalInput(validFrom.to) }),
    ...(password && { password: password.to || null }),
    ...(maxVisits && { maxVisits: maxVisits.to === '' ? null : Number(maxVisits.to) }),
    ...(redirectStatus && { redirectStatus: Number(redirectStatus.to) || null }),
    ...Object.fromEntries(booleanOptionNames.flatMap((name) => (edits[name] ? [[name, edits[name].to !== '']] : []))),
    ...(maxVisits?.to && !link.maxVisits && !link.confirmVisit && confirmationWithLimit(edits.confirmVisit?.to)),
  };
}

/** Null selects the default, so that the confirmation that comes with a limit also ends with it. */
function confirmationWithLimit(checked: string | undefined): Pick<Api.LinkChanges, 'confirmVisit'> {
  return { confirmVisit: checked ? null : false };
}

/** Checks the confirmation when the user gives a link its first visit limit, and clears it if they take that back. */
export function withDefaultConfirmation(saved: Draft, before: Draft, next: Draft): Draft {
  const togglesLimit = (before.maxVisits === '') !== (next.maxVisits === '');
  if (!togglesLimit || saved.maxVisits !== '' || saved.confirmVisit !== '') return next;
  return { ...next, confirmVisit: next.maxVisits && 'Yes' };
}

function changedDestinations(edits: Edits, link: Api.Link): Api.LinkChanges {
  const { url, expiredUrl, urlTemplate, rules = [] } = destinationsOf(editedDraft(editableDraft(link), edits));
  return {
    // The URL is always sent, because an update must change at least one field.
    url,
    ...(expiredUrl !== link.expiredUrl && { expiredUrl: expiredUrl ?? null }),
    ...(urlTemplate !== link.urlTemplate && { urlTemplate: urlTemplate ?? null }),
    ...(rulesText(rules) !== rulesText(link.rules ?? []) && { rules }),
  };
}

/** Returns the fields that are set in the form for a new link with one URL. @throws InputError */
export function newLinkOf(draft: Draft): Api.NewLink {
  const { expiresAt, validFrom, password, maxVisits, redirectStatus } = draft;
  return {
    ...destinationsOf(draft),
    ...attributesOf((name) => (parsers[publicAttributes[name].kind](draft[name]).length > 0 ? draft[name] : undefined)),
    ...(expiresAt && { expiresAt: new Date(expiresAt).toISOString() }),
    ...(validFrom && { validFrom: new Date(validFrom).toISOString() }),
    ...(password && { password }),
    ...(maxVisits && { maxVisits: Number(maxVisits) }),
    ...(redirectStatus && { redirectStatus: Number(redirectStatus) }),
    ...Object.fromEntries(booleanOptionNames.filter((name) => draft[name]).map((name) => [name, true])),
    ...(maxVisits && confirmationWithLimit(draft.confirmVisit)),
  };
}

const parsers = { line: (text: string) => text.trim(), text: (text: string) => text, labels: parseTags };

/** Parses the descriptive attributes that have a text. */
function attributesOf(textOf: (name: PublicAttributeName) => string | undefined): PublicAttributeValues {
  return Object.fromEntries(
    publicAttributeNames.flatMap((name) => {
      const text = textOf(name);
      return text === undefined ? [] : [[name, parsers[publicAttributes[name].kind](text)]];
    }),
  );
}

export function parseTags(text: string): string[] {
  return text
    .split(/[,，、]/)
    .map((tag) => tag.trim())
    .filter((tag) => tag !== '');
}
