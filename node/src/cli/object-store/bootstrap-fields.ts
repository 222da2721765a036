// SPDX-License-Identifier: Apache-2.0
// Replaces the CLI flags in the error message of a failed restore with the corresponding ShortLinkCluster fields,
// because Kubernetes users set fields instead of flags.

const fields: Readonly<Record<string, string>> = {
  cluster: 'clusterID',
  from: 'url',
  at: 'at',
  backup: 'backup',
  copy: 'copy',
  adopt: 'mode: Adopt',
  again: 'again',
  discard: 'discard',
  'take-over': 'takeOver',
  'skip-damaged': 'skipDamaged',
};
const flagPattern = new RegExp(`(?<![\\w-])--(${Object.keys(fields).join('|')})(?![\\w-])`, 'g');

export function withBootstrapFields(message: string): string {
  return message.replaceAll(flagPattern, (_flag, name: string) => `fromObjectStore.${fields[name]}`);
}
