// SPDX-License-Identifier: Apache-2.0
import { CliError } from '@shortlink/common/cli/exit-codes.ts';

/** Reads `--FLAG` and `--no-FLAG`. Returns undefined if neither was given. @throws CliError */
export function switchOf<Flag extends string>(
  flags: Readonly<Partial<Record<NoInfer<Flag | `no-${Flag}`>, boolean>>>,
  flag: Flag,
): boolean | undefined {
  const isOn = flags[flag] === true;
  const isOff = flags[`no-${flag}`] === true;
  if (isOn && isOff) throw new CliError('usage', `--${flag} cannot be combined with --no-${flag}`);
  return isOn || isOff ? isOn : undefined;
}
