// SPDX-License-Identifier: Apache-2.0

type Value = string | number | boolean | null;

/**
 * Describes one named element of a public interface, such as an operation, a field or a flag. Entries form a tree of
 * plain data. The trees of the last release are stored as JSON. To find breaking changes, `differences` compares the stored trees
 * with the current trees.
 */
export interface Entry {
  /** Whether clients send or read this value. Nested entries inherit the setting. The default is `read`. */
  readonly use?: 'sent' | 'read';
  /** The allowed types of the value. If omitted, any type is allowed. */
  readonly types?: readonly string[];
  /**
   * Whether the value is always present. Clients must provide a required value that they send, and can rely on a
   * required value that they read.
   */
  readonly required?: true;
  /** Properties that must not change, such as a default value or a status code. */
  readonly fixed?: Readonly<Record<string, unknown>>;
  /** Limits on a value that clients send. Each limit's name starts with `min` or `max`. */
  readonly limits?: Readonly<Record<string, number>>;
  /** A regular expression that a sent string must match. */
  readonly pattern?: string;
  /** The allowed values. If omitted, any value of an allowed type is valid. */
  readonly values?: readonly Value[];
  /** Fields, items or options of this entry, by name. */
  readonly parts?: Entries;
}

export type Entries = Readonly<Record<string, Entry>>;

/** Creates an entry, omitting undefined fields because JSON cannot represent them. */
export function entry(fields: { readonly [K in keyof Entry]: Entry[K] | undefined }): Entry {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** Creates an entry with one nested entry per table row. `read` converts each row. */
export function listOf<T>(table: Readonly<Record<string, T>>, read: (one: T, name: string) => Entry): Entry {
  return { parts: Object.fromEntries(Object.entries(table).map(([name, one]) => [name, read(one, name)])) };
}

/** Creates an entry that guarantees only that the given names exist. */
export function namesOf(names: Iterable<string>): Entry {
  return { parts: Object.fromEntries([...names].map((name) => [name, {}])) };
}
