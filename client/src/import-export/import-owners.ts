// SPDX-License-Identifier: Apache-2.0
// Replaces the owners that a file names by the creator IDs of people, teams and API keys, and reports the others.
import type { Methods } from '../api.gen.ts';
import { OwnerDirectory } from '../owner-directory.ts';
import type { NameMatching } from '../owner-directory.ts';
import { OwnerResolver } from '../owners.ts';
import type { ResolvedOwner } from '../owners.ts';
import { excerpt } from './model/source.ts';
import type { LinkRow } from './rows/link-rows.ts';

/** A file can have a different owner in every row. */
const unknownMax = 20;
/** A lookup reads every shard, so beyond this many, only the names of listed owners are looked up. */
const checkedMax = 200;

export class ImportOwners {
  readonly #api: Methods;
  readonly #resolver: OwnerResolver;
  readonly #matching: NameMatching;
  readonly #idMatching: NameMatching;
  readonly #matches = new Map<string, ResolvedOwner>();
  readonly #checked = new Set<string>();
  #listed: OwnerDirectory | undefined;
  #unknown = 0;

  /** `idMatching` applies to a column whose heading says that it holds creator IDs. */
  constructor(api: Methods, matching: NameMatching, idMatching: NameMatching = 'none') {
    this.#api = api;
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
    const isExact = new Map<string, boolean>();
    for (const row of rows) {
      if (row.link === undefined) continue;
      if (row.link.creatorId === undefined || this.#checked.has(row.link.creatorId)) continue;
      if (this.#checked.size >= checkedMax) {
        this.#listed ??= await OwnerDirectory.load(this.#api);
        if (!this.#listed.has(row.link.creatorId)) continue;
      }
      this.#checked.add(row.link.creatorId);
      isExact.set(row.link.creatorId, row.hasExactOwner === true);
    }
    for (const owner of await this.#resolver.resolve([...isExact.keys()], matching)) {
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
    // Release 0.5 derived codes from the owner as written, and release 0.6 from the one that it matched.
    const named = match?.candidates.slice(0, 1).map((candidate) => candidate.creatorId) ?? [];
    const formerCreatorIds = [creatorId, ...named].filter((one) => one !== id);
    return formerCreatorIds.length === 0 ? row : { ...row, formerCreatorIds, link: { ...row.link, creatorId: id } };
  }
}
