// SPDX-License-Identifier: Apache-2.0
// Runs a salvage request, using this node's storage as the source and an object store as the destination.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { bucketServiceOf, bucketUrlForms, secretNames } from '@shortlink/common/admin/object-store-url.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { SalvageBucket, SalvageRequest, SalvageResult } from '@shortlink/common/salvage/messages.ts';
import type { ObjectStoreSettings } from '../../adapters/object-store/open-object-store.ts';
import { dataDirPaths } from '../../adapters/system/data-dir.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { zlibChunkCodec } from '../../adapters/system/zlib-chunk-codec.ts';
import { clusterWideOptions } from '../../config/cluster-wide-options.ts';
import type { Config } from '../../config/options.ts';
import { salvageNode } from '../../engine/recovery/salvage/salvage-node.ts';
import type { SalvageContext } from '../../engine/recovery/salvage/salvage-node.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import type { ObjectStore } from '../../ports/object-store.ts';
import { checkObjectStore, verdictLine } from '../../services/admin/object-store-check/check-object-store.ts';
import { openRetryingStore } from '../shared/open-retrying-store.ts';

const checkTimeoutMs = 15_000;

/** @throws ServiceError */
export async function runNodeSalvage(
  config: Config,
  node: Pick<SalvageContext, 'engine' | 'reader' | 'onRows'>,
  request: SalvageRequest,
): Promise<SalvageResult> {
  const settings = destinationOf(config, request.bucket);
  const { url } = settings;
  const unusable = (why: string): ServiceError => new ServiceError('preconditionFailed', `cannot use ${url}: ${why}`);
  const random = new SystemRandom();
  let objects: ObjectStore | undefined;
  try {
    const store = await openRetryingStore(settings);
    objects = store;
    const checkDestination = async (): Promise<void> => {
      const report = await checkObjectStore(store, random, { scope: 'short', timeoutMs: checkTimeoutMs });
      if (report.verdict !== 'safe') throw unusable(verdictLine(report));
    };
    const tools = { objects, codec: zlibChunkCodec, random, checkDestination, yieldThread: async () => nextTurn() };
    const result = await salvageNode({ ...node, ...tools }, request);
    const isLocal = config.objectStore.url === '' && request.bucket === undefined;
    return { ...result, url, isLocal, options: clusterWideOptions(config) };
  } catch (error) {
    throw error instanceof ObjectStoreError ? unusable(error.message) : error;
  } finally {
    await objects?.close();
  }
}

/** @throws ServiceError */
export function destinationOf({ objectStore, data }: Config, bucket: SalvageBucket | undefined): ObjectStoreSettings {
  if (objectStore.url !== '') {
    if (bucket === undefined || bucket.url === objectStore.url) return { ...objectStore, mustExist: true };
    throw new ServiceError(
      'preconditionFailed',
      `the salvaged data must be stored with the cluster’s chunks in ${objectStore.url}; omit --to`,
    );
  }
  if (bucket === undefined) return { ...objectStore, url: pathToFileURL(dataDirPaths(data.dir).salvage).href };
  const { url, endpoint, region, pathStyle, accessKeyId, secretAccessKey, sessionToken } = bucket;
  const service = bucketServiceOf(url);
  // A client must not be able to make the node write to a directory of its choice.
  if (service === undefined) throw new ServiceError('invalid', `${url} is not ${bucketUrlForms}`, { field: 'bucket' });
  // Unlike an S3 signature, the node's own token could be reused by the server that receives it.
  if (service !== 's3' && endpoint !== '' && secretAccessKey.trim() === '')
    throw new ServiceError('invalid', `--endpoint requires credentials in ${secretNames[service].join(' or ')}`, {
      field: 'bucket',
    });
  return {
    url,
    endpoint,
    region,
    pathStyle: pathStyle === 'true' || pathStyle === 'false' ? pathStyle : 'auto',
    credentialsFile: '',
    secret: secretAccessKey,
    credentials:
      accessKeyId === '' ? undefined : { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) },
  };
}
