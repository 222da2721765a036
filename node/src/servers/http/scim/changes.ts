// SPDX-License-Identifier: Apache-2.0
// Turns the body of a POST, PUT or PATCH request into a resource's new attributes (RFC 7644, sections 3.3 and 3.5).
// All functions throw ServiceError invalid.
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import { matches, parsePath } from './paths.ts';
import type { Path } from './paths.ts';
import { badRequest, checkValue, fieldOf, isObject, isSameName } from './schemas.ts';
import type { Schema, ScimObject } from './schemas.ts';

type Op = 'add' | 'replace' | 'remove';
type Assignment = readonly [path: string, value: unknown];

const ops: readonly Op[] = ['add', 'replace', 'remove'];
export const maxOperations = 100;
const maxSchemaNesting = 32;

/** @param kept attributes that keep their value if the body omits them */
export function replaced(schema: Schema, body: unknown, kept: object = {}): ScimObject {
  if (!isObject(body)) throw badRequest('invalidSyntax', 'the body must be a JSON object');
  const assigned = Object.entries(body).filter(([, value]) => value !== null);
  return applyAll(schema, { ...kept }, 'replace', Object.fromEntries(assigned));
}

export function patched(schema: Schema, body: unknown, old: object): ScimObject {
  const operations = fieldOf(body, 'Operations');
  if (!Array.isArray(operations) || operations.length === 0 || operations.length > maxOperations)
    throw badRequest('invalidSyntax', `Operations must be a list of 1 to ${maxOperations} operations`);
  return operations.reduce<ScimObject>((resource, one) => applyOperation(schema, resource, one), { ...old });
}

function applyOperation(schema: Schema, resource: ScimObject, operation: unknown): ScimObject {
  const [name, path, value] = ['op', 'path', 'value'].map((field) => fieldOf(operation, field));
  const op = ops.find((one) => typeof name === 'string' && isSameName(one, name));
  if (op === undefined) throw badRequest('invalidSyntax', `op must be one of ${ops.join(', ')}`);
  if (op !== 'remove' && value === undefined) throw badRequest('invalidValue', `the operation ${op} requires a value`);
  if (typeof path === 'string' && path !== '') return apply(schema, resource, op, [path, value]);
  if (op === 'remove') throw badRequest('noTarget', 'the operation remove requires a path');
  return applyAll(schema, resource, op, value);
}

/** Entra ID uses whole paths as the keys of `values`. */
function applyAll(schema: Schema, resource: ScimObject, op: Op, values: unknown): ScimObject {
  return assignmentsOf(schema, values).reduce((result, one) => apply(schema, result, op, one), resource);
}

/** The schema's URN is a key whose value holds further attributes. */
function assignmentsOf(schema: Schema, values: unknown, nesting = 0): readonly Assignment[] {
  if (!isObject(values)) throw badRequest('invalidValue', 'a value without an attribute path must be an object');
  if (nesting > maxSchemaNesting)
    throw badRequest('invalidSyntax', `${schema.id} can be nested at most ${maxSchemaNesting} times`);
  return Object.entries(values).flatMap(([path, value]) =>
    isSameName(path, schema.id) ? assignmentsOf(schema, value, nesting + 1) : [[path, value] as const],
  );
}

function apply(schema: Schema, resource: ScimObject, op: Op, [text, given]: Assignment): ScimObject {
  if (isSameName(text, schema.id)) return applyAll(schema, resource, op, given);
  const path = parsePath(text, schema);
  if (path === undefined) return resource;
  const { attribute } = path;
  const value = checkValue(attribute, newValue(resource[attribute.name], op, path, op === 'remove' ? null : given));
  if (value === undefined && attribute.required === true)
    throw badRequest('mutability', `${attribute.name} is required, and cannot be removed`);
  return { ...resource, [attribute.name]: value };
}

/** Returns the value of the whole attribute. `given` is null for a removal. */
function newValue(old: unknown, op: Op, { attribute, filter, subAttribute }: Path, given: unknown): unknown {
  const merged = (item: unknown): unknown => {
    if (subAttribute !== undefined) return { ...(item as ScimObject), [subAttribute.name]: given };
    if (!isObject(given)) return given;
    const names = (attribute.subAttributes ?? []).map(({ name }) => name);
    const changes = names.map((name) => [name, fieldOf(given, name)] as const).filter(([, one]) => one !== undefined);
    return { ...(item as ScimObject), ...Object.fromEntries(changes) };
  };
  if (attribute.type !== 'complex') return given;
  if (attribute.multiValued !== true) return merged(old);
  const items: readonly unknown[] = Array.isArray(old) ? old : [];
  if (filter.length === 0 && subAttribute === undefined) {
    if (op !== 'add') return given;
    const all = [...items, ...[checkValue(attribute, given) ?? []].flat()];
    return [...new Map(all.map((item) => [canonicalJson(item), item])).values()];
  }
  if (given === null || items.some((item) => matches(item, filter)))
    return items.map((item) => (matches(item, filter) ? merged(item) : item)).filter((item) => item !== null);
  // Entra ID sets `emails[type eq "work"].value` even if there is no such address yet.
  return [...items, merged(Object.fromEntries(filter.map(({ path, value }) => [path.attribute.name, value])))];
}
