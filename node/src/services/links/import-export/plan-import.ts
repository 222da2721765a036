// SPDX-License-Identifier: Apache-2.0
// Reads what the planner needs to know. Which codes it tries depends on what it finds, so it runs until it has tried no
// code that was not read.
import { defined } from '@shortlink/common/assert.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { readHolders, readStates } from '../../shared/code-holders.ts';
import type { Holder } from '../../shared/code-holders.ts';
import { linearizable } from '../../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { hasExternalId } from '../external-ids/id-claims.ts';
import { useIdRecords } from '../external-ids/id-records.ts';
import type { ReuseContext } from '../write/reuse-links.ts';
import { isLive, withNotes } from './import-plan.ts';
import type { ImportOptions, ImportResult, LiveRow, Plan } from './import-plan.ts';
import type { Candidate } from './imported-link.ts';
import { wantedOf } from './row-codes.ts';
import { descriptionOf, RowPlanner } from './row-planner.ts';

export type Row = Candidate | ImportResult;

/** The owner's live links take precedence over those that were transferred or removed. */
const searches = [{}, { creatorId: undefined, statuses: linkStatuses }];

/** With `onConflict: 'fail'`, the plans end at the first conflict. @throws ServiceError */
export async function planImport(
  context: ReuseContext,
  rows: readonly Row[],
  options: ImportOptions,
): Promise<readonly Plan[]> {
  const { onConflict, reuse = false } = options;
  const derived = rows.filter(
    (row): row is LiveRow => !('status' in row) && isLive(row) && (row.code === undefined || onConflict === 'rename'),
  );
  const known = {
    holders: new Map<string, Holder | undefined>(),
    states: new Map<string, readonly Link[]>(),
    key: reuse && derived.length > 0 ? await context.finder.key(options) : undefined,
    identified: await identifiedCodes(context, rows, options),
    similar: new Map<Candidate, readonly string[]>(),
    descriptions: new Set(reuse ? derived.map(({ link }) => descriptionOf(link)) : []),
  };
  const read = async (codes: readonly string[]): Promise<number> => {
    const used = await lookUp(context, codes, options);
    for (const code of codes) known.holders.set(code, used.get(code));
    return used.size;
  };
  // The planner always tries a row's own code, so reading these first usually saves a second run.
  await read([
    ...new Set(rows.map((row) => ('status' in row ? undefined : row.code)).filter((code) => code !== undefined)),
  ]);
  const planAll = async (): Promise<readonly Plan[]> => {
    for (;;) {
      const planner = new RowPlanner(context, options, known);
      const plans = rows.map((row) => ('status' in row ? row : planner.plan(row)));
      if (planner.lacksKey) {
        known.key = await context.finder.key(options);
        continue;
      }
      const usedCount = await read([...planner.unread]);
      const states = await readStates(context, [...planner.unreadStates], options);
      for (const code of planner.unreadStates) known.states.set(code, states.get(code) ?? []);
      if (usedCount === 0 && states.size === 0) return plans;
    }
  };
  let plans = await planAll();
  for (const filter of reuse ? searches : []) {
    const missing = plans.flatMap(({ create, code }) =>
      create && isLive(create) && code !== create.code ? create : [],
    );
    const lists = await context.finder.similarCodes(missing.map(wantedOf), filter, options);
    for (const [i, codes] of lists.entries())
      if (codes.length > 0) known.similar.set(defined(missing[i], 'row'), codes);
    if (lists.some((codes) => codes.length > 0)) plans = await planAll();
  }
  if (onConflict === 'update' && !reuse) plans = await withTwinNotes(context, plans, options);
  const stop = onConflict === 'fail' ? plans.findIndex(({ status }) => status === 'conflict') : -1;
  return stop === -1 ? plans : plans.slice(0, stop + 1);
}

/** An update cannot tell an edited row without a code from a new one, so it names the link that the row may mean. */
async function withTwinNotes(context: ReuseContext, plans: readonly Plan[], options: ImportOptions): Promise<Plan[]> {
  const rows = plans.flatMap(({ create }) =>
    create && isLive(create) && (create.code ?? create.link.externalId) === undefined ? create : [],
  );
  const lists = await context.finder.similarCodes(rows.map(wantedOf), {}, options);
  const twins = new Map<Candidate | undefined, string | undefined>(rows.map((row, i) => [row, lists[i]?.[0]]));
  return plans.map((plan) => {
    const twin = twins.get(plan.create);
    if (twin === undefined) return plan;
    const note = `the destination already has the link "${twin}"; to update that link instead, give the row its code`;
    return withNotes({ ...plan, reason: undefined }, plan.message, note);
  });
}

/** Returns the codes of the links that have the external IDs of rows that may need one, even if they are in the trash. */
async function identifiedCodes(
  context: ReuseContext,
  rows: readonly Row[],
  { deadlineMs, onConflict }: ImportOptions,
): Promise<ReadonlyMap<Candidate, string | undefined>> {
  const items = rows
    .filter((row): row is Candidate => !('status' in row) && (row.code === undefined || onConflict === 'rename'))
    .map((row) => ({ row, creatorId: row.creatorId, externalId: row.link?.externalId ?? row.given.externalId?.trim() }))
    .filter(hasExternalId);
  return new Map(
    await useIdRecords(
      context,
      items,
      { deadlineMs },
      (record, { row }) => [row, (record.current() ?? record.links().at(-1))?.link.code] as const,
    ),
  );
}

/** Like `readHolders`, but with one read per shard for the unused codes and live links, which are nearly all. */
async function lookUp(
  context: ReuseContext,
  codes: readonly string[],
  options: ImportOptions,
): Promise<ReadonlyMap<string, Holder>> {
  const { shards } = context;
  const map = currentMap(shards);
  const holders = new Map<string, Holder>();
  const removed: string[] = [];
  const reads = [...Map.groupBy(codes, (code) => shardOfCode(map, code))].map(async ([shard, some]) => {
    // A retried import writes nothing, but must still wait for its acknowledgement level.
    options.actor?.writtenShards?.add(shard);
    const operations = some.map((code) => ({ type: 'link', code }) as const);
    const results = await shards.read(shard, operations, linearizable(options));
    for (const [i, code] of some.entries()) {
      const result = defined(results[i], 'result of a read');
      if (result.kind === 'gone') removed.push(code);
      if (result.kind === 'link')
        holders.set(code, { link: result.link, removal: undefined, isBlocked: result.link.block !== undefined });
    }
  });
  await Promise.all(reads);
  for (const [code, holder] of await readHolders(context, removed, options)) holders.set(code, holder);
  return holders;
}
