// SPDX-License-Identifier: Apache-2.0
// Stores the UTM presets and the QR code design of each team, and those of everyone. A record's ID is the team's name,
// or `*`, followed by a NUL and a key, so the records of one team are in one shard.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { hasFields, isCount, isFlag, isObjectOf, isOneOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import { jsonRecords } from '../../records/json-records.ts';
import { newRecordStore } from '../../records/records.ts';
import type { RecordStore, StoredRecord } from '../../records/records.ts';
import type { QueryOptions, ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';

type UtmValues = Readonly<Partial<Record<'source' | 'medium' | 'campaign' | 'term' | 'content', string | undefined>>>;
type UtmPreset = UtmValues & { readonly name: string };
type StoredPreset = UtmPreset & { readonly team: string | undefined; readonly revision: Revision };

interface QrDesign extends Checked<typeof isDesign> {}
const isDesign = isObjectOf({
  color: isText,
  background: isText,
  transparent: isFlag,
  pixels: isCount,
  millimeters: isCount,
  correction: isOneOf('L', 'M', 'Q', 'H'),
  logo: isText,
  domainLogo: isOptional(isFlag),
});

const isValue = isOptional(isText);
const isPreset = hasFields<UtmPreset>({
  name: isText,
  source: isValue,
  medium: isValue,
  campaign: isValue,
  term: isValue,
  content: isValue,
});

const maxPresets = 100;
const everyone = '*';

const idOf = (team: string | undefined, key = ''): string => `${team ?? everyone}\0${key.toLowerCase().normalize()}`;
const visibleTo = (team: string | undefined) => (team === undefined ? [undefined] : [team, undefined]);

/** An undefined `team` stands for everyone. All methods throw ServiceError. */
export class Presets {
  readonly #presets: RecordStore<UtmPreset>;
  readonly #designs: RecordStore<QrDesign>;

  constructor(dependencies: ServiceDependencies) {
    this.#presets = newRecordStore(dependencies, jsonRecords('utmPreset', isPreset));
    this.#designs = newRecordStore(dependencies, jsonRecords('qrDesign', isDesign));
  }

  /** Lists the presets of the team, and then those of everyone. */
  async list(selected: string | undefined, options: QueryOptions): Promise<readonly StoredPreset[]> {
    const lists = visibleTo(selected).map(async (team) =>
      (await this.#recordsOf(team, options)).map(({ value, revision }) => ({ ...value, team, revision })),
    );
    return (await Promise.all(lists)).flat();
  }

  async put(
    team: string | undefined,
    preset: UtmPreset,
    { deadlineMs, actor, ifRevision }: WriteOptions & { readonly ifRevision?: Revision | undefined },
  ): Promise<StoredPreset> {
    const id = idOf(team, preset.name);
    const records = await this.#recordsOf(team, { deadlineMs, consistency: 'linearizable' });
    if (records.length >= maxPresets && !records.some((record) => record.id === id))
      throw new ServiceError('preconditionFailed', `there can be at most ${maxPresets} presets; delete one first`);
    return { ...preset, team, revision: await this.#presets.put(id, preset, { deadlineMs, actor, ifRevision }) };
  }

  async delete(team: string | undefined, name: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    if (!(await this.#presets.delete(idOf(team, name), { deadlineMs, actor })))
      throw new ServiceError('notFound', `the preset "${name}" does not exist`);
  }

  /** Returns the design of the team, or else that of everyone. */
  async design(
    selected: string | undefined,
    options: QueryOptions,
  ): Promise<{ readonly design?: QrDesign; readonly team?: string | undefined }> {
    for (const team of visibleTo(selected)) {
      const record = await this.#designs.get(idOf(team), options);
      if (record !== undefined) return { design: record.value, team };
    }
    return {};
  }

  async putDesign(team: string | undefined, design: QrDesign, { deadlineMs, actor }: WriteOptions): Promise<void> {
    // The record omits the option unless it is set.
    await this.#designs.put(
      idOf(team),
      { ...design, domainLogo: design.domainLogo || undefined },
      { deadlineMs, actor },
    );
  }

  /** Removes what a deleted team shared, so that a new team of the same name does not inherit it. */
  async deleteAll(team: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    const read = { deadlineMs, consistency: 'linearizable' } as const;
    const write = { deadlineMs, actor };
    await Promise.all((await this.#recordsOf(team, read)).map(async ({ id }) => this.#presets.delete(id, write)));
    if ((await this.#designs.get(idOf(team), read)) !== undefined) await this.#designs.delete(idOf(team), write);
  }

  async #recordsOf(team: string | undefined, options: QueryOptions): Promise<readonly StoredRecord<UtmPreset>[]> {
    // Concurrent creates can exceed the limit slightly.
    const query = { after: idOf(team), before: `${team ?? everyone}\u0001`, limit: 2 * maxPresets };
    return (await this.#presets.list(query, options)).records;
  }
}
