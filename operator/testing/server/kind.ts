// SPDX-License-Identifier: Apache-2.0
import type { KubeObject, ObjectKey, Resource } from '../../src/ports/kube-api.ts';
import { fields, mapList, setList } from '../apply/schema.ts';
import type { Schema } from '../apply/schema.ts';
import type { JsonMap } from '../objects/json.ts';

/** A resource whose objects have the TypeScript type `T`. */
export interface ResourceOf<T extends KubeObject> extends Resource {
  /** This field is never set. It exists only to carry the type `T`. */
  readonly sample?: T;
}

/** Lets admission and validation functions read other objects. */
export interface Scope {
  readonly nowMs: number;
  get<T extends KubeObject>(resource: ResourceOf<T>, key: ObjectKey): T | undefined;
  list<T extends KubeObject>(resource: ResourceOf<T>, namespace?: string): readonly T[];
}

/** Defines how the API server treats objects of one kind. Requests for unregistered kinds fail with 404. */
export interface Kind {
  readonly resource: Resource;
  /**
   * The schema of the whole object, including list merge keys and default values. It does not need to describe
   * `metadata`.
   */
  readonly schema: Schema;
  /** Whether `status` can only be written through its subresource. */
  readonly hasStatus: boolean;
  /** Whether the schema declares every field, as the schema of a CRD does. If so, undeclared fields are not stored. */
  readonly isStructural?: boolean;
  /** Whether `metadata.generation` increases when anything other than the metadata or status changes. */
  readonly hasGeneration: boolean;
  /** Sets server-assigned fields after the schema defaults are applied. `old` is undefined for a new object. */
  readonly admit?: (object: JsonMap, old: JsonMap | undefined, scope: Scope) => JsonMap;
  /**
   * Validates the object. Returns the reason for a 422 response, or undefined if the object is valid. To produce a
   * different status, the function may throw. CRD validation rules can be added here.
   */
  readonly validate?: (object: JsonMap, old: JsonMap | undefined, scope: Scope) => string | undefined;
  /** Returns the grace period for deleting an object. It is 0 for kinds that are removed immediately. */
  readonly graceSeconds?: (object: KubeObject, requested: number | undefined) => number;
}

const metadataSchema = fields({ ownerReferences: mapList(['uid']), finalizers: setList });

/** Adds the rules for metadata, which are the same for all kinds. */
export function wholeSchema(kind: Kind): Schema {
  return { ...kind.schema, properties: { ...kind.schema.properties, metadata: metadataSchema } };
}
