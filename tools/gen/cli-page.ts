// SPDX-License-Identifier: Apache-2.0
import type { Command } from '@shortlink/common/cli/command.ts';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { flagLine, usageOf } from '@shortlink/common/cli/help.ts';
import type { Program } from '@shortlink/common/cli/program-description.ts';
import { shortlink } from '../../node/src/cli/commands.ts';
import { options } from '../../node/src/config/options.ts';
import { shortlinkPlan } from '../../operator/src/cli/commands/plan.ts';
import { pluginProgram } from '../../operator/src/cli/program.ts';
import { code, page, table } from './base/markdown.ts';

const intro =
  'The [quickstart](../quickstart.md#install-with-npm) explains how to install `shortlink`, and [Use the command line](../cli.md) how to log in. Results go to standard output and diagnostics to standard error. `--output json` prints the API response.';

const pluginIntro =
  'See the [plugin guide](../operations/kubectl-plugin.md) for installation and examples. Results go to standard output and diagnostics to standard error.';

/** If at least this many commands define a flag identically, the flag is documented once, under "Common flags". */
const minCommandsForCommonFlag = 6;

interface Flag {
  readonly usage: string;
  readonly help: string;
}

export function cliPage(): string {
  const commands = [...shortlink.commands, ...shortlinkPlan.commands];
  return programPage('Command line', 'node/src/cli', intro, { ...shortlink, commands });
}

/** Renders the reference page of the kubectl plugin. */
export function pluginPage(): string {
  const program = pluginProgram(() => {
    throw new Error('generating the reference must not connect to Kubernetes');
  });
  return programPage('kubectl shortlink', 'operator/src/cli', pluginIntro, program);
}

function programPage(title: string, source: string, about: string, program: Program): string {
  const codes = Object.values(exitCodes).map((exit) => [String(exit.code), exit.meaning]);
  const common = commonFlags(program);
  return page(title, source, [
    about,
    ...(program.commonCommands === undefined ? [] : ['## Common commands', commandTable(program.commonCommands)]),
    '## Exit codes',
    table(['code', 'meaning'], codes),
    '## Common flags',
    'Each command lists which of these flags it accepts.',
    flagTable(common),
    ...program.commands.map((command) => section(program.name, command, common)),
  ]);
}

/** Returns a command's flags, excluding node options, which have their own page. */
function flagsOf(command: Command): Flag[] {
  return Object.entries(command.flags)
    .filter(([name]) => !Object.hasOwn(options, name))
    .map(([name, spec]) => flagLine(name, spec))
    .map(([usage, help]) => ({ usage, help }));
}

/**
 * Returns the flags that many commands share. If a flag's help text differs between commands, only the most frequent
 * variant counts as common.
 */
function commonFlags(program: Program): Flag[] {
  const byUsage = Map.groupBy(program.commands.flatMap(flagsOf), ({ usage }) => usage);
  return [...byUsage.values()].flatMap((flags) => {
    const variants = [...Map.groupBy(flags, ({ help }) => help).values()];
    const [mostFrequent = []] = variants.toSorted((a, b) => b.length - a.length);
    return mostFrequent.length >= minCommandsForCommonFlag ? mostFrequent.slice(0, 1) : [];
  });
}

function commandTable(commands: readonly Command[]): string {
  const rows = commands.map(({ path, summary }) => [`[${code(path.join(' '))}](#${path.join('-')})`, summary]);
  return table(['command', 'purpose'], rows);
}

function flagTable(flags: readonly Flag[]): string {
  const rows = flags.map(({ usage, help }) => [code(usage), help]);
  return table(['flag', 'meaning'], rows);
}

function section(program: string, command: Command, common: readonly Flag[]): string {
  const parts = [
    `## ${command.path.join(' ')}`,
    `${command.summary}.`,
    code(usageOf(program, command)),
    ...(command.alias === undefined ? [] : [`Alias: ${code([program, ...command.alias].join(' '))}.`]),
    ...command.details,
  ];
  const args = command.args.map((arg) => [code(arg.name.toUpperCase()), arg.help]);
  const { shared, own } = Object.groupBy(flagsOf(command), (flag) =>
    common.some(({ usage, help }) => usage === flag.usage && help === flag.help) ? 'shared' : 'own',
  );
  if (args.length > 0) parts.push(table(['argument', 'meaning'], args));
  if (own !== undefined) parts.push(flagTable(own));
  if (shared !== undefined) {
    parts.push(`[Common flags](#common-flags): ${shared.map(({ usage }) => code(usage)).join(', ')}.`);
  }
  if (Object.keys(command.flags).some((name) => Object.hasOwn(options, name))) {
    parts.push('Every [configuration option](configuration.md) is also accepted as a flag.');
  }
  return parts.join('\n\n');
}
