// SPDX-License-Identifier: Apache-2.0
// The form of a resolution in the link cache. It never leaves the thread's memory, so it can change freely.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { LinkOptions } from '@shortlink/common/links/link-attributes.ts';
import type { LinkResolution } from '../../../core/links/reads/resolution.ts';

/** A destination is stored field by field. Options and the other resolutions are rarer, and are stored as JSON. */
const forms = { found: 0, conditional: 1, other: 2 } as const;
/** Precedes the form, with the `resetRevision` of a link that has one. */
const resetPrefix = 3;
/** Precedes the form if the link reports its clicks, with its external ID or an empty text. */
const reportPrefix = 4;
/** Precedes the form, with the three texts of the link's card. Parsing JSON would slow down people's redirects. */
const cardPrefix = 5;

export function writeResolution(writer: ByteWriter, resolution: LinkResolution): void {
  if (resolution.kind === 'gone' || resolution.kind === 'notFound') {
    writer.uint8(forms.other).text(JSON.stringify(resolution));
    return;
  }
  const { kind, url, expiresAtMs = -1, createRevision, creatorId } = resolution;
  if (resolution.resetRevision !== undefined) writer.uint8(resetPrefix).varint(resolution.resetRevision);
  if (resolution.reportClicks === true) writer.uint8(reportPrefix).text(resolution.externalId ?? '');
  if (resolution.card !== undefined) {
    const { cardTitle = '', cardDescription = '', cardImageUrl = '' } = resolution.card;
    writer.uint8(cardPrefix).text(cardTitle).text(cardDescription).text(cardImageUrl);
  }
  writer.uint8(forms[kind]).text(url).text(creatorId);
  writer.varint(createRevision).varint(expiresAtMs + 1);
  if (resolution.kind === 'conditional')
    writer.uint8(Number(resolution.isEarly)).text(JSON.stringify(resolution.options));
}

export function readResolution(reader: ByteReader): LinkResolution {
  const form = reader.uint8();
  if (form === resetPrefix) {
    const resetRevision = reader.varint();
    return Object.assign(readResolution(reader), { resetRevision });
  }
  if (form === reportPrefix) {
    const externalId = reader.text();
    return Object.assign(
      readResolution(reader),
      { reportClicks: true },
      externalId === '' ? undefined : { externalId },
    );
  }
  if (form === cardPrefix) {
    const card = {
      cardTitle: reader.text() || undefined,
      cardDescription: reader.text() || undefined,
      cardImageUrl: reader.text() || undefined,
    };
    return Object.assign(readResolution(reader), { card });
  }
  if (form === forms.other) return JSON.parse(reader.text()) as LinkResolution;
  const url = reader.text();
  const creatorId = reader.text();
  const createRevision = reader.varint();
  const expiry = reader.varint();
  const expiresAtMs = expiry === 0 ? undefined : expiry - 1;
  if (form === forms.found) return { kind: 'found', url, expiresAtMs, createRevision, creatorId };
  const isEarly = reader.uint8() === 1;
  const options = JSON.parse(reader.text()) as LinkOptions;
  return { kind: 'conditional', url, expiresAtMs, createRevision, creatorId, options, isEarly };
}
