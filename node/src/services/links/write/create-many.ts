// SPDX-License-Identifier: Apache-2.0
// Creates links. Every create passes through this file from top to bottom: `batchCreates` combines single requests,
// `newCreateMany` hashes their passwords, and `createAll` states the remaining stages. Each stage settles the requests
// that it rejects, and passes on the others. Read `propose-links.ts` next.
import { defined } from '@shortlink/common/assert.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { actorsOf } from '../../../core/statemachine/commands/base/actors.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { requestKey } from '../../shared/idempotency-keys.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { domainOfNewLink, requireDomain } from '../fields/link-domains.ts';
import type { LinkPolicy } from '../fields/link-fields.ts';
import { withPasswordHash } from '../fields/passwords.ts';
import { LinkFinder } from '../reuse/link-finder.ts';
import type { FinderDependencies } from '../reuse/link-finder.ts';
import type { CheckedRequest, CreateRequest, Settle } from './create-request.ts';
import { routedByKey, routedFreely } from './create-routing.ts';
import { findOrCreate, isIdentified } from './identified-links.ts';
import { checkNewLink, createLinkCommand } from './new-links.ts';
import type { CreateContext } from './new-links.ts';
import { spellingWarnings, withSpellingWarning } from './other-spellings.ts';
import { isPlain, proposeLinks } from './propose-links.ts';
import { reuseOrCreate } from './reuse-links.ts';
import type { ReuseContext } from './reuse-links.ts';
import { creationErrors } from './write-rules.ts';

/**
 * Creates links for any number of requests, using few proposals. Each request succeeds or fails independently. `settle`
 * is called as soon as a request's proposal completes, so a slow shard delays only its own links. The promise is
 * rejected only if there is a bug.
 */
export type CreateMany = (requests: readonly CreateRequest[], options: CallOptions, settle: Settle) => Promise<void>;

type IndexedRequests = readonly { readonly index: number; readonly request: CreateRequest }[];

interface Waiting extends PromiseWithResolvers<Link> {
  readonly request: CreateRequest;
  readonly deadlineMs: number;
}

/**
 * Combines the individual create requests that arrive in one iteration of the event loop. They then share one command,
 * one idempotency row and one message to the engine, like the creates of a pipelined stream.
 * @param soon runs a function at the end of the current event loop iteration
 */
export function batchCreates(
  createMany: CreateMany,
  soon: (run: () => void) => void,
): (request: CreateRequest, deadlineMs: number) => Promise<Link> {
  const waiting: Waiting[] = [];
  const flush = (): void => {
    const all = waiting.splice(0);
    // Use the longest timeout in the batch, so that a request with a short timeout does not make the other requests
    // fail. The API servers enforce each request's own deadline.
    const deadlineMs = all.reduce((longest, one) => Math.max(longest, one.deadlineMs), 0);
    const requests = all.map(({ request }) => request);
    createMany(requests, { deadlineMs }, (index, outcome) => {
      const { resolve, reject } = defined(all[index], 'a waiting create');
      if (outcome.ok) resolve(outcome.link);
      else reject(outcome.error);
    }).catch((error: unknown) => {
      for (const { reject } of all) reject(error);
    });
  };
  return (request, deadlineMs) => {
    const { promise, resolve, reject } = Promise.withResolvers<Link>();
    if (waiting.push({ request, deadlineMs, promise, resolve, reject }) === 1) soon(flush);
    return promise;
  };
}

export function newCreateMany(dependencies: FinderDependencies, policy: LinkPolicy): CreateMany {
  const context = { ...dependencies, policy, finder: new LinkFinder(dependencies, policy) };
  return async (requests, { deadlineMs }, settle) => {
    const all = requests.map((request, index) => ({ index, request }));
    // Password hashing is slow, so each link with a password is proposed separately and does not delay the other links.
    const protectedLinks = all
      .filter(({ request }) => request.link.password !== undefined)
      .map(async ({ index, request }) => {
        const { link: requested, row } = request;
        const link = await withPasswordHash(context, requested, request, `${row ?? 0} ${requested.url}`).catch(
          (error: unknown) => settle(index, { ok: false, error: asServiceError(error) }),
        );
        if (link === undefined) return;
        const hashed = { ...request, link, password: requested.password ?? undefined };
        await createAll(context, [{ index, request: hashed }], { deadlineMs }, settle);
      });
    const others = protectedLinks.length === 0 ? all : all.filter(({ request }) => request.link.password === undefined);
    await Promise.all([createAll(context, others, { deadlineMs }, settle), ...protectedLinks]);
  };
}

async function createAll(
  context: ReuseContext,
  requests: IndexedRequests,
  options: CallOptions,
  settle: Settle,
): Promise<void> {
  // 1. Validate the fields. A link that needs its own command gets it here, with the key that selects its shard.
  const checked = checkRequests(context, requests, settle);

  // 2. The domain must exist.
  const hasDomains = checked.some(({ link }) => domainOfNewLink(link) !== undefined);
  const known = hasDomains ? await inKnownDomains(context, checked, options, settle) : checked;

  // 3. The writer must be allowed to create the link, even if it exists already. Most links need no read for that.
  const errors = await creationErrors(context, known, options);
  const permitted = known.filter(({ index }, i) => {
    const error = errors[i];
    if (error !== undefined) settle(index, { ok: false, error });
    return error === undefined;
  });

  // 4. On a domain that ignores case, the result warns about other spellings of its code.
  const warned = context.policy.caseInsensitiveDomains?.size
    ? await warnOfSpellings(context, permitted, options, settle)
    : settle;

  // 5. Propose the links. A request with an external ID or `reuse` first looks for an existing link.
  const call = { options, settle: warned };
  if (!permitted.some(mayExist)) return proposeLinks(context, permitted, call);
  const ordinary = permitted.filter((request) => !mayExist(request));
  const reusing = permitted.filter((request) => request.link.reuse === true && !isIdentified(request));
  await Promise.all([
    proposeLinks(context, ordinary, call),
    reuseOrCreate(context, reusing, call),
    findOrCreate(context, permitted.filter(isIdentified), call),
  ]);
}

/** Settles the invalid requests and returns the others. */
function checkRequests(context: CreateContext, requests: IndexedRequests, settle: Settle): CheckedRequest[] {
  const checked: CheckedRequest[] = [];
  for (const { index, request } of requests) {
    const { link: requested, idempotencyKey, near, row = 0, actor, password } = request;
    try {
      // Throws if the cluster has not formed yet.
      currentMap(context.shards);
      const link = checkNewLink(context, requested, actor);
      if (isPlain(link) && idempotencyKey === undefined) {
        checked.push({ index, link, actor });
      } else {
        const key = requestKey({ idempotencyKey, actor }, context.random);
        let create = createLinkCommand(context, link, key, row);
        if (create.generated)
          create = idempotencyKey === undefined ? routedFreely(context, create) : routedByKey(context, create, near);
        const command = { ...create, actors: actorsOf([actor]) };
        checked.push({ index, link, actor, command, password });
      }
    } catch (error) {
      settle(index, { ok: false, error: asServiceError(error) });
    }
  }
  return checked;
}

/** Settles the requests whose domain does not exist, and returns the others. */
async function inKnownDomains(
  context: CreateContext,
  requests: readonly CheckedRequest[],
  options: CallOptions,
  settle: Settle,
): Promise<CheckedRequest[]> {
  const rejected = new Set<CheckedRequest>();
  for (const [domain, same] of Map.groupBy(requests, ({ link }) => domainOfNewLink(link))) {
    try {
      if (domain !== undefined) await requireDomain(context.shards, domain, options);
    } catch (error) {
      for (const request of same) {
        rejected.add(request);
        settle(request.index, { ok: false, error: asServiceError(error) });
      }
    }
  }
  return requests.filter((request) => !rejected.has(request));
}

async function warnOfSpellings(
  context: CreateContext,
  requests: readonly CheckedRequest[],
  options: CallOptions,
  settle: Settle,
): Promise<Settle> {
  const codes = requests.map(({ link }) => link.code);
  const warnings = await spellingWarnings(context, codes, options);
  return (index, outcome) =>
    settle(index, outcome.ok ? { ok: true, link: withSpellingWarning(outcome.link, warnings) } : outcome);
}

function mayExist(request: CheckedRequest): boolean {
  return request.link.reuse === true || isIdentified(request);
}
