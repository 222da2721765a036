// SPDX-License-Identifier: Apache-2.0
import type { KubeObject, ListOptions, ListPage, Resource } from '../../src/ports/kube-api.ts';
import { fieldsOf, isMap, mapIn, textIn } from '../objects/json.ts';
import { keyOf } from './etcd-double.ts';
import type { EtcdDouble } from './etcd-double.ts';
import { badRequest, expired } from './failures.ts';
import { selectorTest } from './label-selector.ts';

interface Position {
  readonly revision: number;
  /** Namespace and name of the last object of the previous page. */
  readonly after: string;
}

function encode(position: Position): string {
  return btoa(JSON.stringify(position));
}

function decode(token: string): Position {
  try {
    const position: unknown = JSON.parse(atob(token));
    if (isMap(position) && typeof position['revision'] === 'number' && typeof position['after'] === 'string') {
      return { revision: position['revision'], after: position['after'] };
    }
  } catch {
    // Invalid tokens are rejected below.
  }
  throw badRequest('continue key is not valid');
}

function placeOf(object: KubeObject): string {
  const { namespace, name } = keyOf(object);
  return `${namespace ?? ''}/${name}`;
}

/** Returns the string at a path such as `involvedObject.uid`, or an empty string if the path holds no string. */
function textAt(object: KubeObject, path: string): string {
  const steps = path.split('.');
  const holder = steps.slice(0, -1).reduce(mapIn, fieldsOf(object));
  return textIn(holder, steps.at(-1) ?? '');
}

/** Returns one page. All pages of a list come from the same snapshot as the first page. */
export function listPage(store: EtcdDouble, resource: Resource, options: ListOptions, visible: number): ListPage {
  const from = options.continue === undefined ? undefined : decode(options.continue);
  const revision = from?.revision ?? visible;
  if (revision < store.compactedRevision) throw expired('The provided continue parameter');
  const isWanted = selectorTest(options.labelSelector);
  const rest = store
    .allAt(resource, revision)
    .filter((one) => options.namespace === undefined || one.metadata.namespace === options.namespace)
    .filter((one) => options.name === undefined || one.metadata.name === options.name)
    .filter((one) => Object.entries(options.fields ?? {}).every(([path, value]) => textAt(one, path) === value))
    .filter((one) => isWanted(one.metadata.labels) && (from === undefined || placeOf(one) > from.after));
  const items = rest.slice(0, options.limit);
  const last = items.at(-1);
  const isMore = items.length < rest.length && last !== undefined;
  return {
    items,
    resourceVersion: String(revision),
    continue: isMore ? encode({ revision, after: placeOf(last) }) : undefined,
  };
}
