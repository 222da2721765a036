// SPDX-License-Identifier: Apache-2.0

interface Continued {
  readonly nextCursor?: string | undefined;
}

/** Follows `nextCursor` through a list. Each page is read only when the previous one has been consumed. */
export async function* pagesOf<Page extends Continued>(
  read: (cursor: string | undefined) => Promise<Page>,
): AsyncGenerator<Page> {
  let cursor: string | undefined;
  do {
    const page = await read(cursor);
    yield page;
    cursor = page.nextCursor;
  } while (cursor !== undefined);
}

/** Like `pagesOf`, for the lists that have `cursor`. Nodes of an earlier release omit their `nextCursor`. */
export function cursorPagesOf<Page extends { readonly cursor: string | null }>(
  read: (cursor: string | undefined) => Promise<Page>,
): AsyncGenerator<Page> {
  return pagesOf(async (cursor) => {
    const page = await read(cursor);
    return { ...page, nextCursor: page.cursor ?? undefined };
  });
}

export async function allPages<Page extends Continued>(
  read: (cursor: string | undefined) => Promise<Page>,
): Promise<readonly Page[]> {
  const pages: Page[] = [];
  for await (const page of pagesOf(read)) pages.push(page);
  return pages;
}
