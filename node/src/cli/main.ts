// SPDX-License-Identifier: Apache-2.0
// The entry point of the `shortlink` command.
import { fstatSync, readFileSync } from 'node:fs';
import { isatty } from 'node:tty';
import { isUtf8 } from '@shortlink/common/bytes.ts';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { ioOf } from '@shortlink/common/cli/io.ts';
import type { Program } from '@shortlink/common/cli/program-description.ts';
import { runProgram } from '@shortlink/common/cli/run.ts';
import { allowSlowConnections } from '../config/connection-attempts.ts';
import { trustExtraAuthorities } from './extra-authorities.ts';
import { reachLoopbackDirectly } from './loopback.ts';
import { programHeader } from './program-header.ts';

/**
 * Commands that run nodes. They ignore `SHORTLINK_CA`, and their arguments need not be valid UTF-8, because they are not
 * stored, and a directory name may contain any bytes.
 */
const serverCommands = new Set(['node', 'dev', 'add-node']);

// The npm package runs client commands on the user's own Node.js installation, and Node.js 20.11 lacks these functions.
if (!('withResolvers' in Promise)) Object.assign(Promise, { withResolvers });
if (!('groupBy' in Map)) Object.assign(Map, { groupBy });
if (!('parse' in URL)) Object.assign(URL, { parse: parseUrl });
reachLoopbackDirectly(process);
allowSlowConnections();
const argv = process.argv.slice(2);
/**
 * The maximum time that the process waits for its remaining standard output to be read. Without a limit, unread output
 * would keep the process alive forever.
 */
const lastOutputMs = 1000;
const io = {
  ...ioOf(process),
  hasPipedInput,
  ask: [0, 1, 2].every((fd) => isatty(fd)) ? ask : undefined,
  readSecret: async (question: string) => (await import('./read-secret.ts')).readSecret(question),
  abandonOutput: () => void setTimeout(() => process.exit(), lastOutputMs).unref(),
};
const wrong = unreadableArgument() ?? (serverCommands.has(argv[0] ?? '') ? undefined : trustExtraAuthorities(io.env));
if (wrong === undefined) {
  process.exitCode = await runProgram(await loadProgram(), argv, io);
} else {
  io.err(`shortlink: ${wrong}`);
  process.exitCode = exitCodes.usage.code;
}

/**
 * Loads only the command that runs, if the others would be costly: they would stay in memory for as long as a node runs,
 * and loading them takes as long as exporting 20,000 links.
 */
async function loadProgram(): Promise<Program> {
  if (argv[0] === 'node')
    return { ...programHeader, commands: [(await import('./commands/cluster/node.ts')).nodeCommand] };
  if (argv[0] !== 'import' && argv[0] !== 'export') return (await import('./commands.ts')).shortlink;
  const { savedLoginFlags } = await import('./client/saved-login.ts');
  const command =
    argv[0] === 'import'
      ? (await import('./commands/import-export/import.ts')).importCommand
      : (await import('./commands/import-export/export.ts')).exportCommand;
  return { ...programHeader, savedFlags: savedLoginFlags, commands: [command] };
}

/** See https://tc39.es/ecma262/#sec-promise.withResolvers */
function withResolvers<T>(): PromiseWithResolvers<T> {
  let resolve: PromiseWithResolvers<T>['resolve'] = () => undefined;
  let reject: PromiseWithResolvers<T>['reject'] = () => undefined;
  const promise = new Promise<T>((resolveIt, rejectIt) => {
    resolve = resolveIt;
    reject = rejectIt;
  });
  return { promise, resolve, reject };
}

/**
 * Checks whether standard input is piped, without reading from it. Reading could consume input meant for a surrounding
 * `while read` loop, or could block forever.
 */
function hasPipedInput(): boolean {
  const stats = fstatSync(0);
  return stats.isFIFO() || stats.isSocket() || (stats.isFile() && stats.size > 0);
}

/**
 * Returns an error message if an argument is not valid UTF-8, for example in a shell with a Latin-1 locale. Node.js
 * silently replaces invalid bytes with U+FFFD. The message omits the argument, which may be a secret.
 */
function unreadableArgument(): string | undefined {
  const index = argv.findIndex((text) => text.includes('\uFFFD'));
  if (index < 0 || serverCommands.has(argv[0] ?? '') || isCommandLineUtf8()) return undefined;
  return `argument ${index + 1} is not valid UTF-8; convert it to UTF-8`;
}

/**
 * Checks the raw command line, in case U+FFFD was typed deliberately. This works only on Linux. Elsewhere, U+FFFD is
 * treated as an encoding error, because real text rarely contains that character.
 */
function isCommandLineUtf8(): boolean {
  try {
    return isUtf8(readFileSync('/proc/self/cmdline'));
  } catch {
    return false;
  }
}

function groupBy<K, T>(items: Iterable<T>, keyOf: (item: T, index: number) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const [index, item] of [...items].entries()) {
    const key = keyOf(item, index);
    const group = groups.get(key) ?? [];
    group.push(item);
    groups.set(key, group);
  }
  return groups;
}

function parseUrl(text: string, base?: string): URL | null {
  return URL.canParse(text, base) ? new URL(text, base) : null;
}

/** The end of the input counts as an empty reply. */
async function ask(question: string): Promise<string> {
  const { createInterface } = await import('node:readline');
  process.stderr.write(question);
  const lines = createInterface({ input: process.stdin, terminal: false });
  const first = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return first.done === true ? '' : first.value;
}
