// SPDX-License-Identifier: Apache-2.0
// Finds the links in a JSON or YAML value by its structure. A link is a source with a destination: either an object with
// a field for each, or a key with its value. Lists of links can be at any depth. The lists with the best evidence are
// read, and every other list of links is reported. These shapes are recognized, from the best evidence to the least:
//
//   { "redirects": [{ "from": "/a", "to": URL }] }   The name of the list says that its items redirect.
//   { "links": [{ "code": "a", "url": URL }] }       The list has a known name, and its items have sources.
//   { "links": { "a": URL } }                        The keys of such a map are the sources.
//   { "data": { "code": "a", "url": URL } }          An API has wrapped one link.
//   { "rows": [{ "code": "a", "url": URL }] }        The items have sources. So do those of { "a": URL, "b": URL }.
//   { "urls": [URL] }                                The list has a known name, but the codes must be generated.
//   { "rows": [{ "exact": "/a", "into": URL }] }     The keys are unknown, so the user must name the columns.
//   { "deleted": [{ "code": "a", "url": URL }] }     The name restricts the links, so any other list is preferred.
//
// The lists of pages or sites are read together, as in [{ "links": […] }, { "links": […] }].
import { restrictions, suspicionOf } from '../fields/restrictions.ts';
import { isAddress, isOff, isPath } from '../model/cells.ts';
import { isHeadingOf, nameFields, normalizeHeading } from '../model/headings.ts';
import { advised } from '../model/messages.ts';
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
  /** Whether the items seem to be links, although their keys are unknown. */
  readonly hasUnknownLinks?: boolean;
}

/** A list that would not be read has more links than those that would, and the user must choose. */
export class UnreadListError extends ImportError {
  /** The values of the option `sheet` that select the lists. */
  readonly names: readonly string[];

  constructor(message: string, names: readonly string[]) {
    super(message, 'sheet');
    this.names = names;
  }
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

/** Returns the URLs and paths among an object's own fields. */
function targetsIn(value: unknown): readonly string[] {
  const entries = isObject(value) ? Object.entries(value) : [];
  return entries.flatMap(([key, inner]) =>
    isTarget(inner) && key !== '$schema' && !pagingKeys.test(key) ? [String(inner)] : [],
  );
}

/** Whether an object maps a path to a URL or another path, under any keys. */
function isPair(value: unknown): boolean {
  const targets = targetsIn(value);
  return targets.length > 1 && targets.some(isPath);
}

/** The items are links, unless they are pages or sites with lists of their own. */
function listsInArray(array: readonly unknown[], path: Path, name: string): readonly LinkList[] {
  const isStrong = (list: LinkList): boolean =>
    list.isKeyed
      ? (list.name !== name && redirectLists.test(list.name)) || list.items.every(([key]) => isPathKey(key))
      : list.hasSources || (list.name !== name && isNamed(list.name));
  const hasLinks = array.some(isLink);
  const hasSources = hasLinks && array.slice(0, 100).some(hasSource);
  const own = { path, name, items: Object.entries(array), isKeyed: false, hasSources };
  const inner = hasLinks ? [] : own.items.flatMap(([key, item]) => listsIn(item, [...path, key], name));
  const nested = inner.filter(isStrong);
  if (sizeOf(nested) > 0) {
    // A page or a site can have a URL too, but the name of its list says what it holds.
    const isContainer = nested.every((list) => list.name === name || isNamed(list.name));
    const hasUnknownLinks = !isContainer && array.some((item) => targetsIn(item).length > 0);
    return [...inner, { ...own, hasUnknownLinks }].filter((list) => isStrong(list) || list.hasUnknownLinks === true);
  }
  const isList =
    path.length === 0 || hasLinks || array.some((item) => hasTarget(item)) || (array.length === 0 && isNamed(name));
  if (!isList || (!hasSources && partLists.test(name))) return [];
  return [{ ...own, hasUnknownLinks: !hasLinks && array.some(isPair) }];
}

function listsIn(value: unknown, path: Path, name: string): readonly LinkList[] {
  if (!isCollection(value) || path.length > depthMax || otherLists.test(name)) return [];
  if (path.join('').length > pathMaxLength) return [];
  if (Array.isArray(value)) return listsInArray(value, path, name);
  const entries = Object.entries(value);
  const inner = (): readonly LinkList[] =>
    entries.flatMap(([key, item]) => (isCollection(item) ? listsIn(item, [...path, key], key) : []));
  if (path.length === 1 && isWrapped(name, value))
    return [{ path, name, items: [['', value]], isKeyed: false, hasSources: true }];
  if ((path.length === 0 || isNamed(name) || entries.some(([key]) => isPathKey(key))) && isCodeMap(value))
    return [keyedList(value, path, name)];
  if (targetsIn(value).length === 0) return inner();
  // A link can have lists of its own, such as images, and a page of links can have a URL.
  const isPage = (list: LinkList): boolean =>
    list.isKeyed
      ? redirectLists.test(list.name) || (list.name === 'links' && !hasSource(value))
      : list.items.some(([, item]) => isObject(item)) && (isNamed(list.name) || (list.hasSources && !hasSource(value)));
  return inner().filter((list) => isPage(list) || (list.hasUnknownLinks === true && !isLink(value)));
}

function keyedList(map: JsonObject, path: Path, name: string): LinkList {
  const items = Object.entries(map).map(([key, link]) => {
    // Ghost groups its redirects by status, and forwards the query.
    const fields = isObject(link) ? link : { url: link, ...(/^30\d$/.test(name) && { forwardQuery: true }) };
    return [key, { ['key' in fields ? 'outer key' : 'key']: key, ...fields }] as const;
  });
  return { path, name, items, isKeyed: true, hasSources: true };
}

/** Finds the maps from codes to URLs, whatever their names are. */
function codeMapsIn(value: unknown, path: Path): readonly LinkList[] {
  const name = path.at(-1) ?? '';
  if (!isObject(value) || path.length > depthMax || path.join('').length > pathMaxLength || otherLists.test(name))
    return [];
  if (isCodeMap(value)) return [keyedList(value, path, name)];
  return Object.entries(value).flatMap(([key, inner]) => codeMapsIn(inner, [...path, key]));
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

/** Lists in the items of one array share a label. */
function labelOf({ path, name }: LinkList): string {
  return path.filter((step) => step === name || !/^\d+$/.test(step)).join('.') || '.';
}

function sizeOf(lists: readonly LinkList[]): number {
  return lists.reduce((sum, { items }) => sum + items.length, 0);
}

function bestOf(all: readonly LinkList[]): readonly LinkList[] {
  const ranked = all.map((list) => ({ list, rank: rankOf(list) }));
  const [best] = ranked.toSorted((a, b) => b.rank - a.rank || b.list.items.length - a.list.items.length);
  const isRead = ({ rank, list }: (typeof ranked)[number]): boolean =>
    (rank === best?.rank && rank >= 2) || (list.name === best?.list.name && (rank !== -1 || best.rank === -1));
  return ranked.filter(isRead).map(({ list }) => list);
}

/** Returns the other lists of links by their labels. Beside `data`, an API's `links` without sources are its pages. */
function unreadLists(all: readonly LinkList[], read: ReadonlySet<LinkList>): ReadonlyMap<string, readonly LinkList[]> {
  const hasNamed = [...read].some(({ name }) => isNamed(name));
  const unread = new Map<string, LinkList[]>();
  for (const list of all) {
    const hasLinks = list.hasSources || list.hasUnknownLinks === true || (isNamed(list.name) && !hasNamed);
    if (read.has(list) || !hasLinks || list.items.length === 0) continue;
    const group = unread.get(labelOf(list)) ?? [];
    group.push(list);
    unread.set(labelOf(list), group);
  }
  return unread;
}

/** Returns the lists with the wanted label, or else the best ones, and reports the others. @throws UnreadListError */
function chooseLists(all: readonly LinkList[], notices: Notices, wanted: string | undefined): readonly LinkList[] {
  const chosen = all.filter((list) => labelOf(list) === wanted);
  const lists = chosen.length > 0 ? chosen : bestOf(all);
  const size = sizeOf(lists);
  const unread = unreadLists(all, new Set(lists));
  // Deleted or private links are left out on purpose, however many they are.
  const isRival = (list: LinkList): boolean => rankOf(list) >= 0;
  for (const [label, group] of unread) {
    if (chosen.length === 0 && sizeOf(group) > size && group.some(isRival)) {
      const labels = [...new Set(lists.map(labelOf))];
      throw new UnreadListError(
        `the list ${excerpt(label)} has more links (${sizeOf(group)}) than ${excerpt(labels.join(', '))} (${size}), but would not be read`,
        [...unread.keys(), ...labels],
      );
    }
    notices.add(advised(`the list ${excerpt(label)} was not read`, 'list', `to import its links (${sizeOf(group)})`));
  }
  return lists;
}

/** Returns no list if the value is itself a link, or has none. Reports what is around the lists. @throws ImportError */
export function linkListsOf(value: unknown, notices: Notices, wanted?: string): readonly LinkList[] {
  return withSurroundings(value, chooseLists(listsIn(value, [], ''), notices, wanted), notices);
}

/**
 * Returns the wanted map of a document that has no list of links. A map with an unknown name can also hold settings, such
 * as the addresses of APIs, so the user must choose it. @throws ImportError
 */
export function codeMapOf(value: unknown, notices: Notices, wanted: string | undefined): readonly LinkList[] {
  const maps = codeMapsIn(value, []);
  const chosen = maps.filter((map) => labelOf(map) === wanted);
  if (chosen.length > 0) return withSurroundings(value, chosen, notices);
  if (maps.length === 0 || isSingleLink(value)) return [];
  const labels = [...new Set(maps.map(labelOf))];
  const shown = labels.slice(0, 20).map(excerpt).join(', ');
  throw new UnreadListError(`cannot tell whether these lists map codes to destinations: ${shown}`, labels);
}

/** Reports or applies the fields beside the lists. @throws ImportError */
function withSurroundings(value: unknown, lists: readonly LinkList[], notices: Notices): readonly LinkList[] {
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
    const isIndex = /^\d+$/.test(key) && isCollection(other);
    if (!isIndex) notices.ignore([...path.slice(0, -1).filter((step) => !/^\d+$/.test(step)), key].join('.'));
  }
  return withDisabledGroups(value, lists, notices);
}

/** The WordPress plugin Redirection lists its groups beside its rules, and serves no rule of a disabled group. */
function withDisabledGroups(value: unknown, lists: readonly LinkList[], notices: Notices): readonly LinkList[] {
  const groups = isObject(value) && Array.isArray(value['groups']) ? value['groups'].filter(isObject) : [];
  const isDisabled = ({ enabled, status }: JsonObject): boolean => isOff(scalarText(enabled)) || status === 'disabled';
  const ids = new Set(
    groups
      .filter(isDisabled)
      .map(({ id }) => scalarText(id))
      .filter(Boolean),
  );
  if (ids.size === 0) return lists;
  const withState = (item: unknown): unknown => {
    if (!isObject(item) || !ids.has(scalarText(item['group_id']))) return item;
    notices.add('the links of disabled groups were read as disabled');
    return { ...item, enabled: false };
  };
  return lists.map((list) => ({ ...list, items: list.items.map(([key, item]) => [key, withState(item)]) }));
}

export function scalarText(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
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

/** Returns the key of a URL in a single link without a known field for it, which may be a map of codes instead. */
export function possibleCodeIn(value: unknown): string | undefined {
  if (!isObject(value) || isLink(value)) return undefined;
  return Object.keys(value).find((key) => isTarget(value[key]) && !isSourceField(key));
}
