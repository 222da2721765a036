// SPDX-License-Identifier: Apache-2.0
// The steps that export links, change the file as other programs do, and import it.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '@shortlink/common/assert.ts';
import { joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { cellsOf } from '@shortlink/importer/formats/csv.ts';
import { root } from '../connection.ts';
import { print } from '../model/check-links.ts';
import { tag } from '../model/links.ts';
import type { Link } from '../model/links.ts';
import { ownerIdOf } from '../model/people.ts';
import type { Steps, Turn } from '../turn.ts';
import { chooseCode, chooseDestination } from './links.ts';
import { addressOf, ownerNames } from './names.ts';

function fileOf({ connection }: Turn): string {
  return join(connection.directory, 'links.csv');
}

function readRows(turn: Turn): string[][] {
  const lines = readFileSync(fileOf(turn), 'utf8').trim().split(/\r?\n/);
  return lines.map((line) => {
    const cells = cellsOf(line, ',', false);
    assert(Array.isArray(cells), 'an export is valid CSV');
    return cells;
  });
}

async function exportFile(turn: Turn): Promise<void> {
  const { world } = turn;
  turn.onlyIf(world.links.all.length > 0);
  await turn.send({ 'shortlink export': ['--format', 'csv', '--out', fileOf(turn)] });
  world.exported = new Map(world.links.all.map((link) => [link, link.fields]));
  const [header = [], ...rows] = readRows(turn);
  for (const row of rows) {
    const url = row[header.indexOf('short_url')];
    if (url) print(world, joinCode(url.replace(/.*\//, ''), row[header.indexOf('domain')] || undefined), url);
  }
}

/** Rewrites a cell as a spreadsheet does, which reads `007` and `1e3` as numbers. */
function converted(cell: string): string {
  const text = /^\d+(?:\.\d+)?(?:e\d+)?$/.test(cell) ? String(Number(cell)) : cell;
  return /^(?:true|false)$/.test(text) ? text.toUpperCase() : `"${text.replaceAll('"', '""')}"`;
}

async function saveInSpreadsheet(turn: Turn): Promise<void> {
  turn.onlyIf(turn.world.exported !== undefined);
  const lines = readRows(turn).map((row) => `${row.map(converted).join(',')}\r\n`);
  writeFileSync(fileOf(turn), lines.join(''));
}

function expectImport({ world, intent }: Turn, link: Link, url: string): void {
  if (world.links.ownHosts.has(new URL(url).host)) intent.resolved.add(link);
}

/** Releases have different defaults, so the flags state both settings, unless the step chooses the newest form. */
function importFlags(turn: Turn, keepsEdits: boolean | undefined): readonly string[] {
  const keepsAliases = turn.hasRelease('0.9') ? turn.flag('keepAliases') : undefined;
  if (turn.hasRelease('0.11') && turn.flag('byDefault'))
    return [
      ...(keepsEdits === false ? ['--overwrite-edits'] : []),
      ...(keepsAliases === false ? ['--keep-aliases=false'] : []),
    ];
  return [
    ...(keepsEdits === undefined || !turn.hasRelease('0.8') ? [] : [`--keep-edits=${keepsEdits}`]),
    ...(keepsAliases === undefined ? [] : [`--keep-aliases=${keepsAliases}`]),
  ];
}

async function importFile(turn: Turn): Promise<void> {
  const { exported } = turn.world;
  turn.onlyIf(exported !== undefined);
  const mode = turn.choose('mode', ['update', 'update', 'skip', 'rename']);
  const keepsEdits = mode === 'update' && turn.hasRelease('0.8') && turn.flag('keepEdits');
  turn.actAsAnyone('create');
  const args = [fileOf(turn), '--on-conflict', mode, ...importFlags(turn, mode === 'update' ? keepsEdits : undefined)];
  const result = await turn.attempt({ 'shortlink import': args });
  // An update applies the state that the file has for each link.
  for (const [link, fields] of mode === 'update' ? (exported ?? []) : []) {
    const { disabled, blocked, expiresAt, validFrom, url, creatorId } = fields;
    const canStop = disabled || blocked || expiresAt || validFrom || url.startsWith('alias-of:');
    expectImport(turn, link, url);
    if (canStop && !keepsEdits) turn.intent.stopped.add(link);
    if (creatorId !== link.fields.creatorId) turn.intent.moved.add(link);
  }
  turn.accept(result);
}

/** Imports the export of another cluster, in which the same code was created at another time. */
async function importFromStaging(turn: Turn): Promise<void> {
  const link = turn.link(({ isDeleted }) => !isDeleted);
  const { code, creatorId } = link.fields;
  const createdAt = '2024-03-10T12:00:00.000Z';
  const row = { code, url: chooseDestination(turn, code), creatorId, createdAt, updatedAt: createdAt };
  const file = join(turn.connection.directory, 'staging.ndjson');
  writeFileSync(file, `${JSON.stringify(row)}\n`);
  await turn.send({ 'shortlink import': [file, '--on-conflict', 'update', ...importFlags(turn, false)] });
  link.identities.add(code);
  expectImport(turn, link, row.url);
}

/** Imports a link for a person, who may have no entry yet. */
async function importForPerson(turn: Turn): Promise<void> {
  const { people } = turn.world;
  const human = turn.human(({ offboarded }) => offboarded === undefined);
  const entry = human.entries.length === 0 ? undefined : turn.item('entry', human.entries);
  const address = entry !== undefined && human.entries.length === 1 ? addressOf(entry) : undefined;
  const creatorId = entry === undefined ? human.address : turn.option('by', { ...ownerNames(turn, entry), address });
  const code = chooseCode(turn);
  const links = [{ code, url: chooseDestination(turn, code), creatorId, tags: [tag] }];
  const { warning } = await turn.send({ importLinks: { body: { links } } });
  if (!people.owners.has(creatorId)) people.owners.set(creatorId, human);
  // An import keeps an address as a literal creator ID.
  const isForPerson =
    entry !== undefined && creatorId === address
      ? address === ownerIdOf(entry)
      : creatorId.startsWith('user:') || warning === '';
  if (isForPerson) turn.intent.recipient = entry;
}

/** Catches up with another system, whose file names a link by its code or external ID, and has changed or removed it. */
async function catchUp(turn: Turn): Promise<void> {
  const link = turn.link(({ isDeleted }) => !isDeleted);
  const { code, creatorId, externalId } = link.fields;
  const id = externalId === undefined ? undefined : { externalId, domain: splitCode(code).domain };
  const name = turn.option<object>('by', { code: { code }, id });
  const change = turn.choose('change', ['delete', 'expire', 'recreate']);
  const overwrites = turn.flag('overwrite');
  const live = { ...name, creatorId, url: chooseDestination(turn, code) };
  const deleted = { ...live, deletedAt: '2024-03-10T12:00:00Z' };
  const rows = { delete: [deleted], expire: [{ ...live, status: 'expired' }], recreate: [deleted, live] }[change];
  const file = join(turn.connection.directory, 'old-system.ndjson');
  writeFileSync(file, rows.map((row) => `${JSON.stringify(row)}\n`).join(''));
  turn.actAsAnyone('create');
  await turn.send({
    'shortlink import': [file, '--on-conflict', 'update', ...(overwrites ? ['--overwrite-edits'] : [])],
  });
  link.identities.add(code);
  expectImport(turn, link, live.url);
  if (change === 'recreate') return;
  turn.intent.stopped.add(link);
  const { status } = await turn.connection.call(root, 'getLink', { code });
  turn.world.require(status === 410, `${code} was removed in the file, but has the status ${status}`);
}

export const importSteps = {
  exportFile: { weight: 3, run: exportFile },
  saveInSpreadsheet: { weight: 2, run: saveInSpreadsheet },
  importFile: { weight: 4, run: importFile },
  importFromStaging: { weight: 1, run: importFromStaging },
  catchUp: { weight: 2, since: 'unreleased', run: catchUp },
  importForPerson: { weight: 2, run: importForPerson },
} satisfies Steps;
