// SPDX-License-Identifier: Apache-2.0
// Runtime type checks for JSON received from another process. Unknown fields are allowed.

/** Returns whether a value has the type T. */
export type Shape<T> = (value: unknown) => value is T;

export const isText: Shape<string> = (value) => typeof value === 'string';
export const isFlag: Shape<boolean> = (value) => typeof value === 'boolean';
export const isBytes: Shape<Uint8Array> = (value) => value instanceof Uint8Array;
/** An integer from 0 to 2^53 - 1. */
export const isCount: Shape<number> = isWithin(0, Number.MAX_SAFE_INTEGER);

export function isWithin(min: number, max: number): Shape<number> {
  return (value): value is number =>
    typeof value === 'number' && Number.isSafeInteger(value) && value >= min && value <= max;
}

export function isOneOf<T extends string>(...values: readonly T[]): Shape<T> {
  return (value): value is T => values.some((one) => one === value);
}

export function isListOf<T>(isItem: Shape<T>): Shape<readonly T[]> {
  return (value): value is readonly T[] => Array.isArray(value) && value.every(isItem);
}

export function isOptional<T>(isValue: Shape<T>): Shape<T | undefined> {
  return (value): value is T | undefined => value === undefined || isValue(value);
}

/** The type that a shape checks. */
export type Checked<S> = S extends Shape<infer T> ? T : never;

type Fields = Readonly<Record<string, Shape<unknown>>>;
type OptionalName<F, Name extends keyof F> = undefined extends Checked<F[Name]> ? Name : never;

/** The type of an object with these fields. Its properties keep their doc comments. */
export type ObjectOf<F extends Fields> = {
  readonly [Name in keyof F as Exclude<Name, OptionalName<F, Name>>]: Checked<F[Name]>;
} & { readonly [Name in keyof F as OptionalName<F, Name>]?: Checked<F[Name]> };

/** Checks an object's fields, and defines its type: `interface Team extends Checked<typeof isTeam> {}`. */
export function isObjectOf<F extends Fields>(fields: F): Shape<ObjectOf<F>> {
  return hasFields<object>(fields) as Shape<ObjectOf<F>>;
}

/** Like `isObjectOf`, for a type that is declared elsewhere. The compiler checks that `fields` covers all of T. */
export function hasFields<T extends object>(fields: { readonly [K in keyof T]-?: Shape<T[K]> }): Shape<T> {
  const shapes: readonly (readonly [string, Shape<unknown>])[] = Object.entries(fields);
  return (value): value is T =>
    typeof value === 'object' && value !== null && shapes.every(([name, isField]) => isField(Reflect.get(value, name)));
}

type Tagged<K extends string> = { readonly [Name in K]: string };

/** Checks a tagged union, selecting the variant by the `tag` field. Unknown variants are rejected. */
export function isVariant<K extends string, T extends Tagged<K>>(
  tag: K,
  shapes: { readonly [V in T[K]]: Shape<Omit<Extract<T, { readonly [Name in K]: V }>, K>> },
): Shape<T> {
  const byName = new Map<unknown, Shape<unknown>>(Object.entries(shapes));
  return (value): value is T =>
    typeof value === 'object' && value !== null && byName.get(Reflect.get(value, tag))?.(value) === true;
}

/** The union of the variants in a table of field lists. The property `Tag` holds the name of the variant. */
export type VariantOf<Tag extends string, Table extends Readonly<Record<string, Fields>>> = {
  [Name in keyof Table]: Readonly<Record<Tag, Name>> & ObjectOf<Table[Name]>;
}[keyof Table];

/** Like `isVariant`, but defines the union's type. */
export function isVariantOf<Tag extends string, Table extends Readonly<Record<string, Fields>>>(
  tag: Tag,
  table: Table,
): Shape<VariantOf<Tag, Table>> {
  const shapes = Object.entries(table).map(([name, fields]) => [name, isObjectOf(fields)]);
  return isVariant<string, Tagged<string>>(tag, Object.fromEntries(shapes)) as Shape<VariantOf<Tag, Table>>;
}
