// SPDX-License-Identifier: Apache-2.0
import { minimumLevel } from '@shortlink/common/levels.ts';
import { applyMetaCommand } from '../../../../core/cluster/apply-meta.ts';
import type { ClusterMap } from '../../../../core/cluster/cluster-map.ts';
import type { MetaCommand } from '../../../../core/cluster/meta-commands.ts';
import type { MetaState } from '../../../../core/cluster/meta-state.ts';
import { formed, mapOf } from '../../../../core/cluster/testing/maps.ts';
import type { AdminRequest, AdminResponse } from '../../../../ports/admin.ts';

/** The state machine of the meta group, without Raft, for the nodes n0, n1 and n2. */
export class FakeMeta {
  #state: MetaState;

  constructor() {
    const state = formed({ nodes: 3, shards: 1 });
    this.#state = { ...state, map: { ...mapOf(state), level: minimumLevel } };
  }

  readonly map = (): ClusterMap => mapOf(this.#state);

  readonly admin = async (request: AdminRequest): Promise<AdminResponse> =>
    request.type === 'changeCaches' ? this.apply(request.command) : { type: 'map', map: this.map() };

  apply(command: MetaCommand): AdminResponse {
    const { state, result } = applyMetaCommand(this.#state, command);
    this.#state = state;
    return result.ok ? { type: 'accepted' } : { type: 'refused', message: result.message };
  }
}
