// SPDX-License-Identifier: Apache-2.0
// Manages webhooks (`shortlink webhook …`).
import * as files from 'node:fs';
import type { CreatedWebhook, EventType, Webhook } from '@shortlink/client/api.gen.ts';
import { eventTypes } from '@shortlink/common/admin/audit-events.ts';
import { webhookLimits } from '@shortlink/common/admin/webhooks.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderPairs, renderTable } from '@shortlink/common/cli/table.ts';
import { readSmallFile } from '@shortlink/common/config/read-small-file.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';

const idArgument = { name: 'id', help: 'webhook ID, as shown by webhook list' } as const;

const typeFlag = {
  kind: 'list',
  default: [],
  maxItems: eventTypes.length,
  unit: 'TYPE,TYPE',
  check: (text: string) =>
    eventTypes.some((type) => type === text) ? undefined : `not one of ${eventTypes.join(', ')}`,
} as const;

const ownerFlag = {
  kind: 'string',
  verbatim: true,
  unit: 'ID',
  help: 'Only the events of this owner’s links, such as team:NAME.',
} as const;

const authorizationFlag = {
  kind: 'string',
  path: true,
  help: 'A file with the Authorization header of each request, such as Bearer TOKEN.',
} as const;

const create = command({
  path: ['webhook', 'create'],
  summary: 'Create a webhook and print its secret once',
  args: [{ name: 'url', help: 'the receiver, which gets a POST request for each event' }],
  flags: {
    type: { ...typeFlag, help: 'Event types to send. Defaults to all link events except link.imported.' },
    'creator-id': ownerFlag,
    'authorization-file': authorizationFlag,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const authorization = readAuthorization(flags['authorization-file']);
    const body = { url: args.url, types: typesOf(flags), creatorId: flags['creator-id'], authorization };
    const created = await clientOf(apiOf(flags)).createWebhook({ body });
    printResult(io, flags.output, created, () => secretText(created));
  },
});

const list = command({
  path: ['webhook', 'list'],
  summary: 'List webhooks with their lag and last result',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const result = await clientOf(apiOf(flags)).listWebhooks();
    if (!result.enabled) io.err('shortlink: warning: nothing is delivered, because events.keepDays is 0');
    printResult(io, flags.output, result, () =>
      renderTable(
        ['id', 'url', 'owner', 'status', 'lag', 'last attempt', 'last result', 'created by'],
        result.webhooks.map((webhook) => {
          const { id, url, creatorId, lastResult, createdBy } = webhook;
          const lag = webhook.partial === true ? 'unknown' : `${webhook.lagSeconds}s`;
          return cells(id, url, creatorId, statusText(webhook), lag, lastResult?.time, lastResult?.message, createdBy);
        }),
      ),
    );
    for (const { id, warning } of result.webhooks)
      if (warning !== undefined) io.err(`shortlink: warning: webhook ${id}: ${warning}`);
  },
});

const test = command({
  path: ['webhook', 'test'],
  summary: 'Send a test event to a webhook',
  details: ['Exits with 1 unless the receiver returns a 2xx status.'],
  args: [idArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const result = await clientOf(apiOf(flags)).testWebhook({ id: args.id.trim() });
    if (result.ok || flags.output === 'json')
      printResult(io, flags.output, result, () => `delivered: ${result.message}`);
    if (!result.ok) throw new CliError('failed', `the test event was not delivered: ${result.message}`);
  },
});

const update = command({
  path: ['webhook', 'update'],
  summary: 'Change the URL, event types, owner or Authorization header of a webhook',
  args: [idArgument],
  flags: {
    url: { kind: 'string', unit: 'URL', help: 'The new receiver.' },
    type: { ...typeFlag, help: 'Event types to send instead of the current ones.' },
    'creator-id': ownerFlag,
    'all-owners': { kind: 'bool', default: false, help: 'Send the events of all owners again.' },
    'authorization-file': authorizationFlag,
    'no-authorization': { kind: 'bool', default: false, help: 'Remove the Authorization header.' },
    'take-over': { kind: 'bool', default: false, help: 'Become its creator, so that user list no longer warns of it.' },
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const owner = flags['creator-id'];
    if (owner !== undefined && flags['all-owners'])
      throw new CliError('usage', 'specify either --creator-id or --all-owners, not both');
    if (flags['authorization-file'] !== undefined && flags['no-authorization'])
      throw new CliError('usage', 'specify either --authorization-file or --no-authorization, not both');
    const body = {
      url: flags.url,
      types: typesOf(flags),
      creatorId: flags['all-owners'] ? null : owner,
      authorization: flags['no-authorization'] ? null : readAuthorization(flags['authorization-file']),
      takeOver: flags['take-over'] || undefined,
    };
    if (Object.values(body).every((value) => value === undefined))
      throw new CliError(
        'usage',
        'specify --url, --type, --creator-id, --all-owners, --authorization-file, --no-authorization or --take-over',
      );
    const webhook = await clientOf(apiOf(flags)).updateWebhook({ id: args.id.trim(), body });
    printResult(io, flags.output, webhook, () => renderPairs(pairsOf(webhook)));
  },
});

const rotate = command({
  path: ['webhook', 'rotate'],
  summary: 'Replace the secret of a webhook, and print the new one once',
  args: [idArgument],
  flags: {
    overlap: {
      kind: 'durationMs',
      default: dayMs,
      min: 0,
      max: webhookLimits.maxOverlapSeconds * 1000,
      help: 'How long requests are also signed with the previous secret.',
    },
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const body = { overlapSeconds: Math.ceil(flags.overlap / 1000) };
    const rotated = await clientOf(apiOf(flags)).rotateWebhookSecret({ id: args.id.trim(), body });
    printResult(io, flags.output, rotated, () => secretText(rotated));
  },
});

const pauseAndResume = Object.entries({
  pause: 'Stop sending to a webhook, and keep its position',
  resume: 'Resume a webhook from its position, without waiting for the next retry',
}).map(([verb, summary]) =>
  command({
    path: ['webhook', verb],
    summary,
    args: [idArgument],
    flags: clientFlags,
    run: async ({ flags, args, io }) => {
      const body = { paused: verb === 'pause' };
      const webhook = await clientOf(apiOf(flags)).updateWebhook({ id: args.id.trim(), body });
      printResult(io, flags.output, webhook, () => `${verb}d ${webhook.id}`);
    },
  }),
);

const remove = command({
  path: ['webhook', 'delete'],
  summary: 'Delete a webhook',
  args: [idArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const id = args.id.trim();
    await clientOf(apiOf(flags)).deleteWebhook({ id });
    printResult(io, flags.output, { id }, () => `deleted ${id}`);
  },
});

export const webhookCommands = [create, list, test, update, rotate, ...pauseAndResume, remove];

function typesOf({ type }: { readonly type: readonly string[] }): EventType[] | undefined {
  return type.length === 0 ? undefined : eventTypes.filter((one) => type.includes(one));
}

/** @throws CliError */
function readAuthorization(path: string | undefined): string | undefined {
  try {
    return path === undefined ? undefined : decodeText(readSmallFile(files, path)).trim();
  } catch (error) {
    // The system's message would quote the path, which may be the header itself by mistake.
    throw new CliError(
      'usage',
      `cannot read --authorization-file: ${(error as NodeJS.ErrnoException).code ?? 'it is too large'}`,
    );
  }
}

function statusText({ status, pauseReason = 'manual', failingLinks }: Webhook): string {
  if (status === 'failing' && failingLinks !== undefined) return `failing (${counted(failingLinks, 'link')})`;
  return pauseReason === 'manual' ? status : `${status} (${pauseReason})`;
}

function secretText(webhook: CreatedWebhook): string {
  const { secret, previousSecretExpiresAt: until } = webhook;
  const pairs = renderPairs({
    ...pairsOf(webhook),
    secret,
    ...(until !== undefined && { 'previous secret until': until }),
  });
  return `${pairs}\n\nCopy the secret now. It cannot be shown again.`;
}

function pairsOf(webhook: Webhook): Record<string, string> {
  const { id, url, types, creatorId: owner } = webhook;
  return {
    id,
    url,
    types: types.join(', '),
    ...(owner !== undefined && { owner }),
    ...(webhook.hasAuthorization && { authorization: 'set' }),
    status: statusText(webhook),
  };
}
