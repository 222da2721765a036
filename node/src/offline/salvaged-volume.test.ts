// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { openObjectStore } from '../adapters/object-store/open-object-store.ts';
import { RocksKvEngine } from '../adapters/rocksdb/rocks-kv-engine.ts';
import { prepareDataDir, writeNodeIdFile } from '../adapters/system/data-dir.ts';
import { zlibChunkCodec } from '../adapters/system/zlib-chunk-codec.ts';
import {
  markerName,
  putSalvageDocument,
  survivorFile,
  survivorPrefix,
} from '../engine/recovery/salvage/salvage-documents.ts';
import { putIdentity } from '../engine/storage/directory.ts';
import { departureKey } from '../engine/storage/engine-keys.ts';
import { setAsideSalvagedData } from './salvaged-volume.ts';
import { clusterOfVolume } from './unused-volume.ts';

const clusterId = '96d2f0a4-5a92-4c1e-9d3b-0123456789ab';

it('a survivor’s data is moved aside only after the salvage is complete', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-salvaged-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const data = join(directory, 'data');
  const paths = prepareDataDir(data);
  const kv = await RocksKvEngine.open({ path: paths.store });
  const batch = kv.batch();
  putIdentity({ nodeId: 'a', name: 'links-2', clusterId }, batch);
  batch.put('meta', departureKey, Uint8Array.of(1));
  kv.write(batch, { sync: false });
  await kv.close();
  writeNodeIdFile(paths, 'a');
  const url = pathToFileURL(join(directory, 'objects')).href;
  const from = { url, endpoint: '', region: '', pathStyle: 'auto', credentialsFile: '' } as const;
  const store = { objects: await openObjectStore(from), codec: zlibChunkCodec, clusterId, yieldThread: async () => {} };

  await putSalvageDocument(store, markerName(clusterId), {
    kind: 'salvage',
    survivors: [{ id: 'a', name: 'links-2' }],
  });
  expect(await setAsideSalvagedData(data, from)).toBeUndefined();
  const name = survivorPrefix(clusterId, 'a') + survivorFile;
  await putSalvageDocument(store, name, { kind: 'survivor', name: 'links-2', replicas: [] });
  await store.objects.close();
  expect(await clusterOfVolume((await setAsideSalvagedData(data, from)) ?? '')).toBe(clusterId);
  expect(readdirSync(data)).toEqual([`salvaged-${clusterId}`]);
});
