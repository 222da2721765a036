// SPDX-License-Identifier: Apache-2.0
// Sends a batch, and repeats it without the fields that nodes of earlier releases reject. `keepEdits` is never dropped.
import type { ImportedLink, ImportResults, LinkImport, Methods } from '../../api.gen.ts';
import { responseErrorOf } from '../../errors.ts';

export async function importBatch(
  api: Pick<Methods, 'importLinks'>,
  body: LinkImport,
  signal: AbortSignal | undefined,
): Promise<ImportResults> {
  try {
    return await api.importLinks({ body }, { signal });
  } catch (error) {
    const { reason, field = '' } = responseErrorOf(error) ?? {};
    if (reason === 'unknownField' && field.endsWith('.source.uncertainFields'))
      return importBatch(api, { ...body, links: body.links.map(withoutUncertainFields) }, signal);
    if (reason !== 'unknownField' || !/^strict$|\.source\.(?:isExport|missingDomain)$/.test(field)) throw error;
    // Release 0.7 is always strict.
    const { strict: _strict, links, ...settings } = body;
    return api.importLinks(
      { body: { ...settings, links: links.map(withoutUncertainFields).map(olderLink) } },
      { signal },
    );
  }
}

function olderLink(link: ImportedLink): ImportedLink {
  if (link.source === undefined) return link;
  const { isExport: _isExport, missingDomain, ...source } = link.source;
  // A repeated row changes no link either.
  return { ...link, source: missingDomain === undefined ? source : { ...source, isRepeat: true } };
}

/** Release 0.8 takes every code for uncertain. */
function withoutUncertainFields(link: ImportedLink): ImportedLink {
  if (link.source === undefined) return link;
  const { uncertainFields: _uncertainFields, ...source } = link.source;
  return { ...link, source };
}
