// SPDX-License-Identifier: Apache-2.0
// Groups new links into a few Raft proposals, and retries if a generated code is already taken.
//
// Plain links with generated codes share one `createLinks` command. A link with its own code, domain, attributes or
// idempotency key gets its own `createLink` command, and those commands are grouped by shard. If a group can be
// combined, one `createLinks` command with all of its keys is proposed first. Only the links that it skips, such as
// retries, then need their own commands (ADR 0017).
import { assert, defined } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { attributeBytes } from '@shortlink/common/links/link-attributes.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { codeAt } from '../../../core/links/codes/code-list.ts';
import type { CreateLink } from '../../../core/links/commands/create-link.ts';
import { encodedLinksLevel } from '../../../core/links/commands/create-links.ts';
import type { CreateLinks } from '../../../core/links/commands/create-links.ts';
import { withAttributeChanges } from '../../../core/links/rows/attribute-block.ts';
import { freshLink } from '../../../core/links/rows/link.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { actorsOf } from '../../../core/statemachine/commands/base/actors.ts';
import type { WithActors } from '../../../core/statemachine/commands/base/actors.ts';
import { isKeyedBatch } from '../../../core/statemachine/commands/table.ts';
import type { CommandResult, CreatedLinks } from '../../../core/statemachine/results/command-result.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { currentMap, shardOfCommand } from '../../shared/find-shard.ts';
import { asServiceError, asUnknownOutcome, failureOf } from '../../shared/result-errors.ts';
import { anonymousCreatorId } from '../fields/link-fields.ts';
import type {
  CheckedRequest,
  CreateCall,
  CreateOutcome,
  IndexedLink,
  LinkWithCommand,
  Settle,
} from './create-request.ts';
import { rerouted, routedFreely } from './create-routing.ts';
import { withWarnings } from './link-warnings.ts';
import { codesExhausted, createsAlias, withRecordedAliases } from './new-aliases.ts';
import { combinedCommand, createLinksCommand } from './new-links.ts';
import type { CheckedLink, CreateContext } from './new-links.ts';

/** This many links take about a millisecond to apply. A larger log entry would delay all other work on the node. */
const linksPerProposalMax = 256;
/** The bytes that a link takes in a proposal, in addition to its URL and attributes. All other fields are short. */
const linkOverheadBytes = 1024;
/** The maximum number of retries for links whose generated code was taken concurrently. */
const redrawsMax = 8;
/**
 * The multiplier for combining a shard ID and a code length into one grouping key. It exceeds the longest generated
 * code.
 */
const codeLengthSpan = 256;

/** A command and the links that it creates. */
interface Unit {
  readonly command: (CreateLink | CreateLinks) & WithActors;
  readonly links: readonly CheckedRequest[];
}

/** Creates links that have passed all checks, without looking for existing ones. */
export async function proposeLinks(
  context: CreateContext,
  links: readonly CheckedRequest[],
  { options, settle }: CreateCall,
): Promise<void> {
  await Promise.all(
    groupLinks(context, links).map((units) => propose(context, { units, options, redraws: 0 }, settle)),
  );
}

/** Divides the links into proposals, each for one shard. */
function groupLinks(context: CreateContext, links: readonly CheckedRequest[]): Unit[][] {
  const combinable = links.filter((link) => !('command' in link));
  const individual = links.filter((link) => 'command' in link);
  if (individual.length === 0) return groupCombined(context, combinable);
  const map = currentMap(context.shards);
  // Aliases also depend on the shards of their targets, whose failure must not affect other links.
  const {
    keyed = [],
    aliases = [],
    other = [],
  } = Object.groupBy(individual, ({ link, command }) => {
    if (isAliasUrl(link.url)) return 'aliases';
    return isPlain(link) && !command.declined ? 'keyed' : 'other';
  });
  return [
    ...groupCombined(context, combinable),
    ...groupByShard(map, keyed).map((same) => (same.length > 1 ? [keyedUnitOf(context, same)] : separateUnits(same))),
    ...groupByShard(map, aliases).map(separateUnits),
    ...groupByShard(map, other).map((same) =>
      canCombine(map, same) ? [keyedUnitOf(context, same)] : separateUnits(same),
    ),
  ];
}

/** `createLinks` neither generates the codes of a domain, nor reuses a code. A group is never reordered. */
function canCombine(map: ClusterMap, links: readonly LinkWithCommand[]): boolean {
  if (links.length === 1 || levelOf(map) < encodedLinksLevel) return false;
  const commands = links.map(({ command }) => command);
  if (commands.every(({ generated }) => generated))
    return commands.every(({ domain, declined }) => (domain ?? declined) === undefined);
  return new Set(commands.map(({ code }) => code)).size === links.length && !map.policy.reuseDeadCodes;
}

/** A plain link can share a `createLinks` command at every level, and needs no key of its own. */
export function isPlain({ code, domain, attributes, implied, url }: CheckedLink): boolean {
  return (code ?? domain ?? attributes ?? implied) === undefined && !isAliasUrl(url);
}

/** Combines links with the same code length into one `createLinks` command per proposal. */
function groupCombined(context: CreateContext, links: readonly IndexedLink[]): Unit[][] {
  const byLength = Map.groupBy(links, ({ link }) => link.codeLength ?? context.policy.codeLength);
  return [...byLength].flatMap(([codeLength, same]) =>
    splitToFit(same).map((part) => [unitOf(context, part, codeLength)]),
  );
}

/**
 * Groups the links that have their own commands, by shard and by code length. Different code lengths go into separate
 * proposals, because a shard that has no free codes of one length rejects the whole proposal.
 */
function groupByShard(map: ClusterMap, links: readonly LinkWithCommand[]): LinkWithCommand[][] {
  const groups = Map.groupBy(
    links,
    ({ command }) => shardOfCommand(map, command) * codeLengthSpan + (command.generated ? command.codeLength : 0),
  );
  return [...groups.values()].flatMap(splitToFit);
}

/** Replaces the commands of links with one `createLinks` command that has their keys. */
function keyedUnitOf(context: CreateContext, links: readonly LinkWithCommand[]): Unit {
  const commands = links.map(({ command }) => command);
  const actors = actorsOf(links.map(({ actor }) => actor));
  return { command: { ...combinedCommand(context, commands), actors }, links };
}

/** Returns a unit for each link that has its own command. */
function separateUnits(links: readonly CheckedRequest[]): Unit[] {
  return links.filter((link) => 'command' in link).map((link) => ({ command: link.command, links: [link] }));
}

/** Splits the links into groups that each fit the size and count limits of a proposal. */
function splitToFit<T extends IndexedLink>(links: readonly T[]): T[][] {
  const parts: T[][] = [];
  let part: T[] = [];
  let bytes = 0;
  for (const item of links) {
    const { url, attributes } = item.link;
    const itemBytes = url.length + (attributes === undefined ? 0 : attributeBytes(attributes)) + linkOverheadBytes;
    if (part.length === linksPerProposalMax || bytes + itemBytes > limits.proposalMaxBytes) {
      parts.push(part);
      part = [];
      bytes = 0;
    }
    part.push(item);
    bytes += itemBytes;
  }
  if (part.length > 0) parts.push(part);
  return parts;
}

function unitOf(context: CreateContext, links: readonly IndexedLink[], codeLength: number): Unit {
  const all = links.map(({ link }) => link);
  const actors = actorsOf(links.map(({ actor }) => actor));
  const command = createLinksCommand(context, all, codeLength);
  return { command: { ...routedFreely(context, command), actors }, links };
}

interface Proposal {
  /** All units belong to the same shard. */
  readonly units: readonly Unit[];
  readonly options: CallOptions;
  /** The number of earlier proposals for these links, each with different codes. */
  readonly redraws: number;
  /** True if an earlier proposal for these links has an unknown outcome. */
  readonly mayBeDone?: boolean;
}

/** Proposes the units, then retries the links whose generated code was taken concurrently. */
async function propose(context: CreateContext, proposal: Proposal, settle: Settle): Promise<void> {
  const { units, options, redraws } = proposal;
  const commands = units.map(({ command }) => command);
  const shard = shardOfCommand(currentMap(context.shards), defined(commands[0], 'command of a proposal'));
  for (const { links } of units) for (const { actor } of links) actor?.writtenShards?.add(shard);
  let results: readonly CommandResult[];
  try {
    const sent = commands.some(createsAlias) ? await withRecordedAliases(context, commands, options) : commands;
    results = await context.shards.write(shard, sent, options);
  } catch (thrown) {
    const error = asServiceError(thrown);
    const keyed = units.find(({ command }) => isKeyedBatch(command));
    // A split can move the keys of a batch to different shards, and one invalid link invalidates the batch.
    if (keyed !== undefined && (error.isMoved || error.kind === 'invalid')) {
      const mayBeDone = error.kind === 'timeout';
      await proposeAgain(context, { ...proposal, units: separateUnits(keyed.links), mayBeDone }, settle);
    }
    // One invalid command makes the shard reject the whole proposal, so retry each command separately.
    else if (error.kind === 'invalid' && units.length > 1)
      await Promise.all(units.map(async (unit) => propose(context, { ...proposal, units: [unit] }, settle)));
    else settleAll(units, { ok: false, error: proposal.mayBeDone === true ? asUnknownOutcome(error) : error }, settle);
    return;
  }
  assert(results.length === units.length, `${results.length} results for ${units.length} commands`);
  const retries = units.flatMap((unit, i) => settleUnit(context, unit, defined(results[i], 'result'), settle));
  if (redraws === redrawsMax) {
    settleAll(retries, { ok: false, error: failureOf({ kind: 'redraw' }) }, settle);
    return;
  }
  await proposeAgain(context, { units: retries, options, redraws: redraws + 1 }, settle);
}

/** Like `propose`, for units that may belong to different shards. */
async function proposeAgain(context: CreateContext, proposal: Proposal, settle: Settle): Promise<void> {
  const byShard = Map.groupBy(proposal.units, ({ command }) => shardOfCommand(currentMap(context.shards), command));
  await Promise.all(Array.from(byShard.values(), async (units) => propose(context, { ...proposal, units }, settle)));
}

function settleAll(units: readonly Unit[], outcome: CreateOutcome, settle: Settle): void {
  for (const { links } of units) for (const { index } of links) settle(index, outcome);
}

/** Settles the links that have a final result. Returns units for the links that must be proposed again. */
function settleUnit(context: CreateContext, unit: Unit, result: CommandResult, settle: Settle): Unit[] {
  const { command, links } = unit;
  if (command.type === 'createLinks' && result.kind === 'linksCreated') {
    const redraw = settleLinks(context, links, result.created, settle);
    if (isKeyedBatch(command)) return separateUnits(redraw);
    // The shard has stored this failure under the old idempotency key. The retry therefore uses a new key, which may
    // select another shard.
    return redraw.length === 0 ? [] : [unitOf(context, redraw, command.codeLength)];
  }
  if (command.type === 'createLink' && result.kind === 'redraw') return [unit];
  if (command.type === 'createLink' && command.generated && result.kind === 'taken')
    return [{ command: rerouted(context, command), links }];
  const isCustom = command.type === 'createLink' && !command.generated;
  const link = result.kind === 'link' ? withWarnings(context.policy, result.link, isCustom) : undefined;
  settleAll([unit], link === undefined ? { ok: false, error: failureOf(result) } : { ok: true, link }, settle);
  return [];
}

/** Settles the links of a `createLinks` result, and returns those that must be proposed again. */
function settleLinks(
  { policy }: CreateContext,
  links: readonly CheckedRequest[],
  created: CreatedLinks,
  settle: Settle,
): CheckedRequest[] {
  const redraw: CheckedRequest[] = [];
  const failed = created.notCreated.values();
  let failure = failed.next().value;
  let revision = created.firstRevision;
  for (let position = 0; position < links.length; position++) {
    const requested = defined(links[position], 'link of a command');
    const { index } = requested;
    if (failure?.row !== position) {
      const link = createdLink(requested, created, { position, revision: revision++ });
      // Bulk creates of plain links skip the warnings for speed, unless a destination can form a loop.
      const skipsWarnings = policy.destinations.ownPath === undefined && isPlain(requested.link);
      settle(index, {
        ok: true,
        link: skipsWarnings ? link : withWarnings(policy, link, requested.link.code !== undefined),
      });
      continue;
    }
    if (failure.reason !== 'exhausted') redraw.push(requested);
    else settle(index, { ok: false, error: codesExhausted() });
    failure = failed.next().value;
  }
  return redraw;
}

function createdLink(
  requested: CheckedRequest,
  { codes, codeLength, createdAtMs }: CreatedLinks,
  { position, revision }: { readonly position: number; readonly revision: number },
): Link {
  const { url, creatorId = anonymousCreatorId, expiresAtMs } = requested.link;
  const code = requested.link.code ?? fromUtf8(defined(codeAt(codes, codeLength, position), 'code of a created link'));
  const link = freshLink({ code, url, creatorId, createdAtMs, expiresAtMs, revision });
  return withAttributeChanges(link, 'command' in requested ? requested.command.attributes : undefined);
}
