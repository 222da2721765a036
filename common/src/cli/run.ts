// SPDX-License-Identifier: Apache-2.0
import { nearest } from '../config/options.ts';
import { withAliases } from './command.ts';
import { CliError, exitCodes, systemFailure } from './exit-codes.ts';
import { helpOf, overview } from './help.ts';
import { clearProgress } from './io.ts';
import type { Io } from './io.ts';
import type { Program } from './program-description.ts';
import { visibleText } from './visible-text.ts';

/** Runs the command that `argv` names and returns the exit code. Errors are printed to standard error. */
export async function runProgram(program: Program, argv: readonly string[], io: Io): Promise<number> {
  try {
    await dispatch(program, argv, io);
    return exitCodes.ok.code;
  } catch (error) {
    clearProgress(io);
    const message = error instanceof CliError ? error.message : systemFailure(error);
    if (message === undefined) throw error;
    for (const line of message.split(/\r?\n/)) io.err(`${program.name}: ${visibleLine(line)}`);
    return exitCodes[error instanceof CliError ? error.exit : 'failed'].code;
  }
}

/**
 * Escapes control characters other than tabs. Errors can quote files and responses, and a terminal would interpret such
 * characters.
 */
function visibleLine(line: string): string {
  return line.split('\t').map(visibleText).join('\t');
}

async function dispatch(program: Program, argv: readonly string[], io: Io): Promise<void> {
  const words = argv[0] === 'help' ? [...argv.slice(1), '--help'] : argv;
  const isNamed = (path: readonly string[] | undefined): boolean =>
    path?.every((word, i) => words[i] === word) === true;
  const found = program.commands.find(({ path, alias }) => isNamed(path) || isNamed(alias));
  if (found === undefined) {
    overviewOrError(program, words, io);
    return;
  }
  const rest = words.slice(isNamed(found.path) ? found.path.length : found.alias?.length);
  const flagsEnd = rest.indexOf('--');
  const flags = flagsEnd < 0 ? rest : rest.slice(0, flagsEnd);
  if (flags.includes('--help') || flags.includes('-h')) io.out(helpOf(program.name, found));
  else await found.invoke(rest, io, program.savedFlags);
}

function overviewOrError(program: Program, words: readonly string[], io: Io): void {
  const { commands, name, elsewhere = [] } = program;
  const first = words[0];
  if (first === undefined) throw new CliError('usage', overview(program));
  const other = elsewhere.find(({ path }) => path[0] === first);
  const group = commands.filter((command) => command.path[0] === first);
  if (first.startsWith('-')) {
    if (first === '--version') io.out(program.version);
    else if (first === '--help' || first === '-h') io.out(overview(program));
    else throw new CliError('usage', `${first} must follow a command`);
  } else if (group.length > 0) {
    const known = group.map((command) => command.path.join(' ')).join(', ');
    throw new CliError('usage', `${first} requires a subcommand: ${known}`);
  } else if (other !== undefined) {
    throw new CliError('usage', `${first} is not part of this installation: ${other.instead}`);
  } else {
    const near = nearest(
      first,
      withAliases(commands).map((command) => command.path[0] ?? ''),
    );
    const hint = near === undefined ? `run ${name} --help to list commands` : `did you mean ${near}?`;
    throw new CliError('usage', `unknown command ${JSON.stringify(first)}; ${hint}`);
  }
}
