// SPDX-License-Identifier: Apache-2.0
// `shortlink events`: lists, exports and follows the audit log.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Methods } from '@shortlink/client/api.gen.ts';
import { eventPages } from '@shortlink/client/event-pages.ts';
import type { EventQuery } from '@shortlink/client/event-pages.ts';
import { eventTypes } from '@shortlink/common/admin/audit-events.ts';
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { jsonLine } from '@shortlink/common/cli/visible-text.ts';
import { parseOption } from '@shortlink/common/config/option-values.ts';
import { userIdOf } from '@shortlink/common/people/user-ids.ts';
import { queryClientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { findUserId, idIn } from '../../client/find-owner.ts';
import { codeOf } from '../../client/typed-codes.ts';
import { parseRestoreTime } from '../../object-store/restore-time.ts';
import { eventCells, eventHead, namedRows } from '../../output/event-rows.ts';
import type { EventRow } from '../../output/event-rows.ts';
import { listPrinter } from '../../output/list-printer.ts';
import { untilStopped } from '../../output/until-stopped.ts';

const pollMs = 1000;

export const eventsCommand = command({
  path: ['events'],
  summary: 'List, export or follow the audit log',
  details: [
    'Prints all matching events. Requires the admin scope or the auditor role.',
    'With --output ndjson, the cursor after the last event is printed to standard error. Pass it as --cursor, with the same filters, to continue from there.',
  ],
  args: [],
  flags: {
    code: { kind: 'string', verbatim: true, help: 'Only the events of this link.' },
    actor: {
      kind: 'string',
      verbatim: true,
      unit: 'NAME',
      help: 'Only the events of this token name, user:ID or email address.',
    },
    type: {
      kind: 'list',
      default: [],
      maxItems: eventTypes.length,
      unit: 'TYPE',
      check: (type) => (eventTypes.some((one) => one === type) ? undefined : `not one of ${eventTypes.join(', ')}`),
      help: 'Only events of these types, such as link.deleted. Defaults to all except link.clicked.',
    },
    since: {
      kind: 'string',
      unit: 'TIME',
      help: 'Only events since a time: a duration such as 2h, a date in UTC, or an RFC 3339 timestamp.',
    },
    order: { kind: 'enum', values: ['oldest', 'newest'], default: 'oldest', help: 'Which events come first.' },
    follow: { kind: 'bool', default: false, help: 'Keep printing new events until interrupted.' },
    cursor: { kind: 'string', help: 'Continue after an earlier export.' },
    ...clientFlags,
    output: { kind: 'enum', values: ['table', 'json', 'ndjson'], default: 'table', help: 'Output format.' },
  },
  run: async ({ flags, io }) => {
    const { order, follow, output } = flags;
    if (follow && order === 'newest') throw new CliError('usage', '--follow cannot be combined with --order newest');
    if (follow && output === 'json') throw new CliError('usage', '--follow needs --output ndjson instead of json');
    const type = flags.type as readonly EventType[];
    const code = await codeOf(apiOf(flags), flags.code);
    const query: EventQuery = { code, type, order, since: sinceOf(flags.since) };
    const printer = printerOf(io, output);
    let { cursor } = flags;
    await untilStopped(io, async ({ signal, waits, outDrained }) => {
      const client = queryClientOf({ ...apiOf(flags), signal }, io);
      const { actor, user } = await actorOf(client, io, flags.actor);
      let hasEvents = false;
      for (let isFirst = true; !signal.aborted; isFirst = false) {
        try {
          if (isFirst) await warnIfUnaudited(client, io);
          for await (const page of eventPages(client, { ...query, actor, user, cursor })) {
            hasEvents ||= page.events.length > 0;
            waits.end();
            if (page.missed)
              io.err('shortlink: warning: the cursor is older than events.keepDays, so events may be missing');
            printer.add(
              output === 'table' ? await namedRows(client, page.events) : page.events.map((event) => ({ event })),
            );
            await outDrained();
            if (signal.aborted) return;
            cursor = page.cursor;
          }
          if (!follow) return printer.end();
        } catch (error) {
          if (signal.aborted) return;
          if (isFirst || !(error instanceof CliError && error.exit === 'unavailable')) throw error;
          waits.add(error.message);
        }
        await sleep(pollMs, undefined, { signal }).catch(() => undefined);
      }
    }).finally(() => {
      if (output === 'ndjson' && cursor !== undefined && !io.isOutputGone()) io.err(`cursor: ${cursor}`);
    });
  },
});

/** @throws CliError */
async function actorOf(client: Methods, io: Io, text: string | undefined): Promise<Pick<EventQuery, 'actor' | 'user'>> {
  if (!text || userIdOf(text) !== undefined) return { actor: text };
  const user = idIn(text) ?? (text.includes('@') ? await findUserId(client, text) : undefined);
  if (user !== undefined) return { user };
  if (text.includes('@')) io.err(`shortlink: warning: no user has the address ${text}, so it is used as a token name`);
  return { actor: text };
}

/** Explains a list that is empty or has gaps. */
async function warnIfUnaudited(client: Methods, io: Io): Promise<void> {
  const { audit } = await client.getCluster();
  const problem = audit?.state === 'off' ? 'changes are not audited; set events.keepDays on all nodes' : audit?.problem;
  if (typeof problem === 'string') io.err(`shortlink: warning: ${problem}`);
}

/** @throws CliError */
function sinceOf(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  const age = parseOption({ kind: 'durationMs', min: 0, max: Date.now(), help: '' }, text);
  // A bare number is rejected, because a year or a Unix time would be read as milliseconds.
  const isAge = 'value' in age && /[a-z]/i.test(text);
  const ms = isAge
    ? Date.now() - Number(age.value)
    : (parseRestoreTime(text) ?? parseRestoreTime(`${text.trim()}T00:00Z`));
  if (ms !== undefined) return new Date(ms).toISOString();
  const expected = 'a duration such as 2h, a date, or a time with its zone such as 2030-01-31T12:00Z';
  throw new CliError('usage', `--since must be ${expected}, but is ${JSON.stringify(text)}`);
}

function printerOf(io: Io, output: 'table' | 'json' | 'ndjson'): ReturnType<typeof listPrinter<EventRow>> {
  if (output !== 'ndjson')
    return listPrinter<EventRow>(io, output, { head: eventHead, cells: eventCells, json: ({ event }) => event });
  const add = (rows: readonly EventRow[]): void => io.out(rows.map(({ event }) => jsonLine(event)).join('\n'));
  return { add: (rows) => void (rows.length > 0 && add(rows)), end: () => {} };
}
