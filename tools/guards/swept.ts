// SPDX-License-Identifier: Apache-2.0
// The guards whose results have guided tests. A sample that includes them overstates how well other code is tested.
import { matchesGlob } from 'node:path';
import type { Guard } from './guards.ts';

/** The guards that were added or changed since this commit, which is release 0.8, have been swept. */
export const sweptSince = '1f290bf49';

/** The files whose older guards have been swept too, entirely or in part. */
const sweptFiles = [
  'api/src/{permissions,policy}.ts',
  'importer/src/**',
  'node/src/services/links/import-export/**',
  'node/src/{core/backup,engine/recovery/backup,engine/recovery/restore}/**',
  'node/src/core/links/chunk/link-columns.ts',
  'node/src/engine/resharding/resharding-driver.ts',
  'node/src/servers/{auth,grpc,http/access,live,redirect,resp}/**',
  'node/src/servers/http/request/request-{authentication,credentials}.ts',
  'node/src/services/{access,links/visit}/**',
  'operator/src/plan/**',
  'operator/src/reconcile/resources/ready-nodes.ts',
];

/** Returns the guards that have guided no test. `earlier` contains the guards as of `sweptSince`. */
export function unswept(all: readonly Guard[], earlier: readonly Guard[]): Guard[] {
  const earlierIds = new Set(earlier.map(({ id }) => id));
  return all.filter(({ id, file }) => earlierIds.has(id) && !sweptFiles.some((pattern) => matchesGlob(file, pattern)));
}
