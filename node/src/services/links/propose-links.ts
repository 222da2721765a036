// SPDX-License-Identifier: Apache-2.0
// Groups new links into few Raft proposals, and tries again when a generated code is taken.
import { assert, defined, InvariantError } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { attributeBytes } from '@shortlink/common/link-attributes.ts';
import { codeAt } from '../../core/statemachine/codes/code-list.ts';
import { actorsOf } from '../../core/statemachine/commands/base/actors.ts';
import type { Acted } from '../../core/statemachine/commands/base/actors.ts';
import type { CreateLink } from '../../core/statemachine/commands/links/create-link.ts';
import type { CreateLinks } from '../../core/statemachine/commands/links/create-links.ts';
import type { CommandResult, CreatedLinks } from '../../core/statemachine/results/command-result.ts';
import { freshLink } from '../../core/statemachine/rows/link.ts';
import type { Link } from '../../core/statemachine/rows/link.ts';
import type { CallOptions } from '../../ports/shards.ts';
import type { Caller, ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap, shardOfCommand } from '../shared/find-shard.ts';
import { requestKey } from '../shared/idempotency-keys.ts';
import { asServiceError, failureOf } from '../shared/result-errors.ts';
import { timeLeft } from '../shared/time-left.ts';
import { requireLevelFor, requirementOf } from './check-attributes.ts';
import { codeRequirement, requireNewCode } from './code-support.ts';
import { anonymousCreatorId } from './link-fields.ts';
import type { LinkPolicy, NewLink } from './link-fields.ts';
import { checkNewLink, createLinkCommand, createLinksCommand } from './new-links.ts';
import type { CheckedLink, CreateContext } from './new-links.ts';
import { withPasswordHash } from './passwords.ts';
import { drawRoutingHint, routedTo } from './routing-hint.ts';

/** A link that a client asks for, alone or as a row of a batch. */
export interface CreateRequest {
  readonly link: NewLink;
  /** The client's key; undefined: one is made here, so that only this call can repeat the request. */
  readonly idempotencyKey: string | undefined;
  readonly near?: string | undefined;
  /** Place in the batch that the client sent under its key; undefined: the link came alone. */
  readonly row?: number | undefined;
  readonly actor?: Caller | undefined;
}

export type CreateOutcome =
  | { readonly ok: true; readonly link: Link }
  | { readonly ok: false; readonly error: ServiceError };

/** Called once for each request, with its place in the list. */
export type Settle = (index: number, outcome: CreateOutcome) => void;

/**
 * Creates links for any number of requests with few proposals. What a request is answered does not depend on the others.
 * `settle` is called as soon as the proposal of a request has its answer, so a slow shard delays only its own links.
 * Rejects for defects only.
 */
export type CreateMany = (requests: readonly CreateRequest[], options: CallOptions, settle: Settle) => Promise<void>;

/** Links that one log entry creates in about a millisecond; a longer entry would delay everything else on its node. */
const linksPerProposalMax = 256;
/** Space of a link in a proposal besides its URL and attributes: all other fields are short. */
const linkOverheadBytes = 1024;
/** Proposals after the first one for links whose generated code was taken in the meantime. */
const redrawsMax = 8;
/** Greater than the longest generated code. */
const codeLengthSpan = 256;

export function newCreateMany(dependencies: ServiceDependencies, policy: LinkPolicy): CreateMany {
  const context = { ...dependencies, policy };
  return async (requests, { timeoutMs }, settle) => {
    const left = timeLeft(context.clock, { timeoutMs });
    const all = [...requests.entries()];
    // Hashing takes long, so each link with a password is proposed separately.
    const protectedLinks = all
      .filter(([, { link }]) => link.password !== undefined)
      .map(async ([index, request]) => {
        const { link: asked, row } = request;
        const link = await withPasswordHash(context, asked, request, `${row ?? 0} ${asked.url}`).catch(
          (error: unknown) => settle(index, { ok: false, error: asServiceError(error) }),
        );
        if (link !== undefined) await createAll(context, [[index, { ...request, link }]], left, settle);
      });
    const others = protectedLinks.length === 0 ? all : all.filter(([, { link }]) => link.password === undefined);
    await Promise.all([createAll(context, others, left, settle), ...protectedLinks]);
  };
}

type IndexedRequests = readonly (readonly [index: number, request: CreateRequest])[];

async function createAll(
  context: CreateContext,
  requests: IndexedRequests,
  left: () => CallOptions,
  settle: Settle,
): Promise<void> {
  const checked = checkRequests(context, requests, settle);
  const hasNewFields = checked.some(({ link }) => (link.attributes ?? codeRequirement(link)) !== undefined);
  const supported = hasNewFields ? await keepSupported(context, checked, left(), settle) : checked;
  const proposals = groupLinks(context, supported);
  await Promise.all(proposals.map(async (units) => propose(context, { units, left, redraws: 0 }, settle)));
}

interface IndexedLink {
  /** Place of the request, for `settle`. */
  readonly index: number;
  readonly link: CheckedLink;
  readonly actor: Caller | undefined;
}

interface LinkWithCommand extends IndexedLink {
  readonly command: CreateLink & Acted;
}

/** A command and the links that its result answers. */
interface Unit {
  readonly command: (CreateLink | CreateLinks) & Acted;
  readonly links: readonly IndexedLink[];
}

/** A link without a command of its own shares a `createLinks` command. */
type CheckedRequest = IndexedLink | LinkWithCommand;

/** Settles the invalid requests and returns the others. */
function checkRequests(context: CreateContext, requests: IndexedRequests, settle: Settle): CheckedRequest[] {
  const checked: CheckedRequest[] = [];
  for (const [index, { link: asked, idempotencyKey, near, row = 0, actor }] of requests) {
    try {
      // Throws before the cluster has formed.
      currentMap(context.shards);
      const link = checkNewLink(context, asked, actor);
      if ((link.code ?? link.domain ?? link.attributes ?? idempotencyKey) === undefined) {
        checked.push({ index, link, actor });
      } else {
        const key = requestKey({ idempotencyKey, actor }, context.random);
        const create = createLinkCommand(context, link, key, row);
        const hint = idempotencyKey === undefined ? drawRoutingHint(context) : near;
        const dedup = create.generated ? routedTo(hint, create.dedup) : create.dedup;
        const command = { ...create, dedup, actors: actorsOf([actor?.name]) };
        checked.push({ index, link, actor, command });
      }
    } catch (error) {
      settle(index, { ok: false, error: asServiceError(error) });
    }
  }
  return checked;
}

/** Settles the requests with attributes or codes that the cluster does not support, and returns the others. */
async function keepSupported(
  context: CreateContext,
  requests: readonly CheckedRequest[],
  options: CallOptions,
  settle: Settle,
): Promise<CheckedRequest[]> {
  const rejected = new Set<CheckedRequest>();
  const needsOf = ({ link }: CheckedRequest): string => JSON.stringify([requirementOf(link), codeRequirement(link)]);
  for (const alike of Map.groupBy(requests, needsOf).values()) {
    const { link } = defined(alike[0], 'request');
    try {
      await requireLevelFor(context, link, options);
      await requireNewCode(context, link, options);
    } catch (error) {
      for (const request of alike) {
        rejected.add(request);
        settle(request.index, { ok: false, error: asServiceError(error) });
      }
    }
  }
  return requests.filter((request) => !rejected.has(request));
}

/** Divides the links into proposals, each for one shard. */
function groupLinks(context: CreateContext, links: readonly CheckedRequest[]): Unit[][] {
  const together = links.filter((link) => !('command' in link));
  const apart = links.filter((link) => 'command' in link);
  return [...groupTogether(context, together), ...groupApart(context, apart)];
}

/** One command for all links that fit a proposal and have codes of one length. */
function groupTogether(context: CreateContext, links: readonly IndexedLink[]): Unit[][] {
  const byLength = Map.groupBy(links, ({ link }) => link.codeLength ?? context.policy.codeLength);
  return [...byLength].flatMap(([codeLength, same]) =>
    splitToFit(same).map((part) => [unitOf(context, part, codeLength)]),
  );
}

/** One command for each link. A shard without free codes of one length refuses a whole proposal, so lengths do not share one. */
function groupApart({ shards }: CreateContext, links: readonly LinkWithCommand[]): Unit[][] {
  const groups = Map.groupBy(links, ({ command }) => {
    const shard = shardOfCommand(currentMap(shards), command);
    return shard * codeLengthSpan + (command.generated ? command.codeLength : 0);
  });
  return [...groups.values()]
    .flatMap(splitToFit)
    .map((part) => part.map(({ command, ...link }) => ({ command, links: [link] })));
}

/** Parts of the list that are small enough for a proposal each, in bytes and in links. */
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
  const actors = actorsOf(links.map(({ actor }) => actor?.name));
  const command = createLinksCommand(context, all, codeLength);
  return { command: { ...command, dedup: routedTo(drawRoutingHint(context), command.dedup), actors }, links };
}

interface Proposal {
  /** All for one shard. */
  readonly units: readonly Unit[];
  readonly left: () => CallOptions;
  /** Proposals that were made for these links before, each time with other codes. */
  readonly redraws: number;
}

/** Makes one proposal, and further ones for the links whose generated code was taken in the meantime. */
async function propose(context: CreateContext, proposal: Proposal, settle: Settle): Promise<void> {
  const { units, left, redraws } = proposal;
  const commands = units.map(({ command }) => command);
  const shard = shardOfCommand(currentMap(context.shards), defined(commands[0], 'command of a proposal'));
  for (const { links } of units) for (const { actor } of links) actor?.writtenShards?.add(shard);
  let results: readonly CommandResult[];
  try {
    results = await context.shards.write(shard, commands, left());
  } catch (thrown) {
    const error = asServiceError(thrown);
    // A shard refuses the whole proposal for one command that it cannot take: each command is tried alone.
    if (error.kind === 'invalid' && units.length > 1)
      await Promise.all(units.map(async (unit) => propose(context, { ...proposal, units: [unit] }, settle)));
    else settleAll(units, { ok: false, error }, settle);
    return;
  }
  assert(results.length === units.length, `${results.length} results for ${units.length} commands`);
  const again = units.flatMap((unit, i) => settleUnit(context, unit, defined(results[i], 'result'), settle));
  if (redraws === redrawsMax) {
    settleAll(again, { ok: false, error: failureOf({ kind: 'redraw' }) }, settle);
    return;
  }
  const byShard = Map.groupBy(again, ({ command }) => shardOfCommand(currentMap(context.shards), command));
  for (const open of byShard.values()) await propose(context, { units: open, left, redraws: redraws + 1 }, settle);
}

function settleAll(units: readonly Unit[], outcome: CreateOutcome, settle: Settle): void {
  for (const { links } of units) for (const { index } of links) settle(index, outcome);
}

/** Settles the links that the result answers; returns a unit for those that need another code. */
function settleUnit(context: CreateContext, unit: Unit, result: CommandResult, settle: Settle): Unit[] {
  const { command, links } = unit;
  if (command.type === 'createLinks' && result.kind === 'linksCreated') {
    const redraw = settleLinks(links, result.created, settle);
    // The shard remembers under the old key that these links were not created, so they get a new key, maybe in another shard.
    return redraw.length === 0 ? [] : [unitOf(context, redraw, command.codeLength)];
  }
  if (command.type === 'createLink' && result.kind === 'redraw') return [unit];
  settleAll(
    [unit],
    result.kind === 'link' ? { ok: true, link: result.link } : { ok: false, error: failureOf(result) },
    settle,
  );
  return [];
}

/** Returns the links whose codes were taken in the meantime. */
function settleLinks(links: readonly IndexedLink[], created: CreatedLinks, settle: Settle): IndexedLink[] {
  const redraw: IndexedLink[] = [];
  const failed = created.notCreated.values();
  let failure = failed.next().value;
  let revision = created.firstRevision;
  for (const [place, asked] of links.entries()) {
    const { index } = asked;
    if (failure?.row !== place) {
      settle(index, { ok: true, link: createdLink(asked.link, created, { place, revision: revision++ }) });
      continue;
    }
    if (failure.reason === 'redraw') redraw.push(asked);
    else settle(index, { ok: false, error: codesExhausted() });
    failure = failed.next().value;
  }
  return redraw;
}

function createdLink(
  { url, creatorId = anonymousCreatorId, expiresAtMs }: CheckedLink,
  { codes, codeLength, createdAtMs }: CreatedLinks,
  { place, revision }: { readonly place: number; readonly revision: number },
): Link {
  const code = codeAt(codes, codeLength, place);
  if (code === undefined) throw new InvariantError(`link ${place} was created without a code`);
  return freshLink({ code: fromUtf8(code), url, creatorId, createdAtMs, expiresAtMs, revision });
}

function codesExhausted(): ServiceError {
  return new ServiceError('invalid', 'all codes of this length are taken in this shard; request longer codes');
}
