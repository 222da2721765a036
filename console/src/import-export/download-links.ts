// SPDX-License-Identifier: Apache-2.0
import { exportLinks } from '@shortlink/importer/export-links.ts';
import type { ExportFilter, ExportFormat } from '@shortlink/importer/export-links.ts';
import { shortUrl } from '../addresses/short-url.ts';
import { api } from '../state/api.ts';
import { saveFile } from '../state/save-file.ts';
import { plural } from '../text/format.ts';

/** Returns a summary of the export. */
export async function downloadLinks(
  format: ExportFormat,
  filter: ExportFilter,
  onProgress: (summary: string) => void,
): Promise<string> {
  const parts: Blob[] = [];
  let [links, omitted, withoutHash, simplified] = [0, 0, 0, 0];
  for await (const page of exportLinks(api, format, filter, shortUrl(''))) {
    parts.push(new Blob([page.bytes]));
    omitted += page.omitted.length;
    links += page.links;
    withoutHash += page.withoutHash;
    simplified += page.simplified;
    onProgress(`Exporting: ${plural(links, 'link')} so far`);
  }
  saveFile({ ndjson: 'links.ndjson', csv: 'links.csv', 'shlink-csv': 'links-shlink.csv' }[format], parts);
  return [
    `Exported ${plural(links, 'link')}.`,
    omitted > 0 && `Omitted ${plural(omitted, 'link')}, which Shlink would make public or alter.`,
    simplified > 0 && `The rules, template or forwarding of ${plural(simplified, 'link')} were left out.`,
    withoutHash > 0 && `The file omits ${plural(withoutHash, 'password')}, which only an administrator can export.`,
  ]
    .filter(Boolean)
    .join(' ');
}
