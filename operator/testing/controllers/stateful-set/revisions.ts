// SPDX-License-Identifier: Apache-2.0
import { controllerRevisions } from '../../kinds/workloads.ts';
import type { ControllerRevision, StatefulSet } from '../../kinds/workloads.ts';
import { canonicalText, fieldsOf, isEqual, mapIn } from '../../objects/json.ts';
import { matchesSelector } from '../../server/label-selector.ts';
import type { CoreClient } from '../core-client.ts';
import { controllerOf, ownerReference } from './identity.ts';

type Template = StatefulSet['spec']['template'];

export interface Revision {
  readonly name: string;
  readonly template: Template;
}

/** Computes an FNV-1a hash, so that equal templates get the same revision name, even after the set is recreated. */
function hashOf(text: string): string {
  let hash = 0x811c_9dc5;
  for (const character of text) hash = Math.imul(hash ^ (character.codePointAt(0) ?? 0), 0x0100_0193) >>> 0;
  return hash.toString(36);
}

function templateOf(revision: ControllerRevision): Template {
  const template: object = mapIn(mapIn(revision.data, 'spec'), 'template');
  return template as Template;
}

function historyOf(client: CoreClient, set: StatefulSet): readonly ControllerRevision[] {
  const all = client.list(controllerRevisions, set.metadata.namespace);
  for (const one of all) {
    const isOrphan = controllerOf(one) === undefined && matchesSelector(one.metadata.labels, set.spec.selector);
    if (!isOrphan || !one.metadata.name.startsWith(`${set.metadata.name}-`)) continue;
    client.update(controllerRevisions, {
      ...one,
      metadata: { ...one.metadata, ownerReferences: [ownerReference(set)] },
    });
  }
  return client
    .list(controllerRevisions, set.metadata.namespace)
    .filter((one) => controllerOf(one)?.uid === set.metadata.uid)
    .toSorted((a, b) => a.revision - b.revision);
}

/**
 * Returns two revisions. The update revision matches the set's template, and is created if necessary. The current
 * revision is the one that the pods had before the update.
 */
export function revisionsOf(
  client: CoreClient,
  set: StatefulSet,
): { readonly current: Revision; readonly update: Revision } {
  const history = historyOf(client, set);
  const { template } = set.spec;
  const same = history.find((one) => isEqual(templateOf(one), template));
  const newest = history.at(-1);
  const name = same?.metadata.name ?? `${set.metadata.name}-${hashOf(canonicalText(fieldsOf(template)))}`;
  const number = (newest?.revision ?? 0) + 1;
  if (same === undefined) {
    client.create(controllerRevisions, {
      apiVersion: controllerRevisions.apiVersion,
      kind: controllerRevisions.kind,
      metadata: {
        name,
        ...(set.metadata.namespace === undefined ? {} : { namespace: set.metadata.namespace }),
        ...(template.metadata?.labels === undefined ? {} : { labels: template.metadata.labels }),
        ownerReferences: [ownerReference(set)],
      },
      data: { spec: { template: fieldsOf(template) } },
      revision: number,
    });
  } else if (same !== newest) {
    // The template was rolled back: its old revision becomes the newest and keeps its name.
    client.update(controllerRevisions, { ...same, revision: number });
  }
  const update = { name, template };
  const before = history.find((one) => one.metadata.name === set.status?.currentRevision);
  const current = before === undefined ? update : { name: before.metadata.name, template: templateOf(before) };
  return { current, update };
}
