// SPDX-License-Identifier: Apache-2.0
import { validateNodeRegion } from '../../core/cluster/apply-nodes.ts';
import type { NodeDescription } from '../../core/cluster/cluster-map.ts';
import type { JoinProblem } from '../../ports/admin.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { Volume } from './volume.ts';

/**
 * Describes this node to its peers: its name, zone, weight and addresses. The zone may be discovered or changed at run
 * time.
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
    // Until this node has discovered its zone, keep the zone that the map lists. Reporting an empty zone would cause
    // chunks to move to other nodes.
    const zone = this.#zone ?? zoneOf(this.#volume) ?? '';
    const basics = { id: this.#volume.nodeId, name, zone, weight, addresses };
    // The first map lists the initial nodes without the other fields. A joining node sends them separately, or later.
    if (this.#volume.map === undefined) return basics;
    const region = this.#region();
    return { ...basics, ...(machine !== undefined && { machine }), ...(region !== undefined && { region }), tokenKey };
  }

  /** Set if this member's configured region differs from its region in the map. */
  get regionProblem(): JoinProblem | undefined {
    const { map, nodeId: id } = this.#volume;
    const { name, region } = this.#config;
    const objection = map?.regions && validateNodeRegion(map, { id, name, region });
    return objection?.reason === 'RegionChanged' ? objection : undefined;
  }

  #region(): string | undefined {
    const { map, nodeId } = this.#volume;
    const listed = map?.nodes.find((node) => node.id === nodeId)?.region;
    return this.regionProblem === undefined ? (this.#config.region ?? listed) : listed;
  }

  useZone(zone: string): void {
    this.#zone = zone;
  }
}

/** Returns this node's zone in the cluster map, or undefined if it has none. */
export function zoneOf({ map, nodeId }: Pick<Volume, 'map' | 'nodeId'>): string | undefined {
  const zone = map?.nodes.find((node) => node.id === nodeId)?.zone;
  return zone === '' ? undefined : zone;
}
