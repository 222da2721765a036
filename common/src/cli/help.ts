// SPDX-License-Identifier: Apache-2.0
// Generates the `--help` text of a command and the overview of a program.
import { describeDefault } from '../config/option-values.ts';
import type { OptionSpec } from '../config/option-values.ts';
import { environmentName, environmentPrefix } from '../config/options.ts';
import type { OptionTable } from '../config/options.ts';
import { flagVariables } from './command.ts';
import type { Command } from './command.ts';
import { exitCodes } from './exit-codes.ts';
import type { Program } from './program-description.ts';
import { renderTable } from './table.ts';

/** Returns a command's usage line, such as `shortlink link get CODE [--flags]`. */
export function usageOf(program: string, command: Command): string {
  const args = command.args.map((arg) => {
    const name = arg.name.toUpperCase();
    if (arg.repeated === true) return `[${name}…]`;
    return arg.optional === true ? `[${name}]` : name;
  });
  const flags = Object.keys(command.flags).length === 0 ? [] : ['[--flags]'];
  return [program, ...command.path, ...args, ...flags].join(' ');
}

/** Returns the two help columns of a flag, such as `--limit N` and `Maximum number of rows. (default 100)`. */
export function flagLine(name: string, spec: OptionSpec): readonly [string, string] {
  const variable = flagVariables.some((one) => one === name)
    ? ` [env: ${environmentName(environmentPrefix, name)}]`
    : '';
  const fallback = describeDefault(spec);
  const note = fallback === 'none' || fallback === 'empty' || spec.kind === 'bool' ? '' : ` (${defaultNote(fallback)})`;
  const value = spec.kind === 'bool' ? '' : ` ${valueName(spec)}`;
  const short = spec.short === undefined ? '' : `-${spec.short}, `;
  return [`${short}--${name}${value}`, `${spec.help}${note}${variable}`];
}

function defaultNote(fallback: string): string {
  return fallback === 'required' ? fallback : `default ${fallback}`;
}

function valueName(spec: OptionSpec): string {
  if (spec.kind === 'enum') return spec.values.join('|');
  if (spec.unit !== undefined) return spec.unit;
  if (spec.kind === 'string' && spec.path === true) return 'PATH';
  return { string: 'TEXT', int: 'N', durationMs: 'TIME', bytes: 'SIZE', bool: '', list: 'A,B' }[spec.kind];
}

export function helpOf(program: string, command: Command): string {
  const { alias, flags, commonFlags } = command;
  const parts = [`${command.summary}.`, `usage: ${usageOf(program, command)}`];
  if (alias !== undefined) parts.push(`alias: ${program} ${alias.join(' ')}`);
  parts.push(...command.details);
  const args = command.args.map((arg) => [`  ${arg.name.toUpperCase()}`, arg.help]);
  if (args.length > 0) parts.push(aligned(args));
  if (commonFlags !== undefined) {
    const helpFor = (isCommon: boolean): string =>
      flagsHelp(Object.fromEntries(Object.entries(flags).filter(([name]) => commonFlags.includes(name) === isCommon)));
    parts.push(`common flags\n${helpFor(true)}`, `other flags\n${helpFor(false)}`);
  } else if (Object.keys(flags).length > 0) parts.push(flagsHelp(flags));
  return parts.join('\n\n');
}

/** Returns the help for the flags, one per line. */
export function flagsHelp(flags: OptionTable): string {
  const lines = Object.entries(flags).map(([name, spec]) => flagLine(name, spec));
  return aligned(lines.map(([left, right]) => [`  ${left}`, right]));
}

export function overview({ name, headline, commands, commonCommands = [], elsewhere = [] }: Program): string {
  const lineOf = (command: Command): string[] => [
    `  ${usageOf(name, command)
      .replace(' [--flags]', '')
      .slice(name.length + 1)}`,
    command.summary,
  ];
  const lines = commands.filter((command) => !commonCommands.includes(command)).map(lineOf);
  lines.push(...elsewhere.map(({ path, summary }) => [`  ${path.join(' ')}`, summary]));
  const codes = Object.values(exitCodes).map(({ code, meaning }) => [`  ${code}`, meaning]);
  return [
    headline,
    `usage: ${name} COMMAND [--flags]; run ${name} COMMAND --help for details`,
    commonCommands.length === 0
      ? aligned(lines)
      : `common commands\n${aligned(commonCommands.map(lineOf))}\n\nother commands\n${aligned(lines)}`,
    `exit codes\n${aligned(codes)}`,
  ].join('\n\n');
}

function aligned(rows: readonly (readonly string[])[]): string {
  return renderTable(['', ''], rows).split('\n').slice(1).join('\n');
}
