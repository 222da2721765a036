// SPDX-License-Identifier: Apache-2.0
// Sends the commands of an import to their shards, combined into a few proposals.
import { defined } from '@shortlink/common/assert.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { asEdited, importMarks } from '@shortlink/common/links/import-mark.ts';
import { changedOrigin, datedClicksLevel, importedClicks } from '@shortlink/common/links/link-origin.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import { encodedLinksLevel } from '../../../core/links/commands/create-links.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { actorsOf } from '../../../core/statemachine/commands/base/actors.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { ownDedup } from '../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { trackedWrite } from '../../shared/request-writes.ts';
import { asServiceError, failureOf } from '../../shared/result-errors.ts';
import { recordAliases } from '../aliases/alias-records.ts';
import { responseBytes } from '../response-size.ts';
import { deleteKeepingBlock } from '../write/block-link.ts';
import type { CreateContext } from '../write/new-links.ts';
import { combineImports, unitOf } from './combine-imports.ts';
import type { ImportCommand, ImportUnit } from './combine-imports.ts';
import type { Plan } from './import-plan.ts';

/** The maximum number of links per proposal. A larger log entry would delay all other work on the node. */
const proposalMaxLinks = 256;
const overheadBytes = 1024;
const lostRaces = new Set(['taken', 'revisionMismatch', 'notFound', 'blocked']);
const lostDeletions = new Set(['preconditionFailed', 'notFound', 'gone', 'linkBlocked']);

/** Returns the codes that other clients took or changed concurrently. @throws ServiceError */
export async function writeImports(
  context: CreateContext,
  plans: readonly Plan[],
  { deadlineMs, actor }: WriteOptions,
): Promise<ReadonlySet<string>> {
  const { shards } = context;
  const map = currentMap(shards);
  const importMark = actor?.writeOwner === undefined ? importMarks.byEditor : importMarks.byOwner;
  const marked = (link: Link): Link => ({ ...link, importMark });
  const commands = plans.map((plan) => commandOf(context, plan, marked)).filter((command) => command !== undefined);
  await recordAliases(
    context,
    commands.map(latestStateOf).filter((state) => state !== undefined),
    { deadlineMs },
  );
  const taken = new Set<string>();
  const writes = [...Map.groupBy(commands, ({ code }) => shardOfCode(map, code))].flatMap(([shard, own]) =>
    proposalsOf(own).map(async (proposal) => {
      for (const code of await propose(context, shard, proposal, { deadlineMs, actor })) taken.add(code);
    }),
  );
  const deletions = plans
    .flatMap(({ remove }) => remove ?? [])
    .map(async (link) =>
      deleteLink(context, link, { deadlineMs, actor }).catch((error: unknown) => {
        if (!lostDeletions.has(asServiceError(error).kind)) throw error;
        taken.add(link.code);
      }),
    );
  await Promise.all([...writes, ...deletions]);
  return taken;
}

/** Returns the codes that have lost a race. @throws ServiceError */
async function propose(
  context: CreateContext,
  shard: ShardId,
  commands: readonly ImportCommand[],
  { deadlineMs, actor }: WriteOptions,
): Promise<readonly string[]> {
  const { shards } = context;
  const actors = actorsOf([actor]);
  const send = async (units: readonly ImportUnit[]): Promise<readonly string[]> => {
    const sent = units.map(({ command }) => (actors === undefined ? command : { ...command, actors }));
    const results = await trackedWrite(actor, async () => shards.write(shard, sent, { deadlineMs }));
    return results.flatMap((result, i) => {
      const { codes } = defined(units[i], 'command of a result');
      if (result.kind === 'linksCreated')
        return result.created.notCreated.map(({ row }) => defined(codes[row], 'code'));
      if (result.kind === 'nothing' || result.kind === 'link') return [];
      if (lostRaces.has(result.kind)) return codes;
      throw failureOf(result);
    });
  };
  if (levelOf(currentMap(shards)) < encodedLinksLevel) return send(commands.map(unitOf));
  return send(combineImports(context, commands)).catch(async (error: unknown) => {
    // A split can move the codes of one command to different shards.
    if (!asServiceError(error).isMoved) throw error;
    return send(commands.map(unitOf));
  });
}

async function deleteLink(context: CreateContext, link: Link, options: WriteOptions): Promise<void> {
  const { code, revision: ifRevision, creatorId: ifCreator } = link;
  await deleteKeepingBlock(context, code, options, async () => {
    const command = { type: 'deleteLink', dedup: ownDedup(context), code, ifRevision, ifCreator } as const;
    const result = await proposeCommand(context.shards, command, options);
    if (result.kind !== 'deleted') throw failureOf(result);
  });
}

function commandOf(
  context: CreateContext,
  { code, create, replace }: Plan,
  marked: (link: Link) => Link,
): ImportCommand | undefined {
  if (code === undefined) return undefined;
  if (replace !== undefined) {
    const { before, isEdit } = replace;
    const after = withTotalTime(context, before.link, replace.after);
    const link = isEdit ? asEdited(after) : marked(after);
    const conditions = { restores: before.removal === 'deleted', ifCreator: before.link.creatorId };
    return { type: 'replaceLink', dedup: ownDedup(context), code, link, ...conditions };
  }
  if (create === undefined) return undefined;
  const { removal, versions } = create;
  const link = create.link && marked(create.link);
  const keepMs = context.policy.historyMs ?? 100 * 365 * 86_400_000;
  return { type: 'importLink', code, link, removal: link === undefined ? removal : undefined, versions, keepMs };
}

function withTotalTime({ shards, clock }: CreateContext, before: Link, after: Link): Link {
  if (importedClicks(after) === importedClicks(before) || levelOf(currentMap(shards)) < datedClicksLevel) return after;
  return { ...after, origin: changedOrigin(after, { totalAtMs: clock.nowMs() }) };
}

/** For a removed link, this is the first version of its history, if there is one. */
function latestStateOf(command: ImportCommand): Pick<Link, 'code' | 'url'> | undefined {
  const link = command.type === 'replaceLink' ? command.link : (command.link ?? command.versions[0]?.link);
  return link && { code: command.code, url: link.url };
}

function bytesOf(command: ImportCommand): number {
  // If the link is in a chunk, the leader adds its history to the command.
  if (command.type === 'replaceLink') return limits.recordValueMaxBytes + responseBytes(command.link);
  const { link, removal, versions } = command;
  let size = overheadBytes + (link === undefined ? (removal?.expiredUrl?.length ?? 0) : responseBytes(link));
  for (const version of versions) size += overheadBytes + responseBytes(version.link);
  return size;
}

function proposalsOf(commands: readonly ImportCommand[]): readonly (readonly ImportCommand[])[] {
  const proposals: ImportCommand[][] = [];
  let bytes = 0;
  for (const command of commands) {
    const size = bytesOf(command);
    const last = proposals.at(-1);
    if (last !== undefined && last.length < proposalMaxLinks && bytes + size <= limits.proposalMaxBytes / 2) {
      last.push(command);
      bytes += size;
    } else {
      proposals.push([command]);
      bytes = size;
    }
  }
  return proposals;
}
