// SPDX-License-Identifier: Apache-2.0
// Replaces the owners that a file names by the creator IDs of people, teams and API keys, and reports the others.
import type { Methods } from '../api.gen.ts';
import { OwnerDirectory } from '../owner-directory.ts';
import type { NameMatching, OwnerMatch } from '../owner-directory.ts';
import { excerpt } from './model/source.ts';
import type { LinkRow } from './rows/link-rows.ts';

/** Checking an unknown owner takes a request, and a file can have a different owner in every row. */
const unknownMax = 20;

export class ImportOwners {
  readonly #api: Methods;
  readonly #matching: NameMatching;
  readonly #idMatching: NameMatching;
  readonly #matches = new Map<string, OwnerMatch>();
  #directory: OwnerDirectory | undefined;
  #unknown = 0;

  /** `idMatching` applies to a column whose heading says that it holds creator IDs. */
  constructor(api: Methods, matching: NameMatching, idMatching: NameMatching = 'none') {
    this.#api = api;
    this.#matching = matching;
    this.#idMatching = idMatching;
  }

  async *resolve(batches: AsyncIterable<readonly LinkRow[]>): AsyncGenerator<readonly LinkRow[]> {
    for await (const rows of batches) {
      for (const row of rows) {
        if (row.link === undefined) continue;
        const text = row.link.creatorId;
        if (text === undefined || this.#matches.has(text)) continue;
        this.#directory ??= await OwnerDirectory.load(this.#api);
        // An export has many creator IDs that are new to this cluster, and none of them is a typing error.
        if (!this.#directory.has(text) && (row.hasExactOwner === true || ++this.#unknown > unknownMax)) continue;
        const matching = row.hasOwnerId === true ? this.#idMatching : this.#matching;
        this.#matches.set(text, await this.#directory.match(text, row.hasExactOwner === true ? 'none' : matching));
      }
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

  #withOwner(row: LinkRow): LinkRow {
    if (row.link === undefined) return row;
    const { creatorId } = row.link;
    if (creatorId === undefined) return row;
    const match = this.#matches.get(creatorId);
    const id = match?.label === undefined ? creatorId : match.id;
    // Release 0.5 derived codes from the owner as written, and release 0.6 from the one that it matched.
    const named = this.#directory?.idsNamed(creatorId).slice(0, 1) ?? [];
    const formerCreatorIds = [creatorId, ...named].filter((one) => one !== id);
    return formerCreatorIds.length === 0 ? row : { ...row, formerCreatorIds, link: { ...row.link, creatorId: id } };
  }
}
