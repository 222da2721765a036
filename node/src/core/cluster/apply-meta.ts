// SPDX-License-Identifier: Apache-2.0
import { firstLevel } from '@shortlink/common/levels.ts';
import {
  banLevel,
  cacheLevel,
  clockLevel,
  domainHostLevel,
  domainLevel,
  regionLevel,
  reshardingLevel,
  signedTokenLevel,
} from '../stored-levels.ts';
import { applyBanCommand } from './apply-bans.ts';
import { applyCacheCommand } from './apply-caches.ts';
import { applyClockCommand } from './apply-clock.ts';
import { applyDomainCommand, isDomainCommand } from './apply-domains.ts';
import { raiseLevel } from './apply-level.ts';
import { markBack, markOut, putNode, removeNode, setNodeState } from './apply-nodes.ts';
import { applyOperatorCommand, takeOperatorEpoch } from './apply-operator-commands.ts';
import { setRegions, setShardHome } from './apply-regions.ts';
import { addReplica, changeReplicas } from './apply-replicas.ts';
import {
  abandonResharding,
  cleanUpShard,
  completeResharding,
  noteResharding,
  planResharding,
} from './apply-resharding.ts';
import { denyTokens } from './apply-revocations.ts';
import { levelOf, stoppingBanLevel } from './cluster-map.ts';
import type { ClusterMap } from './cluster-map.ts';
import { advancedToken, noHistoryToken } from './history-token.ts';
import type { AdvanceHistory } from './history-token.ts';
import { initialize } from './initialize.ts';
import type { ClockCommand, MetaCommand } from './meta-commands.ts';
import { rejected } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';

type Change = Exclude<MetaCommand, { readonly type: 'initialize' | ClockCommand['type'] }>;

/**
 * Applies a command to the meta group's state, such as adding a node or removing a replica. `timeMs` is the timestamp
 * that the leader assigned to the entry.
 */
export function applyMetaCommand(before: MetaState, command: MetaCommand, timeMs = 0): Outcome {
  const state = timeMs > before.timeMs ? { ...before, timeMs } : before;
  if (command.type === 'initialize') return initialize(state, command.record);
  const map = state.map;
  if (map === undefined) return rejected(state, 'the cluster has not formed yet');
  const level = levelOfCommand(command);
  if (levelOf(map) < level) return rejected(state, `the command ${command.type} requires feature level ${level}`);
  if (command.type === 'recordTime' || command.type === 'confirmClock' || command.type === 'correctClock')
    return applyClockCommand(state, map, command, Math.floor(timeMs));
  return applyChange(state, map, command);
}

function applyChange(state: MetaState, map: ClusterMap, command: Change): Outcome {
  if (isDomainCommand(command)) return applyDomainCommand(state, map, command);
  const why = command.reason ?? '';
  switch (command.type) {
    case 'putNode':
      return putNode(state, map, command);
    case 'setNodeState':
      return setNodeState(state, map, { ...command, why });
    case 'removeNode':
      return removeNode(state, map, { ...command, why });
    case 'markOut':
      return markOut(state, map, { ...command, why });
    case 'markBack':
      return markBack(state, map, { ...command, why });
    case 'raiseLevel':
      return raiseLevel(state, map, { ...command, why });
    case 'denyTokens':
      return denyTokens(state, map, command);
    case 'putCache':
    case 'deleteCache':
    case 'assignCache':
    case 'claimCache':
      return applyCacheCommand(state, map, command);
    case 'setBan':
      return applyBanCommand(state, map, command);
    case 'planSuccession':
      return planResharding(state, map, { ...command, why });
    case 'noteSuccession':
      return noteResharding(state, map, command);
    case 'completeSuccession':
      return completeResharding(state, map, command.id);
    case 'abandonSuccession':
      return abandonResharding(state, map, { ...command, why });
    case 'cleanUpShard':
      return cleanUpShard(state, map, command);
    case 'advanceHistory':
      return advanceHistory(state, map.epoch, command);
    case 'setRegions':
      return setRegions(state, map, { ...command, why });
    case 'setShardHome':
      return setShardHome(state, map, { ...command, why });
    case 'takeOperatorEpoch':
      return takeOperatorEpoch(state, map, command.region);
    case 'order':
      return applyOperatorCommand(state, map, command);
    case 'addReplica':
      return addReplica(state, map, { ...command, why });
    case 'enlistReader':
      return changeReplicas(state, map, { ...command, why, kind: 'replicaAdded' }, (replicas) =>
        replicas.map((replica) =>
          replica.id === command.replicaId && replica.role === 'reader' ? { ...replica, role: 'learner' } : replica,
        ),
      );
    case 'promoteReplica':
      return changeReplicas(state, map, { ...command, why, kind: 'replicaPromoted' }, (replicas) =>
        replicas.map((replica) =>
          replica.id === command.replicaId ? { ...replica, role: 'voter' as const } : replica,
        ),
      );
    case 'removeReplica':
      return changeReplicas(state, map, { ...command, why, kind: 'replicaRemoved' }, (replicas) =>
        replicas.filter((replica) => replica.id !== command.replicaId),
      );
  }
}

function advanceHistory(state: MetaState, epoch: number, command: AdvanceHistory): Outcome {
  const historyToken = advancedToken(state.historyToken ?? noHistoryToken, command);
  return { state: { ...state, historyToken }, result: { ok: true, epoch, historyToken } };
}

/** Returns the lowest feature level at which applying the command can have an effect. */
function levelOfCommand(command: MetaCommand): number {
  switch (command.type) {
    case 'denyTokens':
      return signedTokenLevel;
    case 'putCache':
    case 'deleteCache':
    case 'assignCache':
    case 'claimCache':
      return cacheLevel;
    case 'putDomain':
    case 'deleteDomain':
      return domainLevel;
    case 'planSuccession':
      return reshardingLevel;
    case 'putNode':
      return command.node.region === undefined ? firstLevel : regionLevel;
    case 'setRegions':
      return regionLevel;
    case 'setBan':
      return command.ban.stopsLinks === undefined ? banLevel : stoppingBanLevel;
    case 'recordTime':
    case 'confirmClock':
    case 'correctClock':
      return clockLevel;
    case 'renameDomain':
    case 'updateDomainSite':
    case 'forgetDomain':
    case 'recordPublicHost':
    case 'recordSharedHost':
    case 'releaseHost':
      return domainHostLevel;
    default:
      return firstLevel;
  }
}
