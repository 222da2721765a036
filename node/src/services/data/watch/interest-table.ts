// SPDX-License-Identifier: Apache-2.0
import { commonPrefixLength, compareBytes, prefixEnd } from '@shortlink/common/bytes.ts';
import type { ChangedPoint } from '../../../core/statemachine/reads/base/change-log.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { latin1, pointId } from '../../../core/statemachine/rows/point-id.ts';
import { nameOfHead } from '../../../core/statemachine/rows/stream-keys.ts';
import { isWithin } from './interest.ts';
import type { KeyBounds, ShardInterest } from './interest.ts';
import { PatternTable } from './pattern-table.ts';

interface RangeEntry<Member> {
  readonly range: KeyBounds;
  readonly members: Set<Member>;
}

/**
 * Finds the watchers of a link or key without scanning all watches. Each watched range is indexed by the common prefix
 * of its keys. A changed key is compared with a range only if the key starts with that range's prefix.
 */
export class InterestTable<Member> {
  readonly #byPoint = new Map<string, Set<Member>>();
  readonly #byPrefix = new Map<string, Map<string, RangeEntry<Member>>>();
  /** The number of prefixes of each length. */
  readonly #prefixLengths = new Map<number, number>();
  readonly #byCreator = new Map<string, Set<Member>>();
  readonly #byPattern = new PatternTable<Member>();
  readonly members = new Set<Member>();

  /** Whether any member watches by creator. */
  get hasCreators(): boolean {
    return this.#byCreator.size > 0;
  }

  add({ points, ranges, creators = [], streams = [] }: ShardInterest, member: Member): void {
    this.members.add(member);
    for (const creator of creators) enter(this.#byCreator, creator, member);
    for (const pattern of streams) this.#byPattern.add(pattern, member);
    for (const point of points) enter(this.#byPoint, pointId(point), member);
    for (const range of ranges) this.#addRange(range, member);
  }

  remove({ points, ranges, creators = [], streams = [] }: ShardInterest, member: Member): void {
    if (!this.members.delete(member)) return;
    for (const creator of creators) leave(this.#byCreator, creator, member);
    for (const pattern of streams) this.#byPattern.remove(pattern, member);
    for (const point of points) leave(this.#byPoint, pointId(point), member);
    for (const range of ranges) this.#removeRange(range, member);
  }

  /** Calls `use` at least once for each member that watches the row. */
  each(point: ChangedPoint, id: string, use: (member: Member) => void): void {
    this.#byPoint.get(id)?.forEach(use);
    if (point.namespace === namespaces.link) return this.#eachOwner(point, use);
    if (point.namespace === namespaces.stream) return this.#eachPattern(point, use);
    const key = id.slice(1);
    for (const length of this.#prefixLengths.keys()) {
      const ranges = length <= key.length ? this.#byPrefix.get(key.slice(0, length)) : undefined;
      if (ranges === undefined) continue;
      for (const { range, members } of ranges.values()) if (isWithin(range, point.suffix)) members.forEach(use);
    }
  }

  /**
   * If any changed link has an unknown creator, returns all members that watch by creator. These members cannot be told
   * which link changed, because the link may belong to another creator, and a member must not see other creators' codes
   * (W-I2).
   */
  possiblyAffected(points: readonly ChangedPoint[]): ReadonlySet<Member> {
    const isUnknown = ({ namespace, owners }: ChangedPoint): boolean =>
      namespace === namespaces.link && owners === undefined;
    if (!this.hasCreators || !points.some(isUnknown)) return new Set();
    return new Set([...this.#byCreator.values()].flatMap((members) => [...members]));
  }

  #eachOwner({ owners = [] }: ChangedPoint, use: (member: Member) => void): void {
    for (const creator of owners) this.#byCreator.get(creator)?.forEach(use);
  }

  #eachPattern({ suffix }: ChangedPoint, use: (member: Member) => void): void {
    const name = this.#byPattern.isEmpty ? undefined : nameOfHead(suffix);
    if (name !== undefined) this.#byPattern.each(name, use);
  }

  #addRange(range: KeyBounds, member: Member): void {
    const prefix = prefixOf(range);
    const ranges = this.#byPrefix.get(prefix) ?? new Map<string, RangeEntry<Member>>();
    if (ranges.size === 0) this.#countPrefix(prefix, 1);
    const entry = ranges.get(nameOf(range)) ?? { range, members: new Set() };
    entry.members.add(member);
    this.#byPrefix.set(prefix, ranges.set(nameOf(range), entry));
  }

  #removeRange(range: KeyBounds, member: Member): void {
    const prefix = prefixOf(range);
    const ranges = this.#byPrefix.get(prefix);
    const members = ranges?.get(nameOf(range))?.members;
    members?.delete(member);
    if (members?.size === 0) ranges?.delete(nameOf(range));
    if (ranges?.size !== 0) return;
    this.#byPrefix.delete(prefix);
    this.#countPrefix(prefix, -1);
  }

  #countPrefix({ length }: string, delta: number): void {
    const count = (this.#prefixLengths.get(length) ?? 0) + delta;
    if (count === 0) this.#prefixLengths.delete(length);
    else this.#prefixLengths.set(length, count);
  }
}

/** Returns a prefix shared by all keys in a range. */
function prefixOf({ gte, lt }: KeyBounds): string {
  if (lt === undefined) return '';
  const end = prefixEnd(gte);
  if (end !== undefined && compareBytes(lt, end) <= 0) return latin1(gte);
  return latin1(gte.subarray(0, commonPrefixLength(gte, lt)));
}

function nameOf({ gte, lt }: KeyBounds): string {
  return `${gte.length} ${latin1(gte)}${lt === undefined ? '' : ` ${latin1(lt)}`}`;
}

function enter<Member>(map: Map<string, Set<Member>>, at: string, member: Member): void {
  const members = map.get(at);
  if (members === undefined) map.set(at, new Set([member]));
  else members.add(member);
}

function leave<Member>(map: Map<string, Set<Member>>, at: string, member: Member): void {
  const members = map.get(at);
  members?.delete(member);
  if (members?.size === 0) map.delete(at);
}
