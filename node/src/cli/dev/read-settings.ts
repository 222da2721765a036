// SPDX-License-Identifier: Apache-2.0
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { formatProblem } from '@shortlink/common/config/options.ts';
import { variableOf } from '../../config/load.ts';
import { parseSettings } from './layout.ts';
import type { GivenOptions } from './layout.ts';

/**
 * Parses the values of `--set`. They are saved in configuration files, so this warns of environment variables that would
 * override them.
 * @throws CliError
 */
export function readSettings(pairs: readonly string[], io: Io): GivenOptions {
  const { given, problems } = parseSettings(pairs);
  if (problems.length > 0) throw new CliError('usage', problems.map(formatProblem).join('\n'));
  for (const name of given.keys()) {
    const variable = variableOf(name);
    if (io.env[variable] === undefined) continue;
    io.err(`shortlink: warning: ${variable} overrides --set ${name} in nodes that start with it; unset the variable`);
  }
  return given;
}
