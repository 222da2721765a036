// SPDX-License-Identifier: Apache-2.0
// The row types of the tables in `link-attributes.ts`.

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
}

export type StoredSpec = Pick<AttributeSpec, 'tag'> & {
  readonly apiName?: string;
  readonly description?: string;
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
}

export interface TextOptionSpec extends AttributeSpec {
  readonly kind: 'line';
  /** The OpenAPI format of the value, if it has one. */
  readonly format: 'uri' | undefined;
}
