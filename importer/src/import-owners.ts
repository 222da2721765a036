// SPDX-License-Identifier: Apache-2.0
// Replaces the owners that a file names by the creator IDs of people, teams and API keys, and reports the others.
import type { Methods, OwnerMatch } from '@shortlink/client/api.gen.ts';
import { OwnerResolver } from '@shortlink/client/owners.ts';
import type { NameMatching } from '@shortlink/client/owners.ts';
import { excerpt } from './model/source.ts';
import type { LinkRow } from './rows/link-rows.ts';

/** A file can have a different owner in every row. */
const unknownMax = 20;
/** A lookup reads every shard, so beyond this many, the node skips the names that it does not know. */
const checkedMax = 200;

export class ImportOwners {
  readonly #resolver: OwnerResolver;
  readonly #matching: NameMatching;
  readonly #idMatching: NameMatching;
  readonly #matches = new Map<string, OwnerMatch>();
  readonly #checked = new Set<string>();
  #unknown = 0;

  /** `idMatching` applies to a column whose heading says that it holds creator IDs. */
  constructor(api: Methods, matching: NameMatching, idMatching: NameMatching = 'none') {
    this.#resolver = new OwnerResolver(api);
    this.#matching = matching;
    this.#idMatching = idMatching;
  }

  async *resolve(batches: AsyncIterable<readonly LinkRow[]>): AsyncGenerator<readonly LinkRow[]> {
    for await (const rows of batches) {
      for (const matching of new Set(['none', this.#matching, this.#idMatching] as const))
        await this.#lookUp(
          rows.filter((row) => this.#matchingOf(row) === matching),
          matching,
        );
      yield rows.map((row) => this.#withOwner(row));
    }
  }

  notices(): readonly string[] {
    const notices = [...this.#matches].flatMap(([text, { label, problem }]) => {
      if (label !== undefined) return [`the owner ${excerpt(text)} is ${label}`];
      return problem === undefined ? [] : [`the owner ${problem}`];
    });
    if (this.#unknown > unknownMax) notices.push('the file has further unknown owners, which are kept as written');
    return notices;
  }

  #matchingOf(row: LinkRow): NameMatching {
    if (row.link === undefined || row.hasExactOwner === true) return 'none';
    return row.hasOwnerId === true ? this.#idMatching : this.#matching;
  }

  async #lookUp(rows: readonly LinkRow[], matching: NameMatching): Promise<void> {
    const checksLeft = Math.max(0, checkedMax - this.#checked.size);
    const isExact = new Map<string, boolean>();
    for (const row of rows) {
      if (row.link === undefined) continue;
      if (row.link.creatorId === undefined || this.#checked.has(row.link.creatorId)) continue;
      this.#checked.add(row.link.creatorId);
      isExact.set(row.link.creatorId, row.hasExactOwner === true);
    }
    const names = [...isExact.keys()];
    const checked = await this.#resolver.resolve(names.slice(0, checksLeft), matching);
    const others = await this.#resolver.resolve(names.slice(checksLeft), matching, true);
    for (const owner of [...checked, ...others]) {
      // An export has many creator IDs that are new to this cluster, and none of them is a typing error.
      if (owner.known || (!isExact.get(owner.name) && ++this.#unknown <= unknownMax))
        this.#matches.set(owner.name, owner);
    }
  }

  #withOwner(row: LinkRow): LinkRow {
    if (row.link === undefined) return row;
    const { creatorId } = row.link;
    if (creatorId === undefined) return row;
    const match = this.#matches.get(creatorId);
    const id = match?.creatorId ?? creatorId;
    // An earlier import may have derived a stored code from the owner as written, or from the one that it matched.
    const named = match?.candidates.slice(0, 1).map((candidate) => candidate.creatorId) ?? [];
    const formerCreatorIds = [creatorId, ...named].filter((one) => one !== id);
    return formerCreatorIds.length === 0 ? row : { ...row, formerCreatorIds, link: { ...row.link, creatorId: id } };
  }
}
