// SPDX-License-Identifier: Apache-2.0
// Creates, lists and deletes teams (`shortlink team …`).
import type { Methods, Team } from '@shortlink/client/api.gen.ts';
import { responseErrorOf } from '@shortlink/client/errors.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { teamNameOf } from '@shortlink/common/people/team-names.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { cells } from '../../output/cells.ts';
import { ownerNames } from '../../output/owner-names.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';

const nameArgument = { name: 'name', help: 'the name of the team, such as marketing' } as const;
const listFlag = { kind: 'list', default: [], oneItemPerFlag: true, verbatim: true, maxItems: 500 } as const;

export const teamSet = command({
  path: ['team', 'set'],
  summary: 'Create a team, or change its members',
  details: ["--group and --member each replace their whole list if given. Pass '' to empty a list."],
  args: [nameArgument],
  flags: {
    group: { ...listFlag, unit: 'GROUP', help: 'Provider group whose users are members.' },
    member: { ...listFlag, unit: 'ID', help: 'Further member: a user’s ID or email address, or a key’s creator ID.' },
    adopt: {
      kind: 'bool',
      default: false,
      help: 'Confirm that existing links and keys of team:NAME belong to the team.',
    },
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const name = teamNameOf(args.name) ?? args.name;
    const before = (await client.listTeams()).teams.find((team) => team.name === name);
    const body = {
      groups: flags.group.length === 0 ? before?.groups : itemsOf(flags.group),
      members: flags.member.length === 0 ? before?.members : itemsOf(flags.member),
      adopt: flags.adopt,
    };
    // Writing back a list that has changed since it was read could restore a removed member.
    const ifRevision = flags.group.length > 0 && flags.member.length > 0 ? undefined : (before?.revision ?? 0);
    const team = await client.setTeam({ name, body, ifRevision }).catch((error: unknown) => {
      const response = responseErrorOf(error);
      if (response?.field !== 'adopt') throw error;
      throw new CliError('conflict', `${response.message}; confirm with --adopt, or choose another name`);
    });
    const table = await teamTable(client, [team]);
    printResult(io, flags.output, team, () => table);
    printWarnings(io, team);
  },
});

export const teamList = command({
  path: ['team', 'list'],
  summary: 'List teams',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const client = clientOf(apiOf(flags));
    const list = await client.listTeams();
    const table = await teamTable(client, list.teams);
    printResult(io, flags.output, list, () => table);
  },
});

export const teamDelete = command({
  path: ['team', 'delete'],
  summary: 'Delete a team; its links are kept',
  args: [nameArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const name = teamNameOf(args.name) ?? args.name;
    await clientOf(apiOf(flags)).deleteTeam({ name });
    const advice = `reassign its links with: shortlink link transfer --from team:${shellWord(name)} --to OWNER`;
    printResult(io, flags.output, { name }, () => `deleted team ${name}; ${advice}`);
  },
});

function itemsOf(flag: readonly string[]): string[] {
  return flag.map((item) => item.trim()).filter((item) => item !== '');
}

async function teamTable(client: Methods, teams: readonly Team[]): Promise<string> {
  const nameOf = await ownerNames(
    client,
    teams.flatMap(({ members = [] }) => members),
  );
  return renderTable(
    ['team', 'yours', 'groups', 'members'],
    teams.map(({ name, isMember, groups, members }) =>
      cells(name, isMember, groups?.join(', ') || undefined, members?.map(nameOf).join(', ') || undefined),
    ),
  );
}
