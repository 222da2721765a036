// SPDX-License-Identifier: Apache-2.0
// Replaces the commands of consecutive new links with one `createLinks` command, whose rows no replica has to decode.
import { defined } from '@shortlink/common/assert.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import type { CreateLinks } from '../../../core/links/commands/create-links.ts';
import type { ImportLink } from '../../../core/links/commands/import-link.ts';
import type { ReplaceLink } from '../../../core/links/commands/replace-link.ts';
import { writeNewLink } from '../../../core/links/rows/new-link-rows.ts';
import { ownDedup } from '../../shared/idempotency-keys.ts';
import type { CreateContext } from '../write/new-links.ts';

export type ImportCommand = ImportLink | ReplaceLink;

/** A command, and the codes of its links in their order. */
export interface ImportUnit {
  readonly command: ImportCommand | CreateLinks;
  readonly codes: readonly string[];
}

export function unitOf(command: ImportCommand): ImportUnit {
  return { command, codes: [command.code] };
}

/** Keeps the order of the commands, which becomes the order in which their links are listed. */
export function combineImports(context: CreateContext, commands: readonly ImportCommand[]): readonly ImportUnit[] {
  const units: ImportUnit[] = [];
  const run: ImportLink[] = [];
  const endRun = (): void => {
    if (run.length > 0) units.push(combined(context, run.splice(0)));
  };
  for (const command of commands) {
    if (command.type === 'importLink' && isOneLiveRow(command)) {
      run.push(command);
      continue;
    }
    endRun();
    units.push(unitOf(command));
  }
  endRun();
  return units;
}

/** A link with an expiry becomes a tombstone if it has expired when its command is applied. */
function isOneLiveRow({ link, versions }: ImportLink): boolean {
  return link !== undefined && link.expiresAtMs === undefined && versions.length === 0;
}

function combined(context: CreateContext, commands: readonly ImportLink[]): ImportUnit {
  const writer = new ByteWriter();
  for (const command of commands) {
    const link = defined(command.link, 'link');
    const { url, creatorId, expiresAtMs, disabled } = link;
    writeNewLink(writer, { url, creatorId, expiresAtMs, disabled, attributes: link });
  }
  const codes = commands.map(({ code }) => code);
  const command: CreateLinks = {
    type: 'createLinks',
    dedup: ownDedup(context),
    codeLength: 0,
    count: codes.length,
    rows: writer.finish(),
    codes: undefined,
    chosen: { codes: codes.map((code) => utf8(code)), isImport: true },
  };
  return { command, codes };
}
