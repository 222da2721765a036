// SPDX-License-Identifier: Apache-2.0
// The row types of the tables in `link-attributes.ts`.

/** A field's part in the mechanisms that handle all fields of a link. */
export interface FieldRoles {
  /**
   * When another value means that an existing link does not do what a create or an imported row asks for.
   * `byPresence` ignores the value of a field that is set. `ifStated` requires only the value or the labels that the
   * request has, because they do not affect visitors, but select the link for a lookup or a purge.
   */
  readonly compared: 'always' | 'byPresence' | 'ifStated' | 'never';
  /**
   * What another value means for an imported row without a code. `content` makes it an unrelated row, and a `variant`
   * shares its first derived codes. Changing this for a released field would hide the links of earlier imports.
   */
  readonly rowIdentity: 'content' | 'variant' | 'none';
  /** Visitors are sent to a `destination`, and apps load a `resource`. Replacing an address changes both. */
  readonly address: 'destination' | 'resource' | 'none';
  /** Whether a purge also erases the field from the events that it keeps, because it can describe a person. */
  readonly isErased: boolean;
  /**
   * What a restore does if a newer state has another value. A protection keeps the `newer`, `lower` or `higher` of the
   * values that are set. A `derived` field follows the protections that are kept, and a later `block` stays.
   */
  readonly restore: 'rolledBack' | 'newer' | 'lower' | 'higher' | 'derived' | 'block';
}

export interface AttributeSpec {
  /** Identifies the field in stored rows. Never change or reuse a tag. */
  readonly tag: number;
  /** `line`: one line of text. `text`: any number of lines. `labels`: a list of short, case-insensitive names. */
  readonly kind: 'line' | 'text' | 'labels';
  /** The maximum UTF-8 size of the text, or of each label. */
  readonly maxBytes: number;
  /** The name of the CLI flag. */
  readonly flag: string;
  readonly description: string;
}

export interface PublicAttributeSpec extends AttributeSpec {
  /** The name of the field in the console. */
  readonly label: string;
  readonly roles: FieldRoles;
}

export type StoredSpec = Pick<AttributeSpec, 'tag'> & {
  readonly apiName?: string;
  readonly description?: string;
  readonly roles: FieldRoles;
} & (
    | Pick<AttributeSpec, 'kind' | 'maxBytes'>
    | { readonly kind: 'number'; readonly max: number }
    | { readonly kind: 'flag' | 'rules' }
  );

export interface BooleanOptionSpec extends Pick<AttributeSpec, 'tag' | 'flag' | 'description'> {
  readonly kind: 'flag';
  /** The name of the option in the console. */
  readonly label: string;
  /**
   * True if the option restricts access to the destination. Imports and exports must never drop such an option
   * silently.
   */
  readonly isRestriction: boolean;
  readonly roles: FieldRoles;
}

export interface TextOptionSpec extends AttributeSpec {
  readonly kind: 'line';
  /** The OpenAPI format of the value, if it has one. */
  readonly format: 'uri' | undefined;
  readonly roles: FieldRoles;
}
