// SPDX-License-Identifier: Apache-2.0
import { restartAnnotation } from '../../../operator/src/cli/commands/restart.ts';
import {
  authoritySecret,
  issuedCertificate,
  nodesTlsSecret,
} from '../../../operator/src/desired/certificate-secrets.ts';
import { adminTokenSecret } from '../../../operator/src/desired/configuration.ts';
import { desiredObjects } from '../../../operator/src/desired/desired-objects.ts';
import * as names from '../../../operator/src/desired/names.ts';
import { formedFacts, withPod } from '../../../operator/src/desired/testing/inputs.ts';
import { nodeIdAnnotation } from '../../../operator/src/reconcile/observe/observe.ts';
import { uploadAnnotation } from '../../../operator/src/reconcile/uploads/uploads.ts';
import { namesOf } from '../entry.ts';
import type { Entry } from '../entry.ts';
import { objectsEntry } from './objects.ts';

/** Describes the objects that the operator creates for a cluster, and the labels and annotations used to find them. */
export function clusterObjects(): Entry {
  const cluster = withPod({ tlsSecret: 'links-nodes-tls' }, { podMonitor: { interval: '30s' } });
  const { present } = desiredObjects(cluster, { ...formedFacts, servesPodMonitors: true });
  const pair = { certificate: '', key: '' };
  const objects = [
    ...present.map(({ object }) => object),
    adminTokenSecret(cluster, ''),
    authoritySecret(cluster, pair),
    nodesTlsSecret(cluster, { ...pair, authorities: [], trustedSince: '', issuedAt: '' }),
    issuedCertificate(cluster, { duration: '', renewBefore: '' }),
  ];
  const keys = [...Object.values(names), restartAnnotation, nodeIdAnnotation, uploadAnnotation];
  return {
    parts: {
      objects: objectsEntry(objects),
      'labels and annotations': namesOf(keys.filter((one) => typeof one === 'string' && one.includes('/')) as string[]),
    },
  };
}
