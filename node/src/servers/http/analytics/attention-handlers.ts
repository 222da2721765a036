// SPDX-License-Identifier: Apache-2.0
import type { InputOf } from '@shortlink/api/operation.ts';
import { write } from '@shortlink/api/permissions.ts';
import type { attentionOperations } from '@shortlink/api/resources/attention.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { AttentionView } from '@shortlink/common/analytics/attention.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { teamPrefix } from '@shortlink/common/people/team-names.ts';
import type { AttentionService } from '../../../services/analytics/attention/attention.ts';
import type { Responsibility } from '../../../services/analytics/attention/tasks.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import type { Teams } from '../../../services/people/teams.ts';
import type { QueryOptions } from '../../../services/shared/dependencies.ts';
import { missingPermission } from '../../auth/authorization.ts';
import type { Principal } from '../../auth/principals.ts';
import { isInTeam } from '../../auth/team-principals.ts';
import { foundJson, optionalTimestamp } from '../links/search-handlers.ts';
import type { Context, Handlers } from '../request/handler.ts';

export function attentionHandlers(
  { attention, teams }: { readonly attention: AttentionService; readonly teams: Teams },
  shortUrls: ShortUrls,
): Handlers<typeof attentionOperations> {
  const listView = async (
    view: AttentionView,
    { domain, creatorId, limit }: InputOf<typeof attentionOperations.listAttention>,
    { options, principal }: Context,
  ): ReturnType<AttentionService['list']> => {
    if (view === 'all') return attention.list({ limit, creatorId }, options);
    const responsibility = await responsibilityOf(defined(principal, 'principal'), teams, options);
    if (view !== 'unknownCodes')
      return attention.tasks(
        { limit, creatorId: creatorId ?? principal?.selectedOwner, onlyOwn: view === 'mine' },
        responsibility,
        options,
      );
    if (creatorId !== undefined)
      throw new ServiceError('invalid', 'the codes of the view unknownCodes have no owner', { field: 'creatorId' });
    if (!responsibility.changesAll)
      throw new ServiceError('forbidden', 'listing unknown codes requires permission to change all links');
    return attention.unknownCodes(limit, domain, { deadlineMs: options.deadlineMs });
  };
  return {
    listAttention: async (input, context) => {
      const view = input.view ?? (changesLinks(defined(context.principal, 'principal')) ? 'mine' : 'all');
      const list = await listView(view, input, context);
      const entries = list.entries.map(({ link, suggestion, alternatives, ...entry }) => ({
        ...entry,
        link: link && foundJson(link, shortUrls),
        suggestion: suggestion && foundJson(suggestion, shortUrls),
        alternatives: alternatives?.map((one) => foundJson(one, shortUrls)),
      }));
      return { ...list, entries, view };
    },
    dismissAttention: async ({ body }, { options }) => attention.dismiss(body, options),
    reportLinkChecks: async ({ body }, { options }) => {
      const skipped = await attention.reportChecks(body.links, options);
      if (body.unreachable !== undefined) await attention.reportUnreachable(body.unreachable, options);
      return { skipped };
    },
    getLinkActivity: async ({ code, from, to }, { options }) => {
      const { lastClickMs, turnedAway } = await attention.activity(code, { from, to }, options);
      return {
        lastClickAt: optionalTimestamp(lastClickMs),
        turnedAway: turnedAway.map(({ startMs, ...count }) => ({
          date: formatTimestamp(startMs).slice(0, 10),
          ...count,
        })),
      };
    },
  };
}

function changesLinks(principal: Principal): boolean {
  return missingPermission(principal, [write('links', 'all')]) === undefined;
}

async function responsibilityOf(principal: Principal, teams: Teams, options: QueryOptions): Promise<Responsibility> {
  if (!changesLinks(principal)) return { owners: [], changesAll: false };
  const changesAll = principal.writeOwner === undefined;
  const self = principal.memberId ?? principal.writeOwner ?? principal.creatorId;
  if (self === undefined) return { owners: undefined, changesAll };
  const own = (await teams.list(options)).filter((team) => isInTeam(principal, team));
  return { owners: [...new Set([self, ...own.map(({ name }) => teamPrefix + name)])], changesAll };
}
