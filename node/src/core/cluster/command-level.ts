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
import { stoppingBanLevel } from './cluster-map.ts';
import type { MetaCommand } from './meta-commands.ts';

/** Returns the lowest feature level at which applying the command can have an effect. */
export function levelOfCommand(command: MetaCommand): number {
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
