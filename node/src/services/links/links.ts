// SPDX-License-Identifier: Apache-2.0
// The link service, which creates, reads, updates, deletes and lists links for every API.
//
// A write is validated, turned into a command with an idempotency fingerprint, and proposed to the shard that owns its
// code. Concurrent creates are combined into few proposals. A read goes to the owning shard, and a listing merges the
// results of all shards.
// Read `write/create-many.ts` next for a create, and `visit/find-link.ts` for a visit.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import type { LinkVersion } from '../../core/links/rows/link-history.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import type { CallOptions } from '../../ports/shards.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { areAliasesRecorded } from '../records/scan-progress.ts';
import type { MutationOptions, QueryOptions, ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../shared/find-shard.ts';
import { clientKey } from '../shared/idempotency-keys.ts';
import { proposeCommand } from '../shared/propose-command.ts';
import { failureOf, foreignLink, gone, notFound } from '../shared/result-errors.ts';
import { aliasWarnings, stopsAliases } from './aliases/affected-aliases.ts';
import type { StoppingFields } from './aliases/affected-aliases.ts';
import { recordedAliases } from './aliases/alias-records.ts';
import type { RecordedAliases } from './aliases/alias-records.ts';
import { targetStatuses } from './aliases/alias-targets.ts';
import { recordWritten } from './external-ids/id-claims.ts';
import type { KeptLink } from './external-ids/id-records.ts';
import type { HostLists } from './fields/host-lists.ts';
import { knownCode } from './fields/link-codes.ts';
import type { LinkPolicy, NewLink, OwnerRestriction } from './fields/link-fields.ts';
import { keptUntilMs } from './fields/link-retention.ts';
import { withPasswordHash } from './fields/passwords.ts';
import { findByExternalId } from './find-by-id.ts';
import type { IdQuery } from './find-by-id.ts';
import { listAcrossShards } from './link-pages.ts';
import type { LinkPage, ListQuery } from './link-pages.ts';
import { purgeMatching } from './purge-matching.ts';
import type { PurgedLinks } from './purge-matching.ts';
import type { PurgeOptions, PurgeQuery } from './purge-selection.ts';
import type { PurgeDependencies } from './purge-steps.ts';
import { linkHistory, recoverLink, restoreLink } from './retention/link-history.ts';
import type { HistoryEntry, RestoreOptions } from './retention/link-history.ts';
import { purgeLink, remainingCopies } from './retention/purge-link.ts';
import type { Purged } from './retention/purge-link.ts';
import { resetClicks } from './retention/reset-clicks.ts';
import type { ResetOptions } from './retention/reset-clicks.ts';
import { listTrash } from './retention/trash.ts';
import type { TrashPage, TrashQuery } from './retention/trash.ts';
import type { FinderDependencies } from './reuse/link-finder.ts';
import { usedVisits } from './visit/visit-limits.ts';
import { blockLink, deleteKeepingBlock } from './write/block-link.ts';
import { deleteCommand, updateCommand } from './write/change-links.ts';
import type { LinkChanges } from './write/change-links.ts';
import { countingRows } from './write/count-creates.ts';
import { batchCreates, newCreateMany } from './write/create-many.ts';
import type { CreateMany } from './write/create-many.ts';
import type { CreateOutcome, CreateRequest } from './write/create-request.ts';
import { withWarnings } from './write/link-warnings.ts';
import type { SavedLink } from './write/link-warnings.ts';
import type { CreateContext } from './write/new-links.ts';
import { drawRoutingHint } from './write/routing-hint.ts';
import { transferLink } from './write/transfer-link.ts';
import type { TransferOptions } from './write/transfer-link.ts';
import { checkDeletion, checkUpdates } from './write/write-rules.ts';

interface FoundLink {
  readonly link: Link;
  readonly expired: boolean;
}

/** Protocol-independent operations on links. Methods throw ServiceError. */
export interface LinksService {
  readonly hostLists: HostLists | undefined;
  /** Returns a hint that routes a create to this node's home region, or undefined if no hint is needed. */
  routingHint(): string | undefined;
  /** Names the aliases of a link that was deleted, purged or blocked. A failure is only a warning. */
  aliasWarnings(code: string, options: WriteOptions): Promise<readonly string[]>;
  /** Returns a link's aliases of any status and owner, or undefined if only the search index knows them all. */
  recordedAliases(code: string, options: CallOptions): Promise<RecordedAliases | undefined>;
  /** Returns the status of the target of each alias among these links, unless it is unavailable. */
  targetStatuses(links: readonly Link[], options: CallOptions): Promise<ReadonlyMap<string, LinkStatus>>;
  create(link: NewLink, options: MutationOptions): Promise<SavedLink>;
  /** Returns one outcome per link, in request order. Each link succeeds or fails independently. */
  createBatch(links: readonly NewLink[], options: MutationOptions): Promise<readonly CreateOutcome[]>;
  readonly createMany: CreateMany;
  get(code: string, options: QueryOptions & OwnerRestriction): Promise<Link>;
  /** Like `get`, but also returns an expired link. */
  getWithExpired(code: string, options: QueryOptions & OwnerRestriction): Promise<FoundLink>;
  /** Returns the visits that count towards the link's limit, or 0 if it has none. */
  usedVisits(link: Link, options: CallOptions): Promise<number>;
  update(code: string, changes: LinkChanges, options: MutationOptions & OwnerRestriction): Promise<Link>;
  /** Returns the revision of the deletion. */
  delete(
    code: string,
    options: MutationOptions & OwnerRestriction & { readonly ifRevision?: Revision | undefined },
  ): Promise<Revision>;
  list(query: ListQuery, options: QueryOptions): Promise<LinkPage>;
  /** Returns the versions of a live, deleted or expired link, newest first. */
  history(code: string, options: QueryOptions & OwnerRestriction): Promise<readonly HistoryEntry[]>;
  restore(code: string, options: RestoreOptions): Promise<Link>;
  /** Restores the link only if a restore of the cluster moved it to the trash. */
  recover(code: string, options: MutationOptions & { readonly ifCreator: string }): Promise<Link>;
  transfer(code: string, creatorId: string, options: TransferOptions): Promise<Link>;
  /** Blocks or unblocks a live, deleted or expired link of any creator. Returns warnings. */
  setBlocked(code: string, blocked: boolean, options: MutationOptions): Promise<readonly string[]>;
  /** Erases the clicks of a live or expired link. Later visits count again. */
  resetClicks(code: string, options: ResetOptions): Promise<Link>;
  /** Erases a live, deleted or expired link of any creator. */
  purge(code: string, options: MutationOptions): Promise<Purged>;
  /** Erases one owner's links that have an external ID or a tag. */
  purgeMatching(query: PurgeQuery, options: PurgeOptions): Promise<PurgedLinks>;
  /** Returns the live or expired link that has an external ID. */
  find(query: IdQuery, options: WriteOptions & OwnerRestriction): Promise<KeptLink>;
  trash(query: TrashQuery, options: QueryOptions & OwnerRestriction): Promise<TrashPage>;
  /** Returns when the link with this latest version is discarded, or undefined if it is live or kept indefinitely. */
  keptUntilMs(latest: LinkVersion): number | undefined;
  /** Returns how long an expired link without `expiredUrl` is kept, or undefined if there is no limit. */
  expiredKeepMs(): number | undefined;
}

/**
 * @param soon runs a function at the end of the current event loop iteration. If `soon` is omitted, concurrent creates
 * are not combined.
 */
export function newLinksService(
  dependencies: FinderDependencies & PurgeDependencies & { readonly metrics?: MetricsSink },
  policy: LinkPolicy,
  soon: (run: () => void) => void = (run) => run(),
): LinksService {
  const { shards } = dependencies;
  const context = { ...dependencies, policy };
  const uncounted = newCreateMany(dependencies, policy);
  const createMany = countingRows(uncounted, dependencies.metrics);
  const createOne = batchCreates(uncounted, soon);
  return {
    get hostLists() {
      return policy.destinations.hostLists;
    },
    create: (link, { deadlineMs, idempotencyKey, near, actor }) =>
      createOne({ link, idempotencyKey, near, actor }, deadlineMs),
    createBatch: async (links, { deadlineMs, idempotencyKey, near, actor }) => {
      checkBatch(links);
      // These two checks throw for the whole batch, instead of failing each row.
      currentMap(shards);
      if (idempotencyKey !== undefined) clientKey(idempotencyKey);
      const requests = links.map((link, row) => ({ link, idempotencyKey, near, row, actor }));
      return outcomesOf(createMany, requests, { deadlineMs });
    },
    routingHint: () => drawRoutingHint(dependencies),
    aliasWarnings: async (code, options) => aliasWarnings(context, [knownCode(code)], options),
    recordedAliases: async (code, options) =>
      (await areAliasesRecorded(context, options)) ? recordedAliases(context, [code], options) : undefined,
    targetStatuses: async (links, options) => targetStatuses(context, links, options),
    createMany,
    get: async (code, options) => getLink(dependencies, knownCode(code), options),
    getWithExpired: async (code, options) => getWithExpired(dependencies, knownCode(code), options),
    usedVisits: async (link, options) =>
      link.maxVisits === undefined ? 0 : ((await usedVisits(shards, [link], options))[0] ?? 0),
    update: async (code, changes, options) => updateLink(context, code, changes, options),
    delete: async (code, options) => {
      const command = deleteCommand(dependencies, code, options);
      await checkDeletion(context, command, options);
      return deleteKeepingBlock(context, command.code, options, async () => {
        const result = await proposeCommand(shards, command, options);
        return result.kind === 'deleted' ? result.revision : failChange(dependencies, command.code, result, options);
      });
    },
    list: (query, options) => listAcrossShards(dependencies, query, options),
    history: async (code, options) => linkHistory(dependencies, knownCode(code), options),
    recover: async (code, options) => recoverLink(context, knownCode(code), options),
    restore: async (code, options) => {
      const link = await restoreLink(context, knownCode(code), options);
      return withChangeWarnings(context, link, link, options);
    },
    transfer: async (code, creatorId, options) => transferLink(context, knownCode(code), creatorId, options),
    setBlocked: async (code, blocked, options) => blockLink(context, knownCode(code), blocked, options),
    resetClicks: async (code, options) => resetClicks(context, knownCode(code), options),
    purge: async (code, options) => {
      await purgeLink(context, code, options);
      return remainingCopies(context);
    },
    purgeMatching: async (query, options) => purgeMatching(context, query, options),
    find: async (query, options) => findByExternalId(context, query, options),
    trash: (query, options) => listTrash(context, query, options),
    keptUntilMs: (latest) => keptUntilMs(policy, latest),
    expiredKeepMs: () => policy.keepExpiredMs,
  };
}

/** @throws ServiceError invalid */
function checkBatch(links: readonly NewLink[]): void {
  if (links.length === 0 || links.length > limits.batchMaxLinks) {
    const message = `a batch must have 1 to ${limits.batchMaxLinks} links, got ${links.length}`;
    throw new ServiceError('invalid', message, { field: 'links' });
  }
  if (links.filter(({ password }) => typeof password === 'string').length > limits.batchMaxPasswords) {
    const message = `a batch can have at most ${limits.batchMaxPasswords} links with a password`;
    throw new ServiceError('invalid', message, { field: 'links' });
  }
}

async function updateLink(
  context: CreateContext,
  code: string,
  changes: LinkChanges,
  options: MutationOptions & OwnerRestriction,
): Promise<SavedLink> {
  const command = updateCommand(context, code, await withPasswordHash(context, changes, options, code), options);
  await checkUpdates(context, [command], options);
  const result = await proposeCommand(context.shards, command, options);
  if (result.kind !== 'link') return failChange(context, command.code, result, options);
  if (changes.externalId) await recordWritten(context, [result.link], options);
  return withChangeWarnings(context, result.link, changes, options);
}

async function withChangeWarnings(
  context: CreateContext,
  link: Link,
  changes: StoppingFields,
  options: WriteOptions,
): Promise<SavedLink> {
  const saved = withWarnings(context.policy, link);
  const warnings = stopsAliases(changes) ? await aliasWarnings(context, [link.code], options) : [];
  return warnings.length === 0 ? saved : { ...saved, warnings: [...(saved.warnings ?? []), ...warnings] };
}

/** @throws ServiceError notFound or gone */
export async function getLink(
  dependencies: ServiceDependencies,
  code: string,
  options: QueryOptions & OwnerRestriction,
): Promise<Link> {
  const { shards } = dependencies;
  const { ifCreator } = options;
  const map = currentMap(shards);
  const [result] = await shards.read(shardOfCode(map, code), [{ type: 'link', code }], options);
  if (result?.kind === 'link' && (ifCreator === undefined || ifCreator === result.link.creatorId)) return result.link;
  if (result?.kind !== 'gone') throw notFound();
  if (ifCreator !== undefined) {
    // Only the history records the creator of a removed link. `linkHistory` throws notFound for other creators.
    await linkHistory(dependencies, code, options);
  }
  throw gone(result.reason);
}

async function getWithExpired(
  dependencies: ServiceDependencies,
  code: string,
  options: QueryOptions & OwnerRestriction,
): Promise<FoundLink> {
  const { action, link } = defined((await linkHistory(dependencies, code, options))[0], 'latest version');
  if (action === 'deleted') throw gone(action);
  return { link, expired: action === 'expired' };
}

async function outcomesOf(
  createMany: CreateMany,
  requests: readonly CreateRequest[],
  options: CallOptions,
): Promise<readonly CreateOutcome[]> {
  const outcomes: (CreateOutcome | undefined)[] = requests.map(() => undefined);
  await createMany(requests, options, (index, outcome) => {
    outcomes[index] = outcome;
  });
  return outcomes.map((outcome) => defined(outcome, 'outcome of a request'));
}

/** If the caller can read the link, the error reports that it has another owner, not that it is missing. */
async function failChange(
  dependencies: ServiceDependencies,
  code: string,
  result: CommandResult,
  { deadlineMs, actor }: MutationOptions,
): Promise<never> {
  if (result.kind === 'notFound' && actor?.writeOwner !== undefined && actor.owner === undefined) {
    await getLink(dependencies, code, { deadlineMs, consistency: 'linearizable' });
    throw foreignLink();
  }
  throw failureOf(result);
}
