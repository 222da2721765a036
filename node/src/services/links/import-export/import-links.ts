// SPDX-License-Identifier: Apache-2.0
// Imports links idempotently, so that a repeated or resumed import creates no duplicates. The rows are validated, planned
// against the links that exist, checked against the write rules, and written. Every write is conditional on the state
// that its plan saw, and a row that loses a race is planned again.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { aliasNames, aliasWarning, stopsAliases } from '../aliases/affected-aliases.ts';
import { claimErrors, recordExternalIds } from '../external-ids/id-claims.ts';
import type { Claimant } from '../external-ids/id-claims.ts';
import { HostLists } from '../fields/host-lists.ts';
import { requireDomain } from '../fields/link-domains.ts';
import { LinkFinder } from '../reuse/link-finder.ts';
import type { FinderDependencies } from '../reuse/link-finder.ts';
import { withWarnings } from '../write/link-warnings.ts';
import type { CreateContext } from '../write/new-links.ts';
import { spellingWarnings, withSpellingWarning } from '../write/other-spellings.ts';
import type { ReuseContext } from '../write/reuse-links.ts';
import { checkDeletion, checkReplacement, creationErrors } from '../write/write-rules.ts';
import { withNotes } from './import-plan.ts';
import type { ImportOptions, ImportResult, Plan } from './import-plan.ts';
import { candidateOf, existedBefore } from './imported-link.ts';
import type { Candidate, ImportedLink } from './imported-link.ts';
import { planImport } from './plan-import.ts';
import type { Row } from './plan-import.ts';
import { withTrialLinks } from './trial-links.ts';
import { writeImports } from './write-imports.ts';

export type ImportLinks = (links: readonly ImportedLink[], options: ImportOptions) => Promise<readonly ImportResult[]>;

/** The maximum number of planning rounds. */
const roundsMax = 3;
/** The kinds of error that reject one row, and not the request. */
const rowErrors = new Set(['conflict', 'forbidden', 'invalid', 'linkBlocked', 'preconditionFailed']);

export function newImportLinks(dependencies: CreateContext & FinderDependencies): ImportLinks {
  const context = { ...dependencies, finder: new LinkFinder(dependencies, dependencies.policy) };
  return async (links, options) => {
    if (options.keepEdits === true && options.onConflict !== 'update')
      throw new ServiceError('invalid', 'keepEdits requires onConflict update', { field: 'keepEdits' });
    const lenient = withoutBlocklist(context);
    const checked = links.map((link): Row => {
      if (link.blocked === true && options.isAdmin !== true)
        return { status: 'invalid', message: 'the link is blocked, so only an administrator can import it' };
      try {
        const candidate = candidateOf(link.code === undefined ? context : lenient, link, options);
        return candidate ?? { status: 'skipped', message: 'the link has expired, and has no code' };
      } catch (error) {
        const { message, field, reason } = asServiceError(error);
        // Some programs free the code of a deleted link by adding a suffix to it, which no link here can have.
        if (link.removalReason === 'deleted' && field === 'code')
          return { status: 'skipped', message: `the link is deleted, and ${message}` };
        return { status: 'invalid', message, field, reason };
      }
    });
    return importRows(lenient, withoutSuperseded(await inKnownDomains(context, checked, options)), options, 1);
  };
}

/**
 * Rejecting a row would leave its code, which may be in print, free for another link. The blocklist stops the link's
 * visits instead, so the caller gains only a code, which a deleted row would also reserve.
 */
function withoutBlocklist(context: ReuseContext): ReuseContext {
  const { policy } = context;
  const { allowed = [], blocked = [], banned, blocklist } = policy.destinations.hostLists ?? {};
  if (blocklist?.table === undefined) return context;
  const destinations = { ...policy.destinations, hostLists: new HostLists({ allowed, blocked, banned }) };
  return { ...context, policy: { ...policy, destinations } };
}

/** The old system may have given the code or external ID of a deleted link to a new one, which takes precedence. */
function withoutSuperseded(rows: readonly Row[]): readonly Row[] {
  const isDeleted = (row: Row): boolean => !('status' in row) && row.removal?.reason === 'deleted';
  if (!rows.some(isDeleted)) return rows;
  const idOf = ({ creatorId, given }: Candidate): string => JSON.stringify([creatorId, given.externalId]);
  const names = new Set(rows.flatMap((row) => ('status' in row || isDeleted(row) ? [] : [row.code, idOf(row)])));
  const skipped = { status: 'skipped', message: 'the link is deleted, and a live row replaces it' } as const;
  return rows.map((row) => (!('status' in row) && isDeleted(row) && names.has(row.code ?? idOf(row)) ? skipped : row));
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
  if (options.dryRun === true) for (const domain of options.plannedDomains ?? []) domains.delete(domain);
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
  const planned = await planImport(context, rows, options);
  let checked: readonly Plan[] = await permitted(context, planned, options);
  if (options.onConflict === 'update') {
    checked = await Promise.all(checked.map(async (plan) => permittedUpdate(context, plan, options)));
    checked = await withTrialLinks(context, checked, options);
    checked = await withAliasNotes(context, checked, options);
  }
  const plans = withRejectedRepeats(planned, await withClaimedIds(context, checked, options));
  const results = plans.map(({ status, code, message, field, reason, differences, leftBehind }): ImportResult => ({
    status,
    code,
    message,
    field,
    reason,
    ...(differences && { differences }),
    ...(leftBehind && { leftBehind }),
  }));
  if (options.dryRun === true) return results;
  const taken = await writeImports(context, plans, options);
  if (taken.size === 0) return results;
  if (round === roundsMax)
    throw new ServiceError('unavailable', 'other clients keep changing these links; repeat the request');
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
      link: { code, url: state?.url, creatorId: state?.creatorId ?? actor?.creatorId, attributes: state },
      actor,
      isImport: true,
      existed: create !== undefined && existedBefore(create.given),
      mayPrecedeTarget: options.dryRun === true || create?.removal !== undefined,
    };
  });
  const errors = await creationErrors(context, creations, options);
  const codes = creating.map(({ code }) => code);
  const spellings = await spellingWarnings(context, codes, options);
  let next = 0;
  return plans.map((plan) => {
    const { code = '', create, message } = plan;
    const error = create && errors[next++];
    if (error !== undefined && rowErrors.has(error.kind)) return { status: 'invalid', message: error.message };
    if (error !== undefined) throw error;
    if (create?.link === undefined) return plan;
    const { warnings } = withSpellingWarning(withWarnings(context.policy, { ...create.link, code }, true), spellings);
    return warnings === undefined ? plan : withNotes(plan, message, ...warnings);
  });
}

/** Rejects the updates and deletions that the caller could not make with other requests. */
async function permittedUpdate(context: CreateContext, plan: Plan, options: ImportOptions): Promise<Plan> {
  const { replace, remove } = plan;
  try {
    if (replace !== undefined) await checkReplacement(context, replace, options);
    if (remove !== undefined) await checkDeletion(context, remove, options);
  } catch (thrown) {
    const error = asServiceError(thrown);
    if (!rowErrors.has(error.kind)) throw error;
    return { status: 'invalid', message: error.message };
  }
  return withNotes(plan, plan.message, ...((replace && withWarnings(context.policy, replace.after).warnings) ?? []));
}

/** Rejects the plans whose external ID belongs to another link. A link in the trash may share its ID. */
async function withClaimedIds(context: CreateContext, plans: readonly Plan[], options: ImportOptions): Promise<Plan[]> {
  const claimants = new Map<Plan, Claimant>();
  const trashed: Claimant[] = [];
  for (const plan of plans) {
    const { code = '', create, replace } = plan;
    const link = replace?.after ?? create?.link ?? create?.versions[0]?.link;
    if (link?.externalId === undefined) continue;
    const claimant = { ...link, code, revision: replace?.before.link.revision ?? 0 };
    if (create?.removal?.reason === 'deleted') trashed.push(claimant);
    else claimants.set(plan, claimant);
  }
  if (options.dryRun !== true) await recordExternalIds(context, trashed, options);
  const errors = await claimErrors(context, [...claimants.values()], options);
  return plans.map((plan) => {
    const claimant = claimants.get(plan);
    const error = claimant && errors.get(claimant);
    if (error === undefined) return plan;
    if (!rowErrors.has(error.kind)) throw error;
    return { status: 'invalid', message: error.message, field: error.field };
  });
}

/** Names the aliases of the links that updates stop, delete, or give to another owner. */
async function withAliasNotes(context: CreateContext, plans: readonly Plan[], options: ImportOptions): Promise<Plan[]> {
  const codes = plans
    .flatMap(({ replace }) => replace ?? [])
    .filter(({ before, after }) => stopsAliases(after) || after.creatorId !== before.link.creatorId)
    .map(({ after }) => after.code)
    .concat(plans.flatMap(({ remove }) => remove?.code ?? []));
  const { byTarget, doubt } = await aliasNames(context, codes, options);
  return plans.map((plan) => {
    const code = (plan.replace?.after ?? plan.remove)?.code;
    if (code === undefined || !codes.includes(code)) return plan;
    const names = byTarget.get(code);
    return withNotes(plan, plan.message, names && aliasWarning(code, names), doubt);
  });
}

/** A row that repeats a rejected row was compared with a link that will not be written, so it is rejected too. */
function withRejectedRepeats(planned: readonly Plan[], checked: readonly Plan[]): readonly Plan[] {
  const rejected = new Map<string | undefined, Plan>();
  return checked.map((plan, i) => {
    const { code, status } = defined(planned[i], 'plan');
    if (plan.status !== status) rejected.set(code, plan);
    return (status === 'exists' ? rejected.get(code) : undefined) ?? plan;
  });
}
