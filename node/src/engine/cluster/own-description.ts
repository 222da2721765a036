// SPDX-License-Identifier: Apache-2.0
import { machineLevel, regionLevel, signedTokenLevel } from '@shortlink/common/levels.ts';
import { regionObjection } from '../../core/cluster/apply-nodes.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap, NodeDescription } from '../../core/cluster/cluster-map.ts';
import type { JoinProblem } from '../../ports/admin.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { Volume } from './volume.ts';

/**
 * Describes this node to the others: its name, zone, weight and addresses. The zone may become known, and may change,
 * while the node runs.
 */
export class OwnDescription {
  readonly #config: EngineConfig;
  readonly #volume: Volume;
  #zone: string | undefined;

  constructor(config: EngineConfig, volume: Volume) {
    this.#config = config;
    this.#volume = volume;
    this.#zone = config.zone;
  }

  get current(): NodeDescription {
    const { name, weight, addresses, tokenKey, machine } = this.#config;
    // While the zone is not known, the one in the map stays: an empty zone would move chunks to other nodes.
    const zone = this.#zone ?? zoneOf(this.#volume) ?? '';
    const description = withMachine(
      { id: this.#volume.nodeId, name, zone, weight, addresses },
      machine,
      this.#volume.map,
    );
    const region = this.#region();
    const placed = region === undefined ? description : { ...description, region };
    // Older nodes would keep another map.
    return levelOf(this.#volume.map) < signedTokenLevel ? placed : { ...placed, tokenKey };
  }

  /** Set if this member is configured with another region than it has in the map. */
  get regionProblem(): JoinProblem | undefined {
    const { map, nodeId: id } = this.#volume;
    const { name, region } = this.#config;
    const objection = map?.regions && regionObjection(map, { id, name, region });
    return objection?.reason === 'RegionChanged' ? objection : undefined;
  }

  #region(): string | undefined {
    const { map, nodeId } = this.#volume;
    if (levelOf(map) < regionLevel) return undefined;
    const listed = map?.nodes.find((node) => node.id === nodeId)?.region;
    return this.regionProblem === undefined ? (this.#config.region ?? listed) : listed;
  }

  useZone(zone: string): void {
    this.#zone = zone;
  }
}

/** Returns the zone that the cluster map has for this volume's node; undefined when it has none. */
export function zoneOf({ map, nodeId }: Pick<Volume, 'map' | 'nodeId'>): string | undefined {
  const zone = map?.nodes.find((node) => node.id === nodeId)?.zone;
  return zone === '' ? undefined : zone;
}

/** Adds the machine to a description if the feature level allows it. Older nodes would compute a different ring. */
export function withMachine(
  node: NodeDescription,
  machine: string | undefined,
  map: ClusterMap | undefined,
): NodeDescription {
  return machine === undefined || levelOf(map) < machineLevel ? node : { ...node, machine };
}
