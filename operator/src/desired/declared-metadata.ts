// SPDX-License-Identifier: Apache-2.0
// The labels and annotations that users declare for generated objects. Server-side apply cannot remove them from pods,
// claims and Secrets, because these get them from a template or a create request. Each object therefore records its
// declaration in an annotation, from which a later patch learns which keys to remove.
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import type { MetadataPatch } from '../ports/kube-api.ts';
import type { ClusterInput, Metadata } from './cluster-input.ts';
import { isFields } from './merge.ts';
import { declaredAnnotation, keptByArgoCd, objectLabels } from './names.ts';

type Values = Readonly<Record<string, string>>;

/**
 * Returns the declared metadata together with its record, or nothing if none is declared. The operator's own keys and
 * those in `overridden` are left out, so that a patch never changes them.
 */
export function declaredMetadata(declared: Metadata = {}, overridden: Metadata = {}): Metadata {
  const labels = without(declared.labels, { ...overridden.labels, ...objectLabels('') });
  const annotations = without(declared.annotations, overridden.annotations);
  if (Object.keys({ ...labels, ...annotations }).length === 0) return {};
  return { labels, annotations: { ...annotations, [declaredAnnotation]: canonicalJson({ labels, annotations }) } };
}

export function podMetadata({ inherited, pod }: ClusterInput): Metadata {
  return declaredMetadata(inherited, {
    ...pod.podTemplate,
    annotations: { ...keptByArgoCd, ...pod.podTemplate?.annotations },
  });
}

export function claimMetadata({ inherited, storage }: ClusterInput): Metadata {
  return declaredMetadata({
    labels: { ...inherited?.labels, ...storage.labels },
    annotations: { ...inherited?.annotations, ...storage.annotations },
  });
}

/**
 * Returns the patch that gives an object the result of `declaredMetadata`, or undefined if its record is up to date.
 * Only the records are compared, so that the operator never competes with a webhook that rewrites a value.
 */
export function declarationPatch(found: Metadata, wanted: Metadata): Pick<MetadataPatch, keyof Metadata> | undefined {
  const record = found.annotations?.[declaredAnnotation];
  if (record === wanted.annotations?.[declaredAnnotation]) return undefined;
  return {
    labels: { ...removals(record, 'labels'), ...wanted.labels },
    annotations: { ...removals(record, 'annotations'), [declaredAnnotation]: null, ...wanted.annotations },
  };
}

function without(values: Values = {}, taken: Values = {}): Values {
  const isFree = (key: string): boolean => !key.startsWith('shortlink.dev/') && !Object.hasOwn(taken, key);
  return Object.fromEntries(Object.entries(values).filter(([key]) => isFree(key)));
}

function removals(record: string | undefined, field: keyof Metadata): Readonly<Record<string, null>> {
  try {
    const parsed: unknown = JSON.parse(record ?? '{}');
    const values = isFields(parsed) ? parsed[field] : undefined;
    return isFields(values) ? Object.fromEntries(Object.keys(values).map((key) => [key, null])) : {};
  } catch {
    // The record was edited by hand. The patch replaces it.
    return {};
  }
}
