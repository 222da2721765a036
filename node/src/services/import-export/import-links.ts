// SPDX-License-Identifier: Apache-2.0
// Imports links idempotently, so that a repeated or resumed import creates no duplicates. Each link's code is looked up
// first: if it already has the same destination, the link counts as imported. When a row has no code or must be
// renamed, candidate codes are derived from the link's content, so every run tries the same codes.
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { joinCode, splitCode } from '@shortlink/common/domains.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { features } from '@shortlink/common/features.ts';
import type { LevelRequirement } from '@shortlink/common/features.ts';
import { limits } from '@shortlink/common/limits.ts';
import { booleanOptionNames, booleanOptions } from '@shortlink/common/link-attributes.ts';
import type { ImportLink } from '../../core/statemachine/commands/links/import-link.ts';
import type { ReadResult } from '../../core/statemachine/reads/reads.ts';
import type { Link } from '../../core/statemachine/rows/link.ts';
import { requirementOf } from '../links/fields/check-attributes.ts';
import { requireDomain } from '../links/fields/link-domains.ts';
import type { OwnerRestriction } from '../links/fields/link-fields.ts';
import { LinkFinder } from '../links/reuse/link-finder.ts';
import type { FinderDependencies } from '../links/reuse/link-finder.ts';
import { withWarnings } from '../links/write/link-warnings.ts';
import type { CreateContext } from '../links/write/new-links.ts';
import type { ReuseContext } from '../links/write/reuse-links.ts';
import { creationErrors } from '../links/write/write-rules.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../shared/find-shard.ts';
import { requireLevel } from '../shared/require-level.ts';
import { asServiceError } from '../shared/result-errors.ts';
import { truncated } from './fit-descriptions.ts';
import { suffixLength } from './import-plan.ts';
import type { ImportResult, Plan } from './import-plan.ts';
import { candidateOf } from './imported-link.ts';
import type { Candidate, ImportedLink } from './imported-link.ts';
import { withReuse } from './reuse-plans.ts';
import { writeImports } from './write-imports.ts';

export interface ImportOptions extends WriteOptions, OwnerRestriction {
  readonly onConflict?: 'skip' | 'fail' | 'rename' | undefined;
  /** Looks for an equivalent link before a row gets a generated or renamed code. */
  readonly reuse?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
  /** Only an administrator can import a blocked link, or a history that names people. */
  readonly isAdmin?: boolean | undefined;
}

export type ImportLinks = (links: readonly ImportedLink[], options: ImportOptions) => Promise<readonly ImportResult[]>;

type Row = Candidate | ImportResult;

/**
 * Maps each code that is in use to its link, to `removed` for a tombstone, or to `foreign` for another creator's link.
 * Unused codes are not in the map.
 */
type Holders = Map<string, Link | 'removed' | 'foreign'>;

/**
 * The restrictions that are hashed into derived codes. Changing this list would change the codes, so it must stay as it
 * is.
 */
const hashedRestrictions = ['disabled', 'expiresAtMs', 'validFromMs', 'passwordHash', 'maxVisits'] as const;
const restrictions = [
  ...hashedRestrictions,
  'block' as const,
  ...booleanOptionNames.filter((name) => booleanOptions[name].isRestriction),
];

/** An import by an earlier release omits these, so a repeated import reports that they are missing. */
const newerOptions = ['forwardPath', 'urlTemplate', 'redirectStatus'] as const;
/** The hash of a row omits these, but with `reuse`, rows that differ in one of them need separate links. */
const unhashedOptions = [...newerOptions, 'confirmVisit'] as const;

/** The number of derived codes to try after the first. */
const alternativesMax = 3;
/** The maximum number of planning rounds. Rows are planned again if another client took their codes. */
const roundsMax = 3;

export function newImportLinks(dependencies: CreateContext & FinderDependencies): ImportLinks {
  const context = { ...dependencies, finder: new LinkFinder(dependencies, dependencies.policy.codeLength) };
  return async (links, options) => {
    await requireLevel(context, options.reuse === true ? features.reuse : features.imports, options);
    const checked = links.map((link): Row => {
      if (link.blocked === true && options.isAdmin !== true)
        return { status: 'invalid', message: 'the link is blocked, so only an administrator can import it' };
      try {
        return candidateOf(context, link, options) ?? { status: 'skipped', message: 'the link has expired' };
      } catch (error) {
        return { status: 'invalid', message: asServiceError(error).message };
      }
    });
    const storable = await atCurrentLevel(context, checked, options);
    return importRows(context, await inKnownDomains(context, storable, options), options, 1);
  };
}

/**
 * Rejects rows with an attribute that requires a higher feature level, even if the attribute appears only in the row's
 * history.
 */
async function atCurrentLevel(
  context: CreateContext,
  rows: readonly Row[],
  options: ImportOptions,
): Promise<readonly Row[]> {
  const needs = rows.map((row) => ('status' in row ? [] : requirementsOf(row)));
  const distinct = new Map<string, LevelRequirement>();
  for (const some of needs) for (const requirement of some) distinct.set(requirement.feature, requirement);
  const rejected = new Map<string, ImportResult>();
  const checks = Array.from(distinct, async ([feature, requirement]) =>
    requireLevel(context, requirement, options).catch((thrown: unknown) => {
      const error = asServiceError(thrown);
      if (error.kind !== 'preconditionFailed') throw error;
      rejected.set(feature, { status: 'invalid', message: error.message });
    }),
  );
  await Promise.all(checks);
  if (rejected.size === 0) return rows;
  return rows.map((row, i) => needs[i]?.map(({ feature }) => rejected.get(feature)).find(Boolean) ?? row);
}

function requirementsOf(row: Candidate): readonly LevelRequirement[] {
  const all = [row, ...row.versions].map(({ link }) => requirementOf({ attributes: link }));
  return all.filter((requirement) => requirement !== undefined);
}

async function inKnownDomains(
  { shards }: CreateContext,
  rows: readonly Row[],
  options: ImportOptions,
): Promise<readonly Row[]> {
  const rejected = new Map<string | undefined, ImportResult>();
  const domains = new Set(
    rows.map((row) => ('status' in row ? undefined : row.domain)).filter((one) => one !== undefined),
  );
  const checks = Array.from(domains, async (domain) =>
    requireDomain(shards, domain, options).catch((thrown: unknown) => {
      const error = asServiceError(thrown);
      if (error.kind !== 'invalid') throw error;
      rejected.set(domain, { status: 'invalid', message: error.message });
    }),
  );
  await Promise.all(checks);
  return rows.map((row) => ('status' in row ? row : (rejected.get(row.domain) ?? row)));
}

async function importRows(
  context: ReuseContext,
  rows: readonly Row[],
  options: ImportOptions,
  round: number,
): Promise<readonly ImportResult[]> {
  const planned = await permitted(context, await planImport(context, rows, options), options);
  const plans = options.reuse === true ? await withReuse(context, planned, options) : planned;
  const results = plans.map(({ status, code, message }): ImportResult => ({ status, code, message }));
  if (options.dryRun === true) return results;
  const keepMs = context.policy.historyMs ?? 100 * 365 * 86_400_000;
  const commands: ImportLink[] = [];
  for (const { create, code = '' } of plans) {
    if (create === undefined) continue;
    const { link, removal, versions } = create;
    commands.push({
      type: 'importLink',
      code,
      link,
      removal: link === undefined ? removal : undefined,
      versions,
      keepMs,
    });
  }
  const taken = await writeImports(context.shards, commands, options);
  if (taken.size === 0) return results;
  if (round === roundsMax)
    throw new ServiceError('unavailable', 'other clients keep taking these codes; repeat the request');
  const retries = results.map((result, i) => (taken.has(result.code ?? '') ? defined(rows[i], 'row') : result));
  return importRows(context, retries, options, round + 1);
}

/** Rejects the plans that would create a link that the caller may not write, and adds warnings to the others. */
async function permitted(context: CreateContext, plans: readonly Plan[], options: ImportOptions): Promise<Plan[]> {
  const { actor } = options;
  const creating = plans.filter(({ create }) => create !== undefined);
  const creations = creating.map(({ code, create }) => {
    // A removed link can be restored, so its last state counts.
    const state = create?.link ?? create?.versions[0]?.link;
    return {
      link: { code, creatorId: state?.creatorId ?? actor?.creatorId, attributes: state },
      actor,
      isImport: true,
    };
  });
  const errors = await creationErrors(context, creations, options);
  let next = 0;
  return plans.map((plan) => {
    const { code = '', create, message } = plan;
    const error = create && errors[next++];
    if (error?.kind === 'forbidden') return { status: 'invalid', message: error.message };
    if (error !== undefined) throw error;
    if (create?.link === undefined) return plan;
    const { warnings } = withWarnings(context.policy, { ...create.link, code }, true);
    return warnings === undefined
      ? plan
      : { ...plan, message: [message ?? [], warnings].flat().join('; ') || undefined };
  });
}

/** Plans the rows in order, and repeats after looking up any new candidate codes, until the plan is stable. */
async function planImport(
  context: CreateContext,
  rows: readonly Row[],
  options: ImportOptions,
): Promise<readonly Plan[]> {
  const { onConflict = 'skip' } = options;
  const stored: Holders = new Map();
  const known = new Set<string>();
  for (;;) {
    const taken = new Map(stored);
    const tried: string[] = [];
    const plans = rows.map((row) => {
      if ('status' in row) return row;
      const codes = codesOf(context, row, options);
      return planOf(row, options.reuse === true ? withSameOptions(row, codes, taken) : codes, taken, tried);
    });
    const unknown = [...new Set(tried)].filter((code) => !known.has(code));
    const stop = onConflict === 'fail' ? plans.findIndex(({ status }) => status === 'conflict') : -1;
    if (unknown.length === 0) return stop === -1 ? plans : plans.slice(0, stop + 1);
    const sizeBefore = stored.size;
    await lookUp(context, unknown, stored, options);
    if (stored.size === sizeBefore && stop === -1) return plans;
    for (const code of unknown) known.add(code);
  }
}

/** Skips the derived codes whose links have other options than the row. */
function* withSameOptions(row: Candidate, codes: Iterable<string>, taken: Holders): Generator<string> {
  for (const code of codes) {
    const holder = code === row.code ? undefined : taken.get(code);
    if (typeof holder !== 'object' || unhashedOptions.every((name) => holder[name] === row.link?.[name])) yield code;
  }
}

function planOf(row: Candidate, codes: Iterable<string>, taken: Holders, tried: string[]): Plan {
  const link = row.removal === undefined ? row.link : undefined;
  for (const code of codes) {
    tried.push(code);
    const holder = taken.get(code);
    const isSame = typeof holder === 'object' ? holder.url === link?.url : holder === 'removed' && link === undefined;
    if (holder !== undefined && !isSame) continue;
    const notes: string[] = [];
    if (code !== row.code)
      notes.push(
        row.code === undefined ? `the code for ${link?.url} was generated` : `the code "${row.code}" is in use`,
      );
    if (typeof holder === 'object' && restrictions.some((name) => Boolean(link?.[name]) && !holder[name]))
      return {
        status: 'conflict',
        code,
        message: 'the existing link lacks a restriction of this row, and was not changed',
      };
    if (typeof holder === 'object' && holder.block !== undefined && link?.block === undefined)
      return { status: 'conflict', code, message: 'the existing link is blocked, and was not changed' };
    const lacking = newerOptions.find((name) => typeof holder === 'object' && link?.[name] && !holder[name]);
    if (lacking !== undefined) notes.push(`the existing link lacks the ${lacking} of this row, and was not changed`);
    if (holder !== undefined) return { status: 'exists', code, message: notes.join('; ') || undefined };
    taken.set(code, link ?? 'removed');
    const message = [...notes, ...row.warnings].join('; ') || undefined;
    return { status: row.code !== undefined && code !== row.code ? 'renamed' : 'created', code, message, create: row };
  }
  return { status: 'conflict', message: 'the code has another destination, or belonged to a deleted link' };
}

function* codesOf(
  { sha256, policy }: CreateContext,
  { code, domain, link, removal }: Candidate,
  { onConflict, reuse }: ImportOptions,
): Generator<string> {
  if (code !== undefined) yield code;
  if (link === undefined || removal !== undefined || (code !== undefined && onConflict !== 'rename')) return;
  // The hash omits only values that can change between two exports, such as clicks.
  const { url, title, tags, notes, creatorId, expiredUrl, forwardQuery, rules } = link;
  const content = [
    url,
    title,
    tags,
    notes,
    creatorId,
    expiredUrl,
    forwardQuery,
    rules,
    hashedRestrictions.map((name) => link[name]),
  ];
  const stemMaxBytes = limits.codeMaxBytes - joinCode('-', domain).length - suffixLength;
  const stem = code && truncated(splitCode(code).path, stemMaxBytes);
  for (let attempt = 0; attempt <= alternativesMax + Number(reuse === true); attempt++) {
    // With `reuse`, rows with other options may have taken all alternatives, so one more depends on those options.
    const salt = attempt > alternativesMax ? unhashedOptions.map((name) => link[name]) : attempt;
    const hash = sha256(utf8(JSON.stringify([salt, content])));
    const letters = Array.from(hash, (byte) => (byte % 36).toString(36)).join('');
    yield joinCode(
      stem === undefined ? letters.slice(0, policy.codeLength) : `${stem}-${letters.slice(0, suffixLength)}`,
      domain,
    );
  }
}

async function lookUp(
  { shards }: CreateContext,
  codes: readonly string[],
  into: Holders,
  options: ImportOptions,
): Promise<void> {
  const map = currentMap(shards);
  const note = (code: string, result: ReadResult): void => {
    if (result.kind === 'gone') into.set(code, 'removed');
    if (result.kind !== 'link') return;
    const { creatorId } = result.link;
    into.set(code, (options.ifCreator ?? creatorId) === creatorId ? result.link : 'foreign');
  };
  await Promise.all(
    Array.from(
      Map.groupBy(codes, (code) => shardOfCode(map, code)),
      async ([shard, some]) => {
        // Add the shard to `writtenShards` even though this is a read. A retried import finds that its links already
        // exist and writes nothing, but it must still wait until the requested acknowledgement level is reached.
        options.actor?.writtenShards?.add(shard);
        const operations = some.map((code) => ({ type: 'link', code }) as const);
        const results = await shards.read(shard, operations, {
          deadlineMs: options.deadlineMs,
          consistency: 'linearizable',
        });
        for (const [i, code] of some.entries()) note(code, defined(results[i], 'result of a read'));
      },
    ),
  );
}
