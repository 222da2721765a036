// SPDX-License-Identifier: Apache-2.0
// Revises the plans of an import with `reuse`. An import derives missing codes from all fields of a row, so a new title
// would create a second link. Here, such rows get the link or the code that a create with `reuse` would get.
import { defined } from '@shortlink/common/assert.ts';
import { splitCode } from '@shortlink/common/domains.ts';
import { exclusiveOption, haveSameIdentity } from '../links/reuse/link-identity.ts';
import type { WantedLink } from '../links/reuse/link-identity.ts';
import type { ReuseContext } from '../links/write/reuse-links.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../shared/find-shard.ts';
import { suffixLength } from './import-plan.ts';
import type { Plan } from './import-plan.ts';

/** @throws ServiceError */
export async function withReuse(
  { finder, shards }: ReuseContext,
  plans: readonly Plan[],
  options: WriteOptions,
): Promise<readonly Plan[]> {
  const revised = new Map<string | undefined, Plan>();
  const wanted = new Map<Plan, WantedLink>();
  for (const plan of plans) {
    const { create, code, status } = plan;
    if (create?.link === undefined || code === undefined || code === create.code) continue;
    const { link, domain } = create;
    const obstacle = exclusiveOption(link) ?? (link.disabled ? 'a disabled link' : undefined);
    if (obstacle !== undefined)
      revised.set(code, {
        status: 'invalid',
        message: `reuse cannot be combined with ${obstacle}; give the row an unused code`,
      });
    else if (status === 'renamed')
      wanted.set(plan, {
        link,
        domain,
        prefix: splitCode(code).path.slice(0, -suffixLength),
        codeLength: suffixLength,
      });
    else wanted.set(plan, { link, domain });
  }
  if (wanted.size === 0 && revised.size === 0) return plans;
  const findings = await finder.find([...wanted.values()], options);
  const claimed = new Map<string, WantedLink>();
  for (const [i, [plan, one]] of [...wanted].entries()) {
    const finding = defined(findings[i], 'finding');
    if (finding.kind === 'failed') throw finding.error;
    if (finding.kind === 'found') {
      const { code } = finding.link;
      options.actor?.writtenShards?.add(shardOfCode(currentMap(shards), code));
      revised.set(plan.code, existing(code, one));
    } else if (finding.kind === 'unused') {
      const { code } = finding;
      const earlier = claimed.get(code);
      // If two different rows derive the same code, the second keeps the code that it has.
      if (earlier !== undefined && !haveSameIdentity(earlier, one)) continue;
      revised.set(plan.code, earlier === undefined ? { ...plan, code } : existing(code, one));
      claimed.set(code, one);
    }
  }
  return plans.map((plan) => {
    const revision = revised.get(plan.code);
    if (revision === undefined) return plan;
    // A row that repeats an earlier row follows it to its new code.
    return plan.create === undefined && revision.status !== 'invalid' ? { ...plan, code: revision.code } : revision;
  });
}

function existing(code: string, { link }: WantedLink): Plan {
  return { status: 'exists', code, message: `the link to ${link.url} was reused, and was not changed` };
}
