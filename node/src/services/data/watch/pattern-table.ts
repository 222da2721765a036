// SPDX-License-Identifier: Apache-2.0
import { isPartsName } from '../../../core/statemachine/rows/message-parts.ts';
import { segmentsOf } from './stream-pattern.ts';

/** Represents a literal segment in a shape. */
const literal = '=';

/**
 * Finds the members whose patterns match a stream name, with one lookup per shape. A shape is an arrangement of
 * wildcards: `user.1.>` and `user.2.>` both have the shape `==>`.
 */
export class PatternTable<Member> {
  /** The members, indexed first by their pattern's shape and then by its literal segments. */
  readonly #byShape = new Map<string, Map<string, Set<Member>>>();

  get isEmpty(): boolean {
    return this.#byShape.size === 0;
  }

  add(pattern: string, member: Member): void {
    const { shape, literals } = indexKeyOf(pattern);
    const patterns = this.#byShape.get(shape) ?? new Map<string, Set<Member>>();
    const members = patterns.get(literals) ?? new Set();
    this.#byShape.set(shape, patterns.set(literals, members.add(member)));
  }

  remove(pattern: string, member: Member): void {
    const { shape, literals } = indexKeyOf(pattern);
    const patterns = this.#byShape.get(shape);
    const members = patterns?.get(literals);
    members?.delete(member);
    if (members?.size === 0) patterns?.delete(literals);
    if (patterns?.size === 0) this.#byShape.delete(shape);
  }

  /**
   * Calls `use` for each member whose pattern matches `name`. Hidden streams, which store the parts of large messages,
   * match no pattern.
   */
  each(name: string, use: (member: Member) => void): void {
    if (isPartsName(name)) return;
    const segments = segmentsOf(name);
    for (const [shape, patterns] of this.#byShape) {
      const fits = shape.endsWith('>') ? segments.length >= shape.length : segments.length === shape.length;
      if (fits) patterns.get(literalsOf(shape, segments))?.forEach(use);
    }
  }
}

function indexKeyOf(pattern: string): { readonly shape: string; readonly literals: string } {
  const segments = segmentsOf(pattern);
  const last = segments.length - 1;
  const shape = segments.map((one, i) => (one === '*' || (one === '>' && i === last) ? one : literal)).join('');
  return { shape, literals: literalsOf(shape, segments) };
}

function literalsOf(shape: string, segments: readonly string[]): string {
  return JSON.stringify(segments.filter((_, i) => shape[i] === literal));
}
