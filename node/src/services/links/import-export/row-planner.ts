// SPDX-License-Identifier: Apache-2.0
// Finds the link of each row, or else the code under which to create it (docs/reference/import-rules.md).
//
// A row without a usable code has short sequences of derived codes. Used codes keep their tombstones forever, so the link
// of an earlier import is always before the first unused code. It still belongs to the row after it was edited,
// restricted or removed; otherwise, a repeated import would publish a copy without those changes.
import { defined } from '@shortlink/common/assert.ts';
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { importMarks } from '@shortlink/common/links/import-mark.ts';
import { publicAttributeNames } from '@shortlink/common/links/link-attributes.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { Alphabet } from '../../../core/links/codes/code-space.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { Holder } from '../../shared/code-holders.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { alphabetsOf } from '../fields/code-alphabets.ts';
import { exclusiveOption, hasWantedPlace, unmetFields } from '../reuse/link-identity.ts';
import { stepsOf } from '../reuse/offensive-steps.ts';
import type { CreateContext } from '../write/new-links.ts';
import { differencesOf, isForeign, planExisting, restrictions } from './compare-row.ts';
import type { UsedCode } from './compare-row.ts';
import { withFollowingConfirmation } from './following-confirmation.ts';
import { isLive, withNotes } from './import-plan.ts';
import type { ImportOptions, LiveRow, Plan } from './import-plan.ts';
import type { Candidate } from './imported-link.ts';
import { contentCodes, formsOf, isExclusive, ownersOf, reuseCodes, wantedOf } from './row-codes.ts';

export interface Knowledge {
  /** The codes that were read. The value is undefined if the code is unused. */
  readonly holders: ReadonlyMap<string, Holder | undefined>;
  /** The states in the histories that were read. */
  readonly states: ReadonlyMap<string, readonly Link[]>;
  /** The cluster's key, once a row has needed it. */
  readonly key: Uint8Array | undefined;
  /** The code of the link that has a row's external ID. */
  readonly identified: ReadonlyMap<Candidate, string | undefined>;
  /** With `reuse`, the codes that the search index has for a row's destination. */
  readonly similar: ReadonlyMap<Candidate, readonly string[]>;
  /** With `reuse`, the `descriptionOf` every row in the request. */
  readonly descriptions: ReadonlySet<string>;
}

interface Probed {
  readonly used: readonly UsedCode[];
  readonly unused: string | undefined;
}

export function descriptionOf(link: Link): string {
  return JSON.stringify([link.url, ...publicAttributeNames.map((name) => link[name])]);
}

/** Plans the rows of one request in order. Each row sees the effects of the rows before it. */
export class RowPlanner {
  /** The codes that the plans assume to be unused, because they have not been read. */
  readonly unread = new Set<string>();
  /** The codes whose histories the plans need, but which have not been read. */
  readonly unreadStates = new Set<string>();
  /** Whether a row needs the cluster's key. The plans are then invalid, and must be repeated with it. */
  lacksKey = false;
  readonly #context: CreateContext;
  readonly #options: ImportOptions;
  readonly #known: Knowledge;
  readonly #claims = new Map<string, { readonly row: Candidate; readonly holder: Holder }>();

  constructor(context: CreateContext, options: ImportOptions, known: Knowledge) {
    this.#context = context;
    this.#options = options;
    this.#known = known;
  }

  plan(row: Candidate): Plan {
    if (row.code !== undefined) {
      const used = this.#at(row.code);
      if (used === undefined) return this.#create(row, row.code);
      if (!isLive(row) || !this.#mayRename(row, used)) return this.#existing(row, used);
    }
    const identified = this.#known.identified.get(row);
    const holder = identified === undefined ? undefined : this.#at(identified);
    if (holder !== undefined) {
      const { code, removal } = holder;
      const isElsewhere = splitCode(code).domain !== row.domain;
      if (isElsewhere && removal !== 'deleted' && !isForeign(holder, this.#options)) return domainConflict(row, code);
      // A link in the trash does not hold its external ID against a renamed row, or a row on another domain.
      if (removal !== 'deleted' || (row.code === undefined && !isElsewhere)) return this.#existing(row, holder);
    }
    if (isLive(row)) return this.#planDerived(row);
    const state = row.removal?.reason === 'deleted' ? 'is deleted' : 'has expired';
    return { status: 'skipped', message: `the link ${state}, and has no code` };
  }

  /** A link that has or had the row's destination is the row's own, and a renamed copy would bypass its changes. */
  #mayRename(row: LiveRow, used: UsedCode): boolean {
    if (this.#options.onConflict !== 'rename') return false;
    if (used.link?.url !== row.link.url || isForeign(used, this.#options)) {
      const wasOwn = this.#statesOf(used).some(
        (link) => link.url === row.link.url && !isForeign({ ...used, link }, this.#options),
      );
      // An earlier import may already have renamed the row.
      return !wasOwn || this.#contentSequences(row).some((all) => all.used.some((one) => this.#belongsTo(row, one)));
    }
    const isRestricted = used.isBlocked || differencesOf(row, used.link).some((name) => restrictions.has(name));
    return used.removal === 'deleted' && !isRestricted;
  }

  #planDerived(row: LiveRow): Plan {
    const reuse = this.#options.reuse === true && row.link.externalId === undefined;
    const note = this.#derivationNote(row);
    const sequences = this.#contentSequences(row);
    const own = sequences.flatMap(({ used }) => used).filter((used) => this.#belongsTo(row, used));
    const obstacle = exclusiveOption(row.link) ?? (row.link.disabled ? 'a disabled link' : undefined);
    const reusable = reuse && obstacle === undefined ? this.#reusable(row, own.length > 0) : undefined;
    const found = this.#best(row, [...own, ...(reusable?.used ?? [])]);
    if (!reuse && wouldShareLink(row)) {
      const message = 'an earlier row differs only in cells that do not identify a link, so both would share one';
      return { status: 'conflict', code: found?.code, reason: 'sharedLink', message };
    }
    if (found !== undefined) {
      const plan = this.#existing(row, found);
      const how = own.includes(found) ? note : `the link to ${row.link.url} was reused`;
      return plan.status === 'exists' ? withReason(withNotes(plan, how, plan.message), row, how) : plan;
    }
    if (reuse && obstacle !== undefined)
      return { status: 'invalid', message: `reuse cannot be combined with ${obstacle}; give the row an unused code` };
    const code = reusable?.unused ?? sequences[0]?.unused;
    if (code === undefined) return { status: 'conflict', message: 'other links have all the codes for this row' };
    return withReason(this.#create(row, code, note), row, note);
  }

  #derivationNote({ code, link }: LiveRow): string {
    if (code === undefined) return `the code for ${link.url} was generated`;
    const note = `the code "${code}" is in use`;
    return this.#at(code)?.link === undefined ? `${note} by an erased link, which may have been this row's` : note;
  }

  /** New links use the first sequence. */
  #contentSequences(row: LiveRow): readonly Probed[] {
    const probe = (key?: Uint8Array): readonly Probed[] =>
      this.#identitiesOf(row).map(({ form, owner }) => {
        const codesIn = (alphabet: Alphabet): Iterable<string> =>
          contentCodes(this.#context, form, owner, { key, alphabet });
        // Such a row's unkeyed codes are only looked up, and they exist only in the full alphabet.
        return isExclusive(row) && key === undefined ? this.#probe(codesIn('full')) : this.#probeAlphabets(codesIn);
      });
    const hasId = row.link.externalId !== undefined;
    if (!isExclusive(row) && !hasId) return probe();
    const { key } = this.#known;
    this.lacksKey = key === undefined;
    if (hasId) return key === undefined ? [] : probe(key);
    // Rows that differ only in `source.key` have the same unkeyed codes. Such a link stays with the first of them.
    const unkeyed = row.code === undefined && row.given.source?.isRepeat === true ? [] : probe();
    return key === undefined ? unkeyed : [...probe(key), ...unkeyed];
  }

  /** Returns every form and owner from which an import may have derived the row's code. New links use the first. */
  #identitiesOf(row: LiveRow): readonly { readonly form: LiveRow; readonly owner: string }[] {
    return formsOf(row).flatMap((form) => ownersOf(row, this.#options).map((owner) => ({ form, owner })));
  }

  /** Only a link that was never changed can be recognized as a collision. */
  #belongsTo(row: LiveRow, used: UsedCode): boolean {
    const { code, link } = used;
    const rival = this.#claims.get(code)?.row;
    if (rival !== undefined && isExclusive(row) && rival.given.source?.key !== row.given.source?.key) return false;
    if (link === undefined || wasChanged(link)) return true;
    if (link.url !== row.link.url || this.#mayBeForged(row, used)) return false;
    // Rows that differ only in an option outside the hash have the same sequence.
    const hasRivals = this.#options.reuse === true || row.given.source?.isRepeat === true || rival !== undefined;
    return !hasRivals || differencesOf(row, link).length === 0;
  }

  /** Returns the links that `reuse` adds, and the code that a create with `reuse` would take, unless another row has it. */
  #reusable(row: LiveRow, hasOwnLink: boolean): Probed {
    const key = defined(this.#known.key, 'key of derived codes');
    const probe = (form: LiveRow, owner: string): Probed =>
      this.#probeAlphabets((alphabet) => reuseCodes(this.#context, form, owner, { key, alphabet }));
    const probed = formsOf(row).map((form) => probe(form, row.link.creatorId));
    const used = probed.flatMap((one) => one.used);
    const matchesOrMatched = (one: UsedCode, matches: (state: UsedCode) => boolean): boolean =>
      matches(one) || this.#statesOf(one).some((link) => matches({ ...one, link }));
    const similar = (this.#known.similar.get(row) ?? []).flatMap((code) => this.#at(code) ?? []);
    const all = [
      // Links with any tags share the first code of the sequence.
      ...used.filter((one) => this.#belongsTo(row, one) && matchesOrMatched(one, (state) => !lacksTag(row, state))),
      ...similar.filter((one) => matchesOrMatched(one, (state) => wasReusable(row, state))),
    ];
    const ofFormerOwners = this.#identitiesOf(row)
      .filter(({ owner }) => owner !== row.link.creatorId)
      .flatMap(({ form, owner }) => probe(form, owner).used);
    const description = descriptionOf(row.link);
    const descriptions = new Set(formsOf(row).map(({ link }) => descriptionOf(link)));
    const exact = [...all, ...ofFormerOwners].filter(
      ({ link }) => link !== undefined && descriptions.has(descriptionOf(link)),
    );
    if (hasOwnLink || exact.length > 0 || row.given.source?.isRepeat === true)
      return { used: exact, unused: undefined };
    const unclaimed = all.filter(({ code, link }) => {
      const rival = this.#claims.get(code)?.row.link;
      if (rival !== undefined) return descriptionOf(rival) === description;
      return link === undefined || !this.#known.descriptions.has(descriptionOf(link));
    });
    return { used: unclaimed, unused: all.length === 0 ? probed[0]?.unused : undefined };
  }

  /** A row can have several links, because a changed or removed link may have a replacement later in its sequence. */
  #best(row: LiveRow, all: readonly UsedCode[]): UsedCode | undefined {
    const live = all.filter((used) => used.removal === undefined && !isForeign(used, this.#options));
    return live.find(({ link }) => link && differencesOf(row, link).length === 0) ?? live.at(-1) ?? all.at(-1);
  }

  #existing(row: Candidate, used: UsedCode): Plan {
    const { code, link } = used;
    const isDerived = code !== row.code && code !== this.#known.identified.get(row);
    if (isDerived && isLive(row) && this.#mayBeForged(row, used))
      return { status: 'conflict', message: 'another owner has the code that earlier releases gave this row' };
    const isClaimed = this.#claims.has(code);
    let obstacle: string | undefined;
    if (isClaimed || (!isDerived && row.given.source?.isRepeat === true))
      obstacle = `an earlier row has the same ${isDerived || code === row.code ? 'code' : 'external ID'}`;
    // An unrelated link could have the derived code by chance.
    else if (isDerived && link?.url !== row.link?.url) obstacle = 'give the row this code to replace the destination';
    const level = levelOf(currentMap(this.#context.shards));
    let plan = planExisting(withFollowingConfirmation(row, link, level), used, this.#options, obstacle);
    if (plan.status === 'restored' && (plan.replace?.after.expiresAtMs ?? Infinity) <= this.#context.clock.nowMs()) {
      const message = 'the link is in the trash, and its expiry has passed; give the row a new or empty expiry';
      plan = { status: 'conflict', code, message };
    }
    let holder: Holder = plan.remove ? { ...used, removal: 'deleted' } : used;
    if (plan.replace) holder = { link: plan.replace.after, removal: row.removal?.reason, isBlocked: false };
    if (!isClaimed) this.#claims.set(code, { row, holder });
    return plan;
  }

  /** Anyone can compute an unkeyed code and create its link first. A transferred link looks the same. */
  #mayBeForged(row: LiveRow, { code, link }: UsedCode): boolean {
    const owners = ownersOf(row, this.#options);
    if (!isExclusive(row) || link === undefined || owners.includes(link.creatorId)) return false;
    const unkeyed = this.#identitiesOf(row).flatMap(({ form, owner }) =>
      Array.from(contentCodes(this.#context, form, owner, { alphabet: 'full' })),
    );
    return [...stepsOf(this.#context, unkeyed)].some((step) => step.code === code);
  }

  #create(row: Candidate, code: string, note?: string): Plan {
    const { removal } = row;
    // A later row must not take this row's restrictions for an edit.
    const link = row.link && { ...row.link, importMark: importMarks.byEditor };
    this.#claims.set(code, { row, holder: { link, removal: removal?.reason, isBlocked: link?.block !== undefined } });
    const status = row.code === undefined || code === row.code ? 'created' : 'renamed';
    return withNotes({ status, code, create: row }, note, ...row.warnings);
  }

  /** An earlier import may have used the other alphabet. */
  #probeAlphabets(codesIn: (alphabet: Alphabet) => Iterable<string>): Probed {
    const all = alphabetsOf(this.#context.policy).map((alphabet) => this.#probe(codesIn(alphabet)));
    return { used: all.flatMap(({ used }) => used), unused: all[0]?.unused };
  }

  #probe(codes: Iterable<string>): Probed {
    const used: UsedCode[] = [];
    for (const { code, isSkipped = false } of stepsOf(this.#context, codes)) {
      const one = this.#at(code);
      if (one !== undefined) used.push(one);
      else if (!isSkipped) return { used, unused: code };
    }
    return { used, unused: undefined };
  }

  #statesOf({ code, link }: UsedCode): readonly Link[] {
    if (link === undefined || !wasChanged(link)) return [];
    const states = this.#known.states.get(code);
    if (states === undefined) this.unreadStates.add(code);
    return states ?? [];
  }

  #at(code: string): UsedCode | undefined {
    const { holders } = this.#known;
    if (!holders.has(code)) this.unread.add(code);
    const holder = this.#claims.get(code)?.holder ?? holders.get(code);
    return holder && { ...holder, code };
  }
}

/** An external ID is unique across domains, so a row on another domain may be an unrelated record with the same ID. */
function domainConflict({ domain: wanted = defaultDomain }: Candidate, code: string): Plan {
  const { domain = defaultDomain } = splitCode(code);
  const message = `the link with this external ID is on the domain "${domain}", not "${wanted}"; give the row that domain, or another ID or owner`;
  return { status: 'conflict', code, message };
}

/** Whether an earlier row of the file has the same derived codes, although it may be meant for another recipient. */
function wouldShareLink(row: LiveRow): boolean {
  const { isRepeat, key } = row.given.source ?? {};
  return isRepeat === true && key !== undefined && (row.code ?? row.link.externalId) === undefined && !isExclusive(row);
}

function wasChanged({ revision, createRevision }: Link): boolean {
  return revision !== createRevision;
}

function lacksTag(row: LiveRow, { link }: UsedCode): boolean {
  return link !== undefined && formsOf(row).every((form) => unmetFields(link, form.link).includes('tags'));
}

/** Whether the link matches the row, or may have matched it before it was restricted. */
function wasReusable(row: LiveRow, used: UsedCode): boolean {
  const { code, link } = used;
  if (link === undefined || link.externalId !== undefined || lacksTag(row, used)) return false;
  if (!hasWantedPlace({ ...link, code }, wantedOf(row))) return false;
  return differencesOf(row, link).every((name) => wasChanged(link) && restrictions.has(name));
}

/** Marks the result of a row without a code if `note`, which says how it got one, is its whole message. */
function withReason(plan: Plan, row: LiveRow, note: string): Plan {
  return row.code === undefined && plan.message === note ? { ...plan, reason: 'codeAssigned' } : plan;
}
