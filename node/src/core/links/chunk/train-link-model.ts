// SPDX-License-Identifier: Apache-2.0
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import { chooseDictionary } from '../../chunk/format/choose-dictionary.ts';
import { chunkLimits } from '../../chunk/format/chunk-limits.ts';
import { linkBlockMaxBytes } from '../../chunk/format/chunk-parameters.ts';
import type { ChunkParameters } from '../../chunk/format/chunk-parameters.ts';
import type { ChunkRow } from '../../chunk/format/chunk-row.ts';
import type { Compression } from '../../chunk/format/frame.ts';
import { CreatorTableBuilder } from './creator-table.ts';
import type { WritableLinkModel } from './link-model.ts';
import { splitLinkValue } from './link-value.ts';
import { Timeline } from './timeline.ts';
import type { TimelineKnot } from './timeline.ts';
import { chooseUrlPrefixes, isPrefixEncodable } from './url-prefixes.ts';
import type { UrlPrefixes } from './url-prefixes.ts';

/**
 * The number of links per knot (interpolation point) of the timeline. More knots would need more space than they save.
 */
const linksPerKnot = 16;
/** The estimated size of a block's rows, divided by the size of the block's URLs after their prefixes are removed. */
const rowBytesPerTextByte = 3;

export interface TrainingOptions {
  readonly compression: Compression;
  readonly parameters: ChunkParameters;
}

/**
 * Chooses the URL prefixes, the timeline and the dictionary of a chunk from its first links. Codes are random, so these
 * rows are a fair sample.
 */
export function trainLinkModel(
  rows: readonly ChunkRow[],
  { compression, parameters }: TrainingOptions,
): WritableLinkModel {
  const urls: Uint8Array[] = [];
  const points: TimelineKnot[] = [];
  for (const { value } of rows) {
    const parts = splitLinkValue(value);
    if (parts?.kind !== 'live') continue;
    points.push({ revision: parts.createRevision, timeMs: parts.createdAtMs });
    if (isPrefixEncodable(parts.url)) urls.push(parts.url);
  }
  const prefixes = chooseUrlPrefixes(urls);
  const texts = textsOf(urls, prefixes, linkBlockMaxBytes(parameters) / rowBytesPerTextByte);
  return {
    prefixes,
    timeline: chooseTimeline(points),
    dictionary: chooseDictionary(texts, parameters.dictionaryMaxBytes, compression),
    creators: new CreatorTableBuilder(),
  };
}

function chooseTimeline(points: TimelineKnot[]): Timeline {
  points.sort((a, b) => a.revision - b.revision || a.timeMs - b.timeMs);
  const count = Math.min(Math.floor(points.length / linksPerKnot), chunkLimits.timelineMaxKnots);
  const knots: TimelineKnot[] = [];
  for (let i = 0; i < count; i++) {
    const knot = points[Math.round((i * (points.length - 1)) / Math.max(1, count - 1))];
    if (knot !== undefined && knot.revision > (knots.at(-1)?.revision ?? -1)) knots.push(knot);
  }
  return new Timeline(knots);
}

/** Encodes the URLs as a block would, split into samples of about `textBytes` each. */
function textsOf(urls: readonly Uint8Array[], prefixes: UrlPrefixes, textBytes: number): Uint8Array[] {
  const texts: Uint8Array[] = [];
  const writer = new ByteWriter();
  for (const url of urls) {
    const { mark, length } = prefixes.match(url);
    writer.uint8(mark).raw(url.subarray(length));
    if (writer.length < textBytes) continue;
    texts.push(copyBytes(writer.view()));
    writer.clear();
  }
  if (writer.length > 0) texts.push(copyBytes(writer.view()));
  return texts;
}
