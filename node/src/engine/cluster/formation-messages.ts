// SPDX-License-Identifier: Apache-2.0
// Carries questions between nodes that have no stream to each other: before they share a cluster, and when addresses
// have changed.
import type { ClusterId, NodeId } from '@shortlink/common/ids.ts';
import { hasFields, isCount, isListOf, isOneOf, isOptional, isText, isVariant } from '@shortlink/common/shape.ts';
import type { ClusterMap, NodeDescription } from '../../core/cluster/cluster-map.ts';
import { encodeJson, readShape } from '../../core/cluster/map-codec.ts';
import { isClusterMap, isFormationRecord, isNodeDescription } from '../../core/cluster/map-shapes.ts';
import type { FormationRecord } from '../../core/cluster/meta-commands.ts';
import type { JoinProblem } from '../../ports/admin.ts';
import type { Peers } from '../../ports/peers.ts';

/** The address at which a member of a cluster can be reached by other nodes. */
export interface MemberPlace {
  readonly clusterId: ClusterId;
  readonly nodeId: NodeId;
  readonly address: string;
}

/** Questions are rare, so they are readable JSON on the wire. Older nodes ignore fields that they do not know. */
export type FormationQuestion =
  /** `member` is the asking node itself, when it is a member of a cluster and looks for the others. */
  | { readonly kind: 'hello'; readonly name: string; readonly member?: MemberPlace | undefined }
  /** Asks for a durable promise to take part in this formation. It replaces a promise to one that has not started. */
  | { readonly kind: 'promise'; readonly record: FormationRecord }
  /** Starts the formation, after every founder has promised. */
  | { readonly kind: 'start'; readonly clusterId: ClusterId }
  /** `supportedLevel` is the highest feature level of the new node; release 0.1 does not send it. */
  | ({ readonly kind: 'join' } & Joining)
  /** A kind of its own, because an older node would ignore the region and make the new node a voter. */
  | ({ readonly kind: 'joinRegion'; readonly region: string } & Joining);

interface Joining {
  readonly node: NodeDescription;
  readonly supportedLevel?: number | undefined;
  /** Separate from `node`, because only the receiver knows whether the feature level allows it in the map. */
  readonly machine?: string | undefined;
}

export type FormationAnswer =
  /** `supportedLevel` is as in `join`. */
  | {
      readonly kind: 'empty';
      readonly node: NodeDescription;
      readonly supportedLevel?: number | undefined;
      /** The configured region, which must be the same on all founders. */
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
      /** Other members whose addresses differ from those in the map. */
      readonly moved?: readonly MemberPlace[] | undefined;
    }
  | { readonly kind: 'joined'; readonly clusterId: ClusterId; readonly map: ClusterMap }
  | { readonly kind: 'refused'; readonly message: string; readonly reason?: JoinProblem['reason'] | undefined };

const isPlace = hasFields<MemberPlace>({ clusterId: isText, nodeId: isText, address: isText });

type FieldsOf<T extends { readonly kind: string }, K extends T['kind']> = Omit<
  Extract<T, { readonly kind: K }>,
  'kind'
>;
const joining = { node: isNodeDescription, supportedLevel: isOptional(isCount), machine: isOptional(isText) };
const isQuestion = isVariant<'kind', FormationQuestion>('kind', {
  hello: hasFields<FieldsOf<FormationQuestion, 'hello'>>({ name: isText, member: isOptional(isPlace) }),
  promise: hasFields<FieldsOf<FormationQuestion, 'promise'>>({ record: isFormationRecord }),
  start: hasFields<FieldsOf<FormationQuestion, 'start'>>({ clusterId: isText }),
  join: hasFields<FieldsOf<FormationQuestion, 'join'>>(joining),
  joinRegion: hasFields<FieldsOf<FormationQuestion, 'joinRegion'>>({ ...joining, region: isText }),
});
const isAnswer = isVariant<'kind', FormationAnswer>('kind', {
  empty: hasFields<FieldsOf<FormationAnswer, 'empty'>>({
    node: isNodeDescription,
    region: isOptional(isText),
    supportedLevel: isOptional(isCount),
  }),
  promised: hasFields<FieldsOf<FormationAnswer, 'promised'>>({
    node: isNodeDescription,
    clusterId: isText,
    supportedLevel: isOptional(isCount),
  }),
  member: hasFields<FieldsOf<FormationAnswer, 'member'>>({
    node: isNodeDescription,
    clusterId: isText,
    moved: isOptional(isListOf(isPlace)),
  }),
  joined: hasFields<FieldsOf<FormationAnswer, 'joined'>>({ clusterId: isText, map: isClusterMap }),
  refused: hasFields<FieldsOf<FormationAnswer, 'refused'>>({
    message: isText,
    reason: isOptional(isOneOf('NameTaken', 'LevelTooLow', 'RegionChanged')),
  }),
});

/** Returns undefined for a question of a kind that this node does not know, or without a field that it needs. */
export function readQuestion(bytes: Uint8Array): FormationQuestion | undefined {
  return readShape(bytes, isQuestion);
}

const askTimeoutMs = 2_000;

/** Asks the node at an address. Resolves with undefined when there is no valid answer; the next attempt asks again. */
export async function askNode(
  peers: Pick<Peers, 'ask'>,
  address: string,
  question: FormationQuestion,
  onFailure?: (cause: string) => void,
): Promise<FormationAnswer | undefined> {
  try {
    return readShape(await peers.ask(address, encodeJson(question), askTimeoutMs), isAnswer);
  } catch (error) {
    onFailure?.(error instanceof Error ? error.message : String(error));
    return undefined;
  }
}
