// SPDX-License-Identifier: Apache-2.0
// The form of a resolution in the link cache. It never leaves the thread's memory, so it can change freely.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { LinkOptions } from '@shortlink/common/link-attributes.ts';
import type { LinkResolution } from '../../../core/statemachine/reads/resolution.ts';

/** A destination is stored field by field. Options and the other resolutions are rarer, and are stored as JSON. */
const forms = { found: 0, conditional: 1, other: 2 } as const;
/** Added to the form if the link has a `resetRevision`, which then takes no space in other links. */
const resetFlag = 4;

export function writeResolution(writer: ByteWriter, resolution: LinkResolution): void {
  if (resolution.kind === 'gone' || resolution.kind === 'notFound') {
    writer.uint8(forms.other).text(JSON.stringify(resolution));
    return;
  }
  const { kind, url, expiresAtMs = -1, createRevision, resetRevision, creatorId } = resolution;
  writer
    .uint8(forms[kind] | (resetRevision === undefined ? 0 : resetFlag))
    .text(url)
    .text(creatorId);
  writer.varint(createRevision).varint(expiresAtMs + 1);
  if (resetRevision !== undefined) writer.varint(resetRevision);
  if (resolution.kind === 'conditional')
    writer.uint8(Number(resolution.isEarly)).text(JSON.stringify(resolution.options));
}

export function readResolution(reader: ByteReader): LinkResolution {
  const form = reader.uint8();
  if (form === forms.other) return JSON.parse(reader.text()) as LinkResolution;
  const url = reader.text();
  const creatorId = reader.text();
  const createRevision = reader.varint();
  const expiry = reader.varint();
  const expiresAtMs = expiry === 0 ? undefined : expiry - 1;
  const resetRevision = (form & resetFlag) === 0 ? undefined : reader.varint();
  if ((form & ~resetFlag) === forms.found)
    return { kind: 'found', url, expiresAtMs, createRevision, resetRevision, creatorId };
  const isEarly = reader.uint8() === 1;
  const options = JSON.parse(reader.text()) as LinkOptions;
  return { kind: 'conditional', url, expiresAtMs, createRevision, resetRevision, creatorId, options, isEarly };
}
