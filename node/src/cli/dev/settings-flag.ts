// SPDX-License-Identifier: Apache-2.0
// Defines the `--set` flag, which sets options on new nodes.

/** The flag's values are parsed by `readSettings`, which loads the tables of all node options. */
export function settingsFlag<Help extends string>(help: Help) {
  return {
    kind: 'list',
    default: [],
    maxItems: 64,
    // An item holds an option's whole value, such as 1,000 proxy ranges or a logo.
    maxLength: 128 * 1024,
    oneItemPerFlag: true,
    keepsRepeats: true,
    unit: 'OPTION=VALUE',
    help,
  } as const;
}
