// SPDX-License-Identifier: Apache-2.0
// Shows the history of a link and the trash, and restores links (`shortlink link history|restore|trash`).
import { command } from '@shortlink/common/cli/command.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { limits } from '@shortlink/common/limits.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { codeArgument, codeOf } from '../../client/typed-codes.ts';
import { cells } from '../../output/cells.ts';
import { linkText } from '../../output/link-text.ts';
import { actorNames } from '../../output/owner-names.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';
import { mutationFlags } from './link.ts';

export const linkHistory = command({
  path: ['link', 'history'],
  summary: 'Show who changed a link, and when',
  args: [codeArgument],
  flags: { ...teamFlags, ...clientFlags },
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const code = await codeOf(apiOf(flags), args.code);
    const history = await client.linkHistory({ code });
    const nameOf = await actorNames(
      client,
      history.versions.flatMap(({ actor, link }) => [actor, link.creatorId]),
    );
    const rows = history.versions.map(({ revision, at, action, actor, changed, link }) =>
      cells(
        revision,
        at,
        action,
        // Editors can create a link for any owner, so the owner is not necessarily who created it.
        actor === undefined && action === 'created' ? `owner: ${nameOf(link.creatorId)}` : actor && nameOf(actor),
        changed.join(','),
        link.url,
      ),
    );
    printResult(io, flags.output, history, () =>
      renderTable(['revision', 'time', 'action', 'by', 'changed', 'url'], rows),
    );
  },
});

const revisionFlag = { kind: 'int', min: 0, max: Number.MAX_SAFE_INTEGER } as const;

export const linkRestore = command({
  path: ['link', 'restore'],
  summary: 'Restore a deleted link or an earlier version',
  args: [codeArgument],
  flags: {
    revision: {
      ...revisionFlag,
      help: 'Version to restore, from `link history`. By default, the last change is undone.',
    },
    'if-revision': {
      ...revisionFlag,
      help: 'Fail unless the latest version has this revision. 0 requires a deleted or expired link.',
    },
    ...mutationFlags,
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const code = await codeOf(apiOf(flags), args.code);
    const body = { code, revision: flags.revision, ifRevision: flags['if-revision'] };
    const link = await clientOf(apiOf(flags)).restoreLink({ body, idempotencyKey: flags['idempotency-key'] });
    printWarnings(io, link);
    printResult(io, flags.output, link, () => linkText(link));
  },
});

export const linkTrash = command({
  path: ['link', 'trash'],
  summary: 'List deleted and expired links that can be restored',
  args: [],
  flags: {
    'creator-id': { kind: 'string', verbatim: true, help: 'List only the links of this creator.' },
    'include-retained': {
      kind: 'bool',
      default: true,
      help: 'With --include-retained=false, omit links that expired more than links.historyDays ago.',
    },
    limit: { kind: 'int', default: 100, min: 1, max: limits.listMaxLinks, help: 'Maximum number of links per page.' },
    cursor: { kind: 'string', help: 'Cursor from the previous page.' },
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, io }) => {
    const client = clientOf(apiOf(flags));
    const query = { creatorId: flags['creator-id'], includeRetained: flags['include-retained'], limit: flags.limit };
    let page = await client.listTrash({ ...query, cursor: flags.cursor });
    // A node examines a bounded part of the trash for each page, and that part may have only the links of others.
    for (let pages = 1; page.links.length === 0 && page.nextCursor !== undefined; pages++) {
      showProgress(io, `no links on ${counted(pages, 'page')}`, 0, 0);
      page = await client.listTrash({ ...query, cursor: page.nextCursor }).finally(() => clearProgress(io));
    }
    const nameOf = await actorNames(
      client,
      page.links.map(({ removedBy }) => removedBy),
    );
    const rows = page.links.map(({ code, removedAt, reason, removedBy, url }) =>
      cells(code, removedAt, reason, removedBy && nameOf(removedBy), url),
    );
    const more = page.nextCursor === undefined ? '' : `\nmore: --cursor ${page.nextCursor}`;
    printResult(io, flags.output, page, () => renderTable(['code', 'removed', 'reason', 'by', 'url'], rows) + more);
  },
});
