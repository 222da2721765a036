// SPDX-License-Identifier: Apache-2.0
import type { EngineApi } from '../../src/engine/contract/engine-api.ts';

/** Returns an engine with some methods replaced, so that a mutant can inject its bug. */
export function changedEngine(engine: EngineApi, changed: Partial<EngineApi>): EngineApi {
  return {
    submit: (request, response) => engine.submit(request, response),
    sendToNode: (node, request, response) => engine.sendToNode(node, request, response),
    setStorageStatus: (facts, counts) => engine.setStorageStatus(facts, counts),
    admin: (request, response) => engine.admin(request, response),
    onMap: (listener) => engine.onMap(listener),
    barrier: (shard, timeoutMs, response) => engine.barrier(shard, timeoutMs, response),
    released: (shard, timeoutMs, response) => engine.released(shard, timeoutMs, response),
    ...changed,
  };
}
