// SPDX-License-Identifier: Apache-2.0
// Finds the links in a JSON or YAML value by its structure. A link is a source with a destination: either an object with
// a field for each, or a key with its value. Lists of links can be at any depth. The lists with the best evidence are
// read, and every other list of links is reported.
import { restrictions, suspicionOf } from '../fields/restrictions.ts';
import { isAddress, isPath } from '../model/cells.ts';
import { isHeadingOf, nameFields, normalizeHeading } from '../model/headings.ts';
import { excerpt, ImportError, isObject } from '../model/source.ts';
import type { Notices } from '../model/source.ts';

export type Path = readonly string[];
type JsonObject = Readonly<Record<string, unknown>>;

export interface LinkList {
  /** The keys and indexes that lead to the list. */
  readonly path: Path;
  /** The last key of the path. */
  readonly name: string;
  /** The key or index of each link, and its value. */
  readonly items: readonly (readonly [key: string, value: unknown])[];
  readonly isKeyed: boolean;
  /** Whether the items have both a source and a destination. */
  readonly hasSources: boolean;
}

const depthMax = 8;
/** The path of a list is repeated for each of its items. */
const pathMaxLength = 300;
const redirectLists = /redirects$|^redirect_?maps?$|^30[12378]$/i;
const linkLists = /^(?:links|short_?(?:links|urls)|urls|aliases|data|items|results?)$/i;
/** These map paths to URLs, but do not redirect. */
const otherLists = /^(?:rewrites|headers|proxy|proxies)$/;
/** Without sources, these are parts of a link or of a configuration. */
const partLists = /^(?:rules|history|tags|routes)$/;
const pagingKeys = /^(?:self|first|last|next|prev(?:ious)?)(?:_?page)?(?:_?url)?$/i;

const isCollection = (value: unknown): value is JsonObject => typeof value === 'object' && value !== null;
const isTarget = (value: unknown): boolean => typeof value === 'string' && (isAddress(value) || isPath(value));
const isPathKey = (key: string): boolean => /^(?:[/^]|https?:)/.test(key);
const isNamed = (name: string): boolean => redirectLists.test(name) || linkLists.test(name);
const isSourceField = (key: string): boolean => !isPathKey(key) && nameFields.some((field) => isHeadingOf(field, key));
const isUrlField = (key: string): boolean => !isPathKey(key) && isHeadingOf('url', key);

function hasTarget(value: unknown, depth = 2): boolean {
  if (!isCollection(value)) return isTarget(value);
  return depth > 0 && Object.values(value).some((inner) => hasTarget(inner, depth - 1));
}

/** Returns the key of a link's destination. An object with a list of redirects is a site instead of a link. */
function destinationKeyOf(value: unknown): string | undefined {
  const entries = isObject(value) ? Object.entries(value) : [];
  const isRuleList = (inner: unknown): boolean => isObject(inner) || (Array.isArray(inner) && inner.some(isObject));
  if (entries.some(([key, inner]) => isRuleList(inner) && redirectLists.test(key))) return undefined;
  return entries.find(([key, inner]) => typeof inner === 'string' && /[/.:]/.test(inner) && isUrlField(key))?.[0];
}

const isLink = (value: unknown): boolean => destinationKeyOf(value) !== undefined;

function hasSource(value: unknown): boolean {
  const destination = destinationKeyOf(value);
  return (
    destination !== undefined && Object.keys(value as object).some((key) => key !== destination && isSourceField(key))
  );
}

/** An API returns one link under a key such as `data`, which is not its code. */
const isWrapped = (key: string, value: unknown): boolean => (isNamed(key) || isUrlField(key)) && hasSource(value);

/** Whether the values of an object are the destinations of its keys. */
function isCodeMap(object: JsonObject): boolean {
  const entries = Object.entries(object).slice(0, 100);
  const links = entries.filter(([key, value]) =>
    isObject(value)
      ? isLink(value) && !isWrapped(key, value)
      : isTarget(value) && !isSourceField(key) && !isUrlField(key) && !pagingKeys.test(key),
  );
  return links.length * 3 > entries.length * 2;
}

function listsIn(value: unknown, path: Path, name: string): readonly LinkList[] {
  if (!isCollection(value) || path.length > depthMax || otherLists.test(name)) return [];
  if (path.join('').length > pathMaxLength) return [];
  const entries = Object.entries(value);
  const inner = (): readonly LinkList[] =>
    entries.flatMap(([key, item]) =>
      isCollection(item) ? listsIn(item, [...path, key], isObject(value) ? key : name) : [],
    );
  if (Array.isArray(value)) {
    // The items are links, unless they are pages or sites with lists of their own.
    const isStrong = (list: LinkList): boolean =>
      list.isKeyed
        ? (list.name !== name && redirectLists.test(list.name)) || list.items.every(([key]) => isPathKey(key))
        : list.hasSources || (list.name !== name && isNamed(list.name));
    const hasLinks = value.some(isLink);
    const nested = hasLinks ? [] : inner().filter(isStrong);
    if (nested.some(({ items }) => items.length > 0)) return nested;
    const hasSources = hasLinks && value.slice(0, 100).some(hasSource);
    const isList =
      path.length === 0 || hasLinks || value.some((item) => hasTarget(item)) || (value.length === 0 && isNamed(name));
    return isList && (hasSources || !partLists.test(name))
      ? [{ path, name, items: entries, isKeyed: false, hasSources }]
      : [];
  }
  if (path.length === 1 && isWrapped(name, value))
    return [{ path, name, items: [['', value]], isKeyed: false, hasSources: true }];
  if ((path.length === 0 || isNamed(name) || entries.some(([key]) => isPathKey(key))) && isCodeMap(value)) {
    const items = entries.map(([key, link]) => {
      // Ghost groups its redirects by status, and forwards the query.
      const fields = isObject(link) ? link : { url: link, ...(/^30\d$/.test(name) && { forwardQuery: true }) };
      return [key, { ['key' in fields ? 'outer key' : 'key']: key, ...fields }] as const;
    });
    return [{ path, name, items, isKeyed: true, hasSources: true }];
  }
  if (!entries.some(([key, item]) => isTarget(item) && key !== '$schema' && !pagingKeys.test(key))) return inner();
  // A link can have lists of its own, such as images, and a page of links can have a URL.
  const isPage = (list: LinkList): boolean =>
    list.isKeyed
      ? redirectLists.test(list.name) || (list.name === 'links' && !hasSource(value))
      : list.items.some(([, item]) => isObject(item)) && (isNamed(list.name) || (list.hasSources && !hasSource(value)));
  return inner().filter(isPage);
}

function isRestriction(key: string): boolean {
  const { deleted, banned, disabled, expired } = restrictions;
  return [deleted, banned, disabled, expired, /^(?:is)?(?:private|trash|draft|archived)/].some((one) =>
    one.test(normalizeHeading(key)),
  );
}

function rankOf({ path, name, items, hasSources }: LinkList): number {
  const mayRestrict = (key: string): boolean => isRestriction(key) || suspicionOf(key, normalizeHeading(key))('yes');
  if (items.length === 0) return -2;
  if (path.some(mayRestrict)) return -1;
  return redirectLists.test(name) ? 4 : 2 * Number(hasSources) + Number(linkLists.test(name));
}

/** Returns no list if the value is itself a link, or has none. Reports what is around the lists. @throws ImportError */
export function linkListsOf(value: unknown, notices: Notices): readonly LinkList[] {
  const all = listsIn(value, [], '').map((list) => ({ ...list, rank: rankOf(list) }));
  const [best] = all.toSorted((a, b) => b.rank - a.rank || b.items.length - a.items.length);
  const isRead = ({ rank, name }: (typeof all)[number]): boolean =>
    (rank === best?.rank && rank >= 2) || (name === best?.name && (rank !== -1 || best.rank === -1));
  for (const { path, items } of all.filter((list) => list.hasSources && !isRead(list)))
    notices.add(
      `the list ${excerpt(path.join('.'))} was not read; to import its links (${items.length}), save it as a separate file`,
    );
  const lists = all.filter(isRead);
  // A flag beside the only list may be a setting of the application, as `private` is in package.json.
  const isGrouped = lists.length > 1 || lists.some(({ path }) => path.slice(0, -1).some((step) => /^\d+$/.test(step)));
  for (const [path, other] of surroundingsOf(value, lists)) {
    const key = path.at(-1) ?? '';
    const text = typeof other === 'boolean' ? String(other) : other;
    const name = normalizeHeading(key);
    const isProtected = restrictions.password.test(name) && Boolean(text) && text !== 'false';
    const isFlagged = (isRestriction(key) && text === 'true') || (restrictions.enabled.test(name) && text === 'false');
    if (isProtected || (isFlagged && isGrouped))
      throw new ImportError(
        `the field "${key}" may protect all links beside it; remove it to import them as public links`,
      );
    if (isFlagged) notices.add(`the field ${excerpt(key)} may restrict all links beside it, but was not applied`);
    notices.ignore([...path.slice(0, -1).filter((step) => !/^\d+$/.test(step)), key].join('.'));
  }
  return lists;
}

/** Returns the values beside the paths to the lists, such as the paging fields of an API response. */
export function surroundingsOf(value: unknown, lists: readonly LinkList[]): readonly (readonly [Path, unknown])[] {
  const idOf = (path: Path): string => JSON.stringify(path);
  const ends = new Set(lists.map(({ path }) => idOf(path)));
  const parents = new Set(lists.flatMap(({ path }) => path.map((_, length) => idOf(path.slice(0, length)))));
  const visit = (inner: unknown, path: Path): readonly (readonly [Path, unknown])[] => {
    if (!parents.has(idOf(path))) return ends.has(idOf(path)) || path.length === 0 ? [] : [[path, inner]];
    return Object.entries(inner as JsonObject).flatMap(([key, item]) => visit(item, [...path, key]));
  };
  return visit(value, []);
}

/** Whether a value without a list of links is one link, or the tombstone of one. */
export function isSingleLink(value: unknown): boolean {
  return isObject(value) && (Object.values(value).some(isTarget) || 'removalReason' in value);
}
