// SPDX-License-Identifier: Apache-2.0
// Defines the requests between nodes that have no peer stream: before they share a cluster, or after their addresses
// have changed.
import type { ClusterId } from '@shortlink/common/ids.ts';
import {
  hasFields,
  isCount,
  isListOf,
  isObjectOf,
  isOneOf,
  isOptional,
  isText,
  isVariant,
} from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import { isClusterMap, isNodeDescription } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap, NodeDescription } from '../../core/cluster/cluster-map.ts';
import { encodeJson, readShape } from '../../core/cluster/map-codec.ts';
import { isFormationRecord } from '../../core/cluster/meta-commands.ts';
import type { FormationRecord } from '../../core/cluster/meta-commands.ts';
import type { JoinProblem } from '../../ports/admin.ts';
import type { Peers } from '../../ports/peers.ts';

/** The address at which other nodes can reach a cluster member. */
export interface MemberAddress extends Checked<typeof isMemberAddress> {}
const isMemberAddress = isObjectOf({ clusterId: isText, nodeId: isText, address: isText });

/** These requests are rare, so they are encoded as readable JSON. Receivers ignore unknown fields. */
export type FormationRequest =
  /** `member` describes the sender, if it is a cluster member that is locating its peers. */
  | { readonly kind: 'hello'; readonly name: string; readonly member?: MemberAddress | undefined }
  /**
   * Asks the receiver for a durable promise to take part in this formation. The new promise replaces any earlier
   * promise to a formation that has not started.
   */
  | { readonly kind: 'promise'; readonly record: FormationRecord }
  /** Starts the cluster, after every initial node has promised. */
  | { readonly kind: 'start'; readonly clusterId: ClusterId }
  | ({ readonly kind: 'join' } & Joining)
  /** A join request from a node that has a region. */
  | ({ readonly kind: 'joinRegion'; readonly region: string } & Joining);

interface Joining {
  readonly node: NodeDescription;
  /** The new node's highest feature level. If it is absent, the node is below the minimum level. */
  readonly supportedLevel?: number | undefined;
  readonly machine?: string | undefined;
}

export type FormationResponse =
  /** `supportedLevel` has the same meaning as in `join`. */
  | {
      readonly kind: 'empty';
      readonly node: NodeDescription;
      readonly supportedLevel?: number | undefined;
      /** The configured region, which must be the same on all initial nodes. */
      readonly region?: string | undefined;
    }
  | {
      readonly kind: 'promised';
      readonly node: NodeDescription;
      readonly clusterId: ClusterId;
      readonly supportedLevel?: number | undefined;
    }
  | {
      readonly kind: 'member';
      readonly node: NodeDescription;
      readonly clusterId: ClusterId;
      /** If this is absent, the member may or may not support the minimum level. */
      readonly supportedLevel?: number | undefined;
      /** Other members whose addresses differ from those in the map. */
      readonly moved?: readonly MemberAddress[] | undefined;
      /** The receiver's map, if the sender of `hello` claims to be a member but is not in that map. */
      readonly map?: ClusterMap | undefined;
    }
  | { readonly kind: 'joined'; readonly clusterId: ClusterId; readonly map: ClusterMap }
  | { readonly kind: 'refused'; readonly message: string; readonly reason?: JoinProblem['reason'] | undefined };

type FieldsOf<T extends { readonly kind: string }, K extends T['kind']> = Omit<
  Extract<T, { readonly kind: K }>,
  'kind'
>;
const joining = { node: isNodeDescription, supportedLevel: isOptional(isCount), machine: isOptional(isText) };
const isRequest = isVariant<'kind', FormationRequest>('kind', {
  hello: hasFields<FieldsOf<FormationRequest, 'hello'>>({ name: isText, member: isOptional(isMemberAddress) }),
  promise: hasFields<FieldsOf<FormationRequest, 'promise'>>({ record: isFormationRecord }),
  start: hasFields<FieldsOf<FormationRequest, 'start'>>({ clusterId: isText }),
  join: hasFields<FieldsOf<FormationRequest, 'join'>>(joining),
  joinRegion: hasFields<FieldsOf<FormationRequest, 'joinRegion'>>({ ...joining, region: isText }),
});
const isResponse = isVariant<'kind', FormationResponse>('kind', {
  empty: hasFields<FieldsOf<FormationResponse, 'empty'>>({
    node: isNodeDescription,
    region: isOptional(isText),
    supportedLevel: isOptional(isCount),
  }),
  promised: hasFields<FieldsOf<FormationResponse, 'promised'>>({
    node: isNodeDescription,
    clusterId: isText,
    supportedLevel: isOptional(isCount),
  }),
  member: hasFields<FieldsOf<FormationResponse, 'member'>>({
    node: isNodeDescription,
    clusterId: isText,
    supportedLevel: isOptional(isCount),
    moved: isOptional(isListOf(isMemberAddress)),
    map: isOptional(isClusterMap),
  }),
  joined: hasFields<FieldsOf<FormationResponse, 'joined'>>({ clusterId: isText, map: isClusterMap }),
  refused: hasFields<FieldsOf<FormationResponse, 'refused'>>({
    message: isText,
    reason: isOptional(isOneOf('NameTaken', 'LevelTooLow', 'RegionChanged')),
  }),
});

/** Returns undefined if the request has an unknown kind or lacks a required field. */
export function readRequest(bytes: Uint8Array): FormationRequest | undefined {
  return readShape(bytes, isRequest);
}

const callTimeoutMs = 2_000;

/**
 * Sends a request to the node at an address. Resolves with undefined if there is no valid response; the caller retries
 * on its next attempt.
 */
export async function callNode(
  peers: Pick<Peers, 'call'>,
  address: string,
  request: FormationRequest,
  onFailure?: (cause: string) => void,
): Promise<FormationResponse | undefined> {
  try {
    return readShape(await peers.call(address, encodeJson(request), callTimeoutMs), isResponse);
  } catch (error) {
    onFailure?.(error instanceof Error ? error.message : String(error));
    return undefined;
  }
}
