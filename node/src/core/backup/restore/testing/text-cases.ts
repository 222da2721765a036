// SPDX-License-Identifier: Apache-2.0
// Turns the lines of a case in `testdata/plans.txt` into an inventory, and the resulting plan into text.
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import type { ClusterMap } from '../../../cluster/cluster-map.ts';
import { formed } from '../../../cluster/testing/maps.ts';
import { entryOf } from '../../backup-heads.ts';
import type { BackupVersion } from '../../backup-lineage.ts';
import { documentVersion } from '../../manifests.ts';
import type { BackupManifest } from '../../manifests.ts';
import { chooseSource } from '../choose-source.ts';
import type { Backups, Listing, Marker } from '../inventory.ts';
import { planRestore } from '../plan-restore.ts';
import type { RestorePlan, SourceState } from '../plan-restore.ts';
import type { SourceOptions } from '../source-options.ts';
import { isBackup } from '../stored-state.ts';

interface Line {
  readonly kind: string;
  readonly id: string;
  /** The words that follow, as `name` or `name=value`. */
  readonly words: ReadonlyMap<string, string>;
}

/** Returns the plan for the lines of a case. */
export function planText(input: string): string {
  const lines = input.split('\n').flatMap((line) => (line === '' || line.startsWith('#') ? [] : parse(line)));
  const ofKind = (kind: string): readonly Line[] => lines.filter((line) => line.kind === kind);
  const options = optionsOf(defined(ofKind('restore')[0], 'the request').words);
  const target = listingOf('target', ofKind('cluster'));
  const backups = ofKind('unreadable-backups').length > 0 ? new Error('denied') : backupsOf(ofKind('backup'));
  const inventory = { source: target, target, backups, backupsUrl: 's3://backups' };
  const chosen = chooseSource(inventory, options);
  const line = ofKind('cluster').find(({ id }) => 'clusterId' in chosen && id === chosen.clusterId);
  const plan = planRestore(inventory, line && stateOf(line), options);
  return plan instanceof Error ? `rejected: ${plan.message}` : describe(plan);
}

function parse(line: string): Line {
  const [kind = '', ...rest] = line.split(' ');
  const id = kind === 'restore' ? '' : (rest.shift() ?? '');
  return { kind, id, words: new Map(rest.map((word) => [word.replace(/=.*/, ''), word.replace(/^[^=]*=?/, '')])) };
}

function optionsOf(words: Line['words']): SourceOptions {
  return {
    cluster: words.get('--cluster'),
    backup: words.get('--backup'),
    atMs: words.has('--at') ? 0 : undefined,
    choosesStore: !words.has('--from') && !words.has('--at'),
    copy: words.has('--copy'),
    exact: words.has('--exact'),
    again: words.has('--again'),
    discard: words.get('--discard')?.split(','),
    skipDamaged: words.has('--skip-damaged'),
    replacedNode: words.get('--replace'),
    resumes: false,
    nodes: [],
  };
}

const template = defined(formed({ nodes: 1, shards: 1 }).map, 'the map of a new cluster');

function mapOf(clusterId: string, words: Line['words']): ClusterMap {
  const origin = words.get('restored-from');
  const count = Number(words.get('count') ?? 1);
  const rebuilt = origin === undefined ? undefined : { origin, count, isCopy: words.has('copy') };
  const nodes = template.nodes.map((node) => ({ ...node, id: `node-of-${clusterId}` }));
  return { ...template, clusterId, policy: { ...template.policy, rebuilt }, nodes };
}

function shardOf(words: Line['words']): BackupManifest['shards'][number] {
  const { clusterId, policy } = template;
  const revision = Number(words.get('revision') ?? 1);
  const position = { shard: 1, index: 1, term: 1, revision, timeMs: 0, chunkSetVersion: 0, generations: [] };
  const shared = { ...position, version: documentVersion, clusterId, garbage: [] } as const;
  return {
    manifest: { ...shared, kind: 'shard', range: { start: emptyBytes }, policy, chunks: [], exported: [], merging: [] },
    checkpoint: { ...shared, kind: 'checkpoint', takenAtMs: 0, idempotencyEpochs: [], parts: [] },
  };
}

function stateOf({ id, words }: Line): SourceState {
  const map = mapOf(id, words);
  const { manifest, checkpoint } = shardOf(words);
  const damage = words.get('damaged');
  const info = defined(map.shards[0], 'the shard');
  return {
    map,
    shards: [{ info, manifest, checkpoint: damage === 'checkpoints' || words.has('blank') ? undefined : checkpoint }],
    problems: damage === undefined ? [] : [`(damaged ${damage})`],
    lostManifests: damage === 'manifest' ? ['(damaged manifest)'] : [],
    blankShards: words.has('blank') ? [1] : [],
  };
}

function listingOf(name: string, lines: readonly Line[]): Listing {
  const markers = new Map<string, Marker>();
  for (const { id, words } of lines) {
    const by = words.get('superseded-by');
    if (by !== undefined) markers.set(id, { by });
  }
  const clusters = lines.map(({ id, words }, i) => ({
    clusterId: id,
    hasUploads: !words.has('never-ran'),
    map: mapOf(id, words),
    lastCheckpointMs: i,
  }));
  return { name, clusters, markers };
}

function backupsOf(lines: readonly Line[]): Backups {
  const versionOf = (line: Line): BackupVersion => ({
    branch: line.words.get('history') ?? line.words.get('of') ?? '',
    number: lines.indexOf(line),
    id: line.id,
  });
  const intact = lines.filter(({ words }) => !words.has('damaged'));
  const manifests = intact.map((line): BackupManifest => {
    const clusterId = defined(line.words.get('of'), 'the cluster of a backup');
    const discarded = lines.filter(({ id }) => id === line.words.get('discards'));
    return {
      kind: 'backup',
      version: documentVersion,
      clusterId,
      name: line.id,
      jobId: 0,
      startedAtMs: 0,
      sequence: lines.indexOf(line),
      lineage: [...discarded, line].map(versionOf),
      map: mapOf(clusterId, line.words),
      shards: [shardOf(line.words)],
      copiedBytes: 0,
    };
  });
  return {
    backups: manifests.map((manifest) => ({ ...entryOf(manifest), modifiedMs: 0 })),
    damaged: lines.flatMap((line) =>
      intact.includes(line) ? [] : { name: line.id, problem: 'corrupt', modifiedMs: 0 },
    ),
    manifests: new Map(manifests.map((manifest) => [manifest.name, manifest])),
  };
}

function describe({ source, notes, newerClusters, newerBackups, replaced }: RestorePlan): string {
  return [
    `restores ${isBackup(source) ? `backup ${source.name}` : `cluster ${source.map.clusterId}`}`,
    ...newerClusters.map(({ clusterId }) => `compares with cluster ${clusterId}`),
    ...newerBackups.map(({ manifest }) => `compares with backup ${manifest.name}`),
    ...replaced.map(({ clusterId }) => `also supersedes cluster ${clusterId}`),
    ...notes.map((note) => `note: ${note}`),
  ].join('\n');
}
