// SPDX-License-Identifier: Apache-2.0
import { compareBytes, prefixEnd } from '@shortlink/common/bytes.ts';
import type { ChangedPoint } from '../../core/statemachine/reads/change-log.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { latin1, pointId } from '../../core/statemachine/rows/point-id.ts';
import { nameOfHead } from '../../core/statemachine/rows/stream-keys.ts';
import { isWithin } from './interest.ts';
import type { KeyBounds, ShardInterest } from './interest.ts';
import { matchesPattern } from './stream-pattern.ts';

interface RangeEntry<Member> {
  readonly range: KeyBounds;
  readonly members: Set<Member>;
}

/**
 * Finds who watches a link or key. It takes as long for one watch as for many thousand: only ranges that are no prefixes are
 * compared one by one.
 */
export class InterestTable<Member> {
  readonly #byPoint = new Map<string, Set<Member>>();
  readonly #byPrefix = new Map<string, Set<Member>>();
  /** How many prefixes there are of each length. */
  readonly #prefixLengths = new Map<number, number>();
  readonly #byRange = new Map<string, RangeEntry<Member>>();
  readonly #byCreator = new Map<string, Set<Member>>();
  readonly #byPattern = new Map<string, Set<Member>>();
  readonly members = new Set<Member>();

  /** Whether somebody watches the links of a creator. */
  get hasCreators(): boolean {
    return this.#byCreator.size > 0;
  }

  add({ points, ranges, creators = [], streams = [] }: ShardInterest, member: Member): void {
    this.members.add(member);
    for (const creator of creators) enter(this.#byCreator, creator, member);
    for (const pattern of streams) enter(this.#byPattern, pattern, member);
    for (const point of points) enter(this.#byPoint, pointId(point), member);
    for (const range of ranges) {
      const prefix = prefixOf(range);
      if (prefix === undefined) {
        const entry = this.#byRange.get(nameOf(range)) ?? { range, members: new Set() };
        this.#byRange.set(nameOf(range), entry);
        entry.members.add(member);
      } else if (enter(this.#byPrefix, prefix, member)) {
        this.#prefixLengths.set(prefix.length, (this.#prefixLengths.get(prefix.length) ?? 0) + 1);
      }
    }
  }

  remove({ points, ranges, creators = [], streams = [] }: ShardInterest, member: Member): void {
    if (!this.members.delete(member)) return;
    for (const creator of creators) leave(this.#byCreator, creator, member);
    for (const pattern of streams) leave(this.#byPattern, pattern, member);
    for (const point of points) leave(this.#byPoint, pointId(point), member);
    for (const range of ranges) {
      const prefix = prefixOf(range);
      if (prefix === undefined) {
        const entry = this.#byRange.get(nameOf(range));
        entry?.members.delete(member);
        if (entry?.members.size === 0) this.#byRange.delete(nameOf(range));
      } else if (leave(this.#byPrefix, prefix, member)) {
        const left = (this.#prefixLengths.get(prefix.length) ?? 1) - 1;
        if (left === 0) this.#prefixLengths.delete(prefix.length);
        else this.#prefixLengths.set(prefix.length, left);
      }
    }
  }

  /** Calls `use` with each member that watches the row, once or more often. */
  each(point: ChangedPoint, id: string, use: (member: Member) => void): void {
    this.#byPoint.get(id)?.forEach(use);
    if (point.namespace === namespaces.link) return this.#eachOwner(point, use);
    if (point.namespace === namespaces.stream) return this.#eachPattern(point, use);
    const key = id.slice(1);
    for (const length of this.#prefixLengths.keys())
      if (length <= key.length) this.#byPrefix.get(key.slice(0, length))?.forEach(use);
    for (const { range, members } of this.#byRange.values()) if (isWithin(range, point.suffix)) members.forEach(use);
  }

  /** Returns those who watch creators if a link has changed whose creator is unknown. It may be theirs, or a code that they must not learn (W-I2). */
  leftInDoubt(points: readonly ChangedPoint[]): ReadonlySet<Member> {
    const isUnknown = ({ namespace, owners }: ChangedPoint): boolean =>
      namespace === namespaces.link && owners === undefined;
    if (!this.hasCreators || !points.some(isUnknown)) return new Set();
    return new Set([...this.#byCreator.values()].flatMap((members) => [...members]));
  }

  #eachOwner({ owners = [] }: ChangedPoint, use: (member: Member) => void): void {
    for (const creator of owners) this.#byCreator.get(creator)?.forEach(use);
  }

  #eachPattern({ suffix }: ChangedPoint, use: (member: Member) => void): void {
    const name = this.#byPattern.size === 0 ? undefined : nameOfHead(suffix);
    if (name === undefined) return;
    for (const [pattern, members] of this.#byPattern) if (matchesPattern(pattern, name)) members.forEach(use);
  }
}

/** Returns the prefix that all keys of a range have, and no others; undefined where there is none. */
function prefixOf({ gte, lt }: KeyBounds): string | undefined {
  const end = prefixEnd(gte);
  const isPrefix = end === undefined || lt === undefined ? end === lt : compareBytes(end, lt) === 0;
  return isPrefix ? latin1(gte) : undefined;
}

function nameOf({ gte, lt }: KeyBounds): string {
  return `${gte.length} ${latin1(gte)}${lt === undefined ? '' : ` ${latin1(lt)}`}`;
}

/** Returns whether the place is new. */
function enter<Member>(map: Map<string, Set<Member>>, at: string, member: Member): boolean {
  const members = map.get(at);
  if (members === undefined) map.set(at, new Set([member]));
  else members.add(member);
  return members === undefined;
}

/** Returns whether nobody is left there. */
function leave<Member>(map: Map<string, Set<Member>>, at: string, member: Member): boolean {
  const members = map.get(at);
  members?.delete(member);
  return members?.size === 0 && map.delete(at);
}
