// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { intervalOfSchedule } from './backup-interval.ts';
import { durationMs } from './duration.ts';
import { nodeOptions } from './node-options.ts';
import { quantityBytes } from './quantity.ts';
import { isFields } from './schema.ts';
import type { Schema } from './schema.ts';
import { shortLinkClusterSchema } from './shortlink-cluster-schema.gen.ts';
import type { ShortLinkCluster } from './shortlink-cluster.gen.ts';

/** A node option value, with sizes in bytes and durations in milliseconds. */
export type NodeOptionValue = string | number | boolean | readonly string[];

const pathStyles: Readonly<Record<string, string>> = { Auto: 'auto', Always: 'true', Never: 'false' };

/**
 * The nodes' defaults for the fields that have another default in the CRD, or none. Existing resources have stored these values,
 * so omitting them keeps their pod hash.
 */
export const nodeDefaults: Readonly<Partial<Record<string, unknown>>> = {
  'spec.shutdown.lameDuck': '2s',
  'spec.backup.interval': '24h',
  'spec.search.maxLinks': 2_000_000,
};

/**
 * The options whose default has changed on the nodes, with the former one. Existing resources store that value, and their
 * pods may run a release that still has it, so these options are always passed. `podHash` ignores the former default.
 */
export const formerDefaults: Readonly<Record<string, NodeOptionValue>> = {
  'auth.invitations': true,
  'chunks.maxCandidates': 4,
  'events.keepDays': 0,
  'links.rejectOwnPath': false,
  'redirect.statusWithQuery': false,
};

/**
 * Returns whether a cluster with a provider has invitations if it omits the field. A cluster without `spec.signIn` does not
 * store the former default, so the status keeps it for one that an earlier operator has reconciled.
 */
export function defaultInvitations({ spec, status }: ShortLinkCluster): boolean {
  const isExisting = status?.defaultImage !== undefined;
  return status?.defaultInvitations ?? (isExisting && spec.oidc !== undefined && spec.signIn === undefined);
}

/**
 * The schema cannot express a default that depends on another field. The empty value leaves the decision to the nodes, and
 * unlike an omitted option, it changes the pod hash of a cluster that had invitations.
 */
function withInvitations(cluster: ShortLinkCluster): object {
  const { spec } = cluster;
  if (spec.oidc === undefined) return cluster;
  const invitations = spec.signIn?.invitations ?? (defaultInvitations(cluster) ? true : '');
  return { spec: { ...spec, signIn: { ...spec.signIn, invitations } } };
}

function withBackupInterval(cluster: ShortLinkCluster): ShortLinkCluster {
  const { backup } = cluster.spec;
  if (backup === undefined || backup.interval !== undefined) return cluster;
  const interval = intervalOfSchedule(backup.schedule);
  return interval === undefined ? cluster : { ...cluster, spec: { ...cluster.spec, backup: { ...backup, interval } } };
}

/**
 * Converts a ShortLinkCluster's fields to node options, keyed by dotted name and ordered as in `nodeOptions`. Default
 * values are omitted, so that setting a field to its default does not change the nodes' configuration.
 */
export function nodeOptionValues(cluster: ShortLinkCluster): Readonly<Record<string, NodeOptionValue>> {
  const values: Record<string, NodeOptionValue> = {};
  const filled = withInvitations(withBackupInterval(cluster));
  for (const [path, option] of Object.entries(nodeOptions)) {
    const value = toOptionValue(option, valueAt(filled, path));
    const fallback =
      option in formerDefaults ? undefined : toOptionValue(option, nodeDefaults[path] ?? schemaAt(path).default);
    if (value !== undefined && JSON.stringify(value) !== JSON.stringify(fallback)) values[option] = value;
  }
  return values;
}

/** Returns whether a field such as `spec.backup.keep` has the value that applies if it is omitted. */
export function isDefault(path: string, value: unknown): boolean {
  return value === (nodeDefaults[path] ?? schemaAt(path).default);
}

function valueAt(cluster: object, path: string): unknown {
  let at: unknown = cluster;
  for (const name of path.split('.')) at = isFields(at) ? at[name] : undefined;
  return at;
}

function schemaAt(path: string): Schema {
  let at: Schema | undefined = shortLinkClusterSchema;
  for (const name of path.split('.')) at = at?.properties?.[name];
  assert(at !== undefined, `${path} is a field of the schema`);
  return at;
}

/** Converts a value to the unit implied by the option name's suffix. */
function toOptionValue(option: string, value: unknown): NodeOptionValue | undefined {
  if (value === undefined) return undefined;
  if (typeof value !== 'string') return value as NodeOptionValue;
  if (option.endsWith('.pathStyle')) return pathStyles[value];
  if (option === 'balancing.splits') return value.toLowerCase();
  if (/(?:Bytes|bytesPerSecond)$/.test(option)) return quantityBytes(value);
  return option.endsWith('Ms') ? durationMs(value) : value;
}
