// SPDX-License-Identifier: Apache-2.0
// Completes the creates that have `reuse`: returns the links that exist, and creates the others under their derived
// codes. A request that loses a code to a concurrent request looks again, and normally finds the winner's link.
import { defined } from '@shortlink/common/assert.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { actorsOf } from '../../../core/statemachine/commands/base/actors.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { requestKey } from '../../shared/idempotency-keys.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { checkTargetWorks } from '../aliases/alias-targets.ts';
import { anonymousCreatorId } from '../fields/link-fields.ts';
import { derivedCodesMax } from '../reuse/link-finder.ts';
import type { LinkFinder } from '../reuse/link-finder.ts';
import type { WantedLink } from '../reuse/link-identity.ts';
import type { CheckedRequest, CreateCall, Settle } from './create-request.ts';
import { withWarnings } from './link-warnings.ts';
import { createLinkCommand } from './new-links.ts';
import type { CreateContext } from './new-links.ts';
import { proposeLinks } from './propose-links.ts';

export interface ReuseContext extends CreateContext {
  readonly finder: LinkFinder;
}

/** The requests must have passed the checks of an ordinary create, so that a ban also applies to an existing link. */
export async function reuseOrCreate(
  context: ReuseContext,
  requests: readonly CheckedRequest[],
  call: CreateCall,
): Promise<void> {
  const { options, settle } = call;
  let open = requests;
  // Each lost race uses up one code of the sequence.
  for (let round = 0; open.length > 0; round++) {
    const findings = await context.finder.find(open.map(wantedOf), options);
    const creates: CheckedRequest[] = [];
    const found: Promise<void>[] = [];
    const lost = new Set<number>();
    const mayRetry = new Set<number>();
    for (const [i, request] of open.entries()) {
      const { index, link, actor } = request;
      const finding = defined(findings[i], 'finding');
      if (finding.kind === 'failed') {
        settle(index, { ok: false, error: finding.error });
      } else if (finding.kind === 'found') {
        // A retry writes nothing, but must still wait for its acknowledgement level.
        actor?.writtenShards?.add(shardOfCode(currentMap(context.shards), finding.link.code));
        found.push(settleFound(context, index, finding.link, call));
      } else if (link.code === undefined && finding.kind === 'unused' && round < derivedCodesMax) {
        mayRetry.add(index);
        creates.push(withChosenCode(context, request, finding.code));
      } else {
        if (round === 0) mayRetry.add(index);
        creates.push(request);
      }
    }
    const settleUnlessLost: Settle = (index, outcome) => {
      if (!outcome.ok && outcome.error.kind === 'conflict' && mayRetry.has(index)) lost.add(index);
      else settle(index, outcome);
    };
    await Promise.all([proposeLinks(context, creates, { options, settle: settleUnlessLost }), ...found]);
    open = open.filter(({ index }) => lost.has(index));
  }
}

async function settleFound(context: CreateContext, index: number, link: Link, call: CreateCall): Promise<void> {
  await checkTargetWorks(context, link, call.options).then(
    () => call.settle(index, { ok: true, link: { ...withWarnings(context.policy, link), reused: true } }),
    (error: unknown) => call.settle(index, { ok: false, error: asServiceError(error) }),
  );
}

function wantedOf({ link }: CheckedRequest): WantedLink {
  const { url, code, codeLength, expiresAtMs, creatorId = anonymousCreatorId, attributes, reuseRules } = link;
  const domain = code === undefined ? link.domain : splitCode(code).domain;
  const isExact = reuseRules?.comparesTags === true;
  const tags = isExact && code !== undefined ? undefined : attributes?.tags;
  const skipsSearch = reuseRules?.skipsSearch;
  const wanted = { ...attributes, url, creatorId, expiresAtMs, tags };
  return { link: wanted, domain, code, codeLength, tags: isExact ? tags : undefined, skipsSearch };
}

/** The client's idempotency key is not used, because a shard would reject it with a second code. */
export function withChosenCode(context: CreateContext, request: CheckedRequest, code: string): CheckedRequest {
  const link = { ...request.link, code, domain: undefined };
  const command = createLinkCommand(context, link, requestKey(undefined, context.random), 0);
  return { ...request, link, command: { ...command, reuseDeadCodes: false, actors: actorsOf([request.actor]) } };
}
