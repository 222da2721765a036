// SPDX-License-Identifier: Apache-2.0
// Defines the fields of the extended form of link commands, and the spec shared by commands that change a link.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { attributeNamesIn } from '@shortlink/common/links/link-attributes.ts';
import type { LinkAttributes } from '@shortlink/common/links/link-attributes.ts';
import { coldLookupOf, readColdLookup, writeColdLookup } from '../../statemachine/commands/base/cold-lookup.ts';
import type { ColdLookupResult, ColdRow } from '../../statemachine/commands/base/cold-lookup.ts';
import type { HistorySettings } from '../../statemachine/commands/base/command-spec.ts';
import { textProblem } from '../../statemachine/commands/base/field-problems.ts';
import { field } from '../../statemachine/rows/fields.ts';
import type { Codec } from '../../statemachine/rows/fields.ts';
import { linkSuffix, namespaces } from '../../statemachine/rows/keys.ts';
import type { PointRow } from '../../statemachine/rows/keys.ts';
import { readOptional, writeOptional } from '../../statemachine/rows/wire-fields.ts';
import { codeProblem } from '../codes/link-code.ts';
import { attributesProblem, decodeAttributes, encodeAttributes } from '../rows/attribute-block.ts';
import { formerDestinationsKey } from '../rows/former-destinations.ts';
import { historySuffix } from '../rows/link-history.ts';

export interface LinkExtension {
  /** The attributes of a new link, or the ones that an update changes. */
  readonly attributes?: LinkAttributes | undefined;
  /** If set, a link with a different creator is treated as absent. */
  readonly ifCreator?: string | undefined;
  /** Set by the leader. If undefined, the change is not recorded in the history. */
  readonly history?: HistorySettings | undefined;
  /** The history record that the leader found in chunks. */
  readonly coldHistory?: ColdLookupResult | undefined;
  /** Set by the leader if the command maintains the link's former destinations. `cold` is that record in chunks. */
  readonly destinations?: { readonly cold?: ColdLookupResult | undefined } | undefined;
  /** Lets an update combine a redirect status with `forwardQuery`. */
  readonly allowsQueryStatus?: true;
}

export interface LinkChange extends LinkExtension {
  readonly code: string;
  readonly cold?: ColdLookupResult | undefined;
}

/** The bits of the byte that says which optional fields follow. */
const hasHistory = 1;
const hasDestinations = 2;
const queryStatusFlag = 4;

export const linkExtension = {
  isUsed: ({ attributes, ifCreator, history, destinations }: LinkExtension): boolean =>
    destinations !== undefined ||
    history !== undefined ||
    ifCreator !== undefined ||
    (attributes !== undefined && attributeNamesIn(attributes).length > 0),
  write(writer: ByteWriter, extension: LinkExtension): void {
    const { attributes, ifCreator, history, coldHistory, destinations, allowsQueryStatus } = extension;
    writer.bytes(encodeAttributes(attributes ?? {}));
    writeOptional(writer, ifCreator, (creatorId) => writer.text(creatorId));
    writer.uint8(
      (history === undefined ? 0 : hasHistory) |
        (destinations === undefined ? 0 : hasDestinations) |
        (allowsQueryStatus === true ? queryStatusFlag : 0),
    );
    if (history !== undefined) writeOptional(writer.varint(history.keepMs), history.actor, (name) => writer.text(name));
    writeColdLookup(writer, coldHistory);
    if (destinations !== undefined) writeColdLookup(writer, destinations.cold);
  },
  read<Command extends LinkExtension>(reader: ByteReader, command: Command): Command {
    const block = reader.bytes();
    const ifCreator = readOptional(reader, () => reader.text());
    const flags = reader.uint8();
    if (flags > (hasHistory | hasDestinations | queryStatusFlag))
      throw new DecodeError(`a link command has the unknown flags ${flags}`);
    return {
      ...command,
      attributes: block.length === 0 ? undefined : decodeAttributes(block, {}),
      ifCreator,
      history:
        (flags & hasHistory) === 0
          ? undefined
          : { keepMs: reader.varint(), actor: readOptional(reader, () => reader.text()) },
      coldHistory: readColdLookup(reader),
      ...((flags & queryStatusFlag) !== 0 && { allowsQueryStatus: true }),
      ...((flags & hasDestinations) !== 0 && { destinations: { cold: readColdLookup(reader) } }),
    };
  },
};

/** The maximum history retention. It ensures that expiry times are safe integers. */
const keepMaxMs = 2 ** 48;

export function extensionProblem({ attributes, ifCreator, history }: LinkExtension): string | undefined {
  if ((history?.keepMs ?? 0) > keepMaxMs) return 'the history retention is too long';
  return (
    (attributes && attributesProblem(attributes)) ??
    (ifCreator === undefined ? undefined : textProblem('ifCreator', ifCreator, limits.creatorIdMaxBytes)) ??
    (history?.actor === undefined ? undefined : textProblem('actor', history.actor, limits.tokenNameMaxBytes))
  );
}

/** The `CommandSpec` members shared by all commands that change an existing link. */
export const linkChangeSpec = {
  extension: linkExtension,
  withHistory: <Command extends LinkChange>(command: Command, history: HistorySettings): Command => ({
    ...command,
    history,
  }),
  rows({ code, history, ifCreator, destinations }: LinkChange): readonly PointRow[] {
    const rows: PointRow[] = [{ namespace: namespaces.link, suffix: linkSuffix(code) }];
    if ((history ?? ifCreator ?? destinations) !== undefined)
      rows.push({ namespace: namespaces.record, suffix: historySuffix(code), isCompanion: true });
    if (destinations !== undefined) rows.push({ namespace: namespaces.record, suffix: formerDestinationsKey(code) });
    return rows;
  },
  routingKeys: ({ code }: LinkChange): readonly Uint8Array[] => [utf8(code)],
  coldCheck: {
    hasGeneratedCode: (): boolean => false,
    withColdRows: <Command extends LinkChange>(
      command: Command,
      [link, history, former]: readonly ColdRow[],
    ): Command => ({
      ...command,
      cold: coldLookupOf(link),
      coldHistory: coldLookupOf(history),
      ...(command.destinations && { destinations: { cold: coldLookupOf(former) } }),
    }),
  },
};

export const codeField = field.checked(field.text, codeProblem);

/** Returns `linkChangeSpec` with the codec of a command's basic form. Validation also covers the extension. */
export function linkChangeWith<Command extends LinkChange>(
  codec: Codec<Command>,
): typeof linkChangeSpec & Codec<Command> {
  return { ...linkChangeSpec, ...codec, problem: (command) => codec.problem(command) ?? extensionProblem(command) };
}
