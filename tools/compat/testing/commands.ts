// SPDX-License-Identifier: Apache-2.0
import { flagVariables, withAliases } from '@shortlink/common/cli/command.ts';
import type { Command } from '@shortlink/common/cli/command.ts';
import type { Program } from '@shortlink/common/cli/program-description.ts';
import { environmentName, environmentPrefix } from '@shortlink/common/config/options.ts';
import type { OptionTable } from '@shortlink/common/config/options.ts';
import { entry, listOf } from '../entry.ts';
import type { Entry } from '../entry.ts';
import { optionEntry } from '../option-entry.ts';

/** Describes a program's commands, arguments and flags. If a flag is also in `options`, only its name is recorded. */
export function programEntry({ commands }: Program, options: OptionTable = {}): Entry {
  const entries = withAliases(commands).map((command) => [command.path.join(' '), commandEntry(command, options)]);
  return { use: 'sent', parts: Object.fromEntries(entries) };
}

function commandEntry({ args, flags }: Command, options: OptionTable): Entry {
  const positions = args.map(({ optional, repeated }, i) => [
    `argument ${i + 1}`,
    entry({ required: optional || repeated ? undefined : true }),
  ]);
  const named = listOf(flags, (spec, name) => {
    const variable = flagVariables.some((one) => one === name) ? [environmentName(environmentPrefix, name)] : [];
    const letter = spec.short === undefined ? [] : [`-${spec.short}`];
    return Object.hasOwn(options, name) ? {} : optionEntry(spec, [...letter, ...variable]);
  });
  const byFlag = Object.entries(named.parts ?? {}).map(([name, flag]) => [`--${name}`, flag]);
  return { parts: Object.fromEntries([...positions, ...byFlag]) };
}
