// SPDX-License-Identifier: Apache-2.0
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatHistoryJsonl } from '../checkers/formats/history-jsonl.ts';
import type { FaultyCluster } from './cluster/faulty-cluster.ts';
import type { Histories, Trial } from './trial.ts';

/**
 * Saves the node logs and the operation histories as evidence of a violation. The histories can be read with `npm run
 * -s conformance:histories`.
 */
export function saveEvidence(directory: string, cluster: FaultyCluster, trial: Trial, histories: Histories): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'trial.json'), `${JSON.stringify(trial, undefined, 2)}\n`);
  writeFileSync(join(directory, 'links.jsonl'), formatHistoryJsonl('link', histories.link));
  writeFileSync(join(directory, 'keys.jsonl'), formatHistoryJsonl('kv', histories.kv));
  for (const node of cluster.targets) cpSync(join(node.folder, 'log'), join(directory, `node${node.index}.log`));
}
