// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse, parseAllDocuments } from 'yaml';
import type { Fields } from '../../crd/schema.ts';
import type { KubeObject } from '../../ports/kube-api.ts';

const desired = dirname(import.meta.dirname);

/** The default image with which the objects were recorded. */
export const releasedImage = 'shortlink/node:0.11.0';
export const recordedUid = '6f1f0f5e-0000-4000-8000-000000000001';

/** Returns a ShortLinkCluster from the fixtures of a release, with the defaults that the API server has stored. */
export function releasedCluster(name: string, release: '0.10' | '0.11' = '0.11'): Fields {
  return parse(readFileSync(join(desired, 'testdata', `release-${release}`, `${name}-cluster.yaml`), 'utf8')) as Fields;
}

/** Returns the objects that the operator of release 0.11 builds for its fixture, if it has this UID. */
export function releasedObjects(name: string, uid = recordedUid): readonly KubeObject[] {
  const text = readFileSync(join(desired, 'testdata', 'release-0.11', `${name}.yaml`), 'utf8');
  return parseAllDocuments(text.replaceAll(recordedUid, uid)).map((document) => document.toJS() as KubeObject);
}
