// SPDX-License-Identifier: Apache-2.0
// Loads a node's configuration for CLI commands, and reports its errors and warnings.
import * as files from 'node:fs';
import { dirname, resolve } from 'node:path';
import { flagProblem } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { parseFlags } from '@shortlink/common/config/flags.ts';
import { formatProblem, resolveOptions } from '@shortlink/common/config/options.ts';
import type { OptionTable, RawValues } from '@shortlink/common/config/options.ts';
import { readSmallFile } from '@shortlink/common/config/read-small-file.ts';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { containerMemory } from '../../config/container-memory.ts';
import { loadConfig } from '../../config/load.ts';
import type { ConfigFile } from '../../config/load.ts';
import { options } from '../../config/options.ts';
import type { Config } from '../../config/options.ts';

/** The `--config` flag of commands that read a node's configuration. */
export const configFlag = { kind: 'string', path: true, help: 'YAML configuration file.' } as const;

/**
 * Parses the flags of a command that also accepts all node options.
 * @throws CliError listing every problem
 */
export function readNodeFlags<T extends OptionTable & { readonly config: typeof configFlag }>(
  own: T,
  argv: readonly string[],
  io: Io,
): { readonly flags: RawValues<T>; readonly config: Config } {
  const parsed = parseFlags({ ...own, ...options }, argv);
  const given = [...parsed.layer.raw];
  const raw = new Map(given.filter(([name]) => Object.hasOwn(own, name)));
  const resolved = resolveOptions(own, [{ raw, source: parsed.layer.source }]);
  const problems = [...parsed.problems, ...resolved.problems].map(flagProblem);
  problems.push(...parsed.positionals.map((text) => `${JSON.stringify(text)} is not a flag; use --name value`));
  if (problems.length > 0) throw new CliError('usage', problems.join('\n'));
  const file = raw.get('config');
  const rest = given.filter(([name]) => !raw.has(name)).flatMap(([name, value]) => flagsOf(name, value));
  const sources = { argv: rest, env: io.env, file: readConfigFile(typeof file === 'string' ? file : undefined) };
  return { flags: resolved.values, config: configOrThrow({ ...sources, container: containerMemory() }, io) };
}

/**
 * Loads a configuration, and prints its warnings to standard error.
 * @throws CliError listing every problem
 */
export function configOrThrow(sources: Parameters<typeof loadConfig>[0], io: Io): Config {
  const loaded = loadConfig(sources);
  if ('problems' in loaded) throw new CliError('usage', loaded.problems.map(formatProblem).join('\n'));
  for (const warning of loaded.warnings) io.err(`shortlink: ${warning}`);
  const { file } = sources;
  if (file?.text.includes('\uFFFD') === true)
    io.err(`shortlink: ${file.name} contains invalid UTF-8, which was replaced with �: save the file as UTF-8`);
  return loaded.config;
}

/** @throws CliError */
export function readConfigFile(name: string | undefined): ConfigFile | undefined {
  if (name === undefined) return undefined;
  try {
    return { name, directory: dirname(resolve(name)), text: decodeText(readSmallFile(files, name)) };
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CliError('usage', `cannot read the configuration: ${reason}`, { cause });
  }
}

function flagsOf(name: string, value: unknown): string[] {
  const items: unknown[] = Array.isArray(value) ? value : [value];
  return items.map((item) => (typeof item === 'string' ? `--${name}=${item}` : `--${name}`));
}
