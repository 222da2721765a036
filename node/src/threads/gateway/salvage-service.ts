// SPDX-License-Identifier: Apache-2.0
// This service is separate from the others, so that the bundles of the cache and live threads omit the cloud SDKs.
import { attachReader } from '../../adapters/rocksdb/rocks-kv-engine.ts';
import type { Config } from '../../config/options.ts';
import type { RemoteEngine } from '../../engine/client/remote-engine.ts';
import { SalvageJobs } from '../../services/admin/cluster/salvage-jobs.ts';
import type { EngineShares } from '../shared/messages.ts';

export function newSalvageService(config: Config, engine: RemoteEngine, shares: EngineShares): SalvageJobs {
  return new SalvageJobs(async (request, onRows) => {
    const { runNodeSalvage } = await import('./run-salvage.ts');
    return runNodeSalvage(config, { engine, reader: attachReader(shares.handle), onRows }, request);
  });
}
