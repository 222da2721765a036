// SPDX-License-Identifier: Apache-2.0
// The SQL statements that maintain the click totals in the search index.

export const deleteClicks = 'DELETE FROM clicks WHERE code = ?';

/** Writes nothing if the total is unchanged, which is the case for most links. */
export const upsertClicks = `
  INSERT INTO clicks SELECT code, create_revision, ?, 0, 0, 0 FROM links WHERE code = ? AND series_revision = ?
  ON CONFLICT DO UPDATE SET total = excluded.total + imported WHERE total < excluded.total + imported`;

/** The sums of tags are collected in a temporary table, so that queries never see unfinished ones. */
export const startTagSums = `
  CREATE TEMP TABLE IF NOT EXISTS tag_sums (
    creator TEXT, tag TEXT, status TEXT, total INTEGER NOT NULL, PRIMARY KEY (creator, tag, status)
  ) WITHOUT ROWID;
  DELETE FROM tag_sums`;

export const lastClickedCode = 'SELECT code FROM clicks WHERE code > ? ORDER BY code LIMIT 1 OFFSET ? - 1';

/**
 * Tags are stored comma-separated and contain no commas, so replacing the commas in the quoted text yields a JSON
 * array.
 */
export const addTagSums = `
  INSERT INTO tag_sums
  SELECT creator, tag.value, status, total
  FROM clicks CROSS JOIN links USING (code, create_revision), json_each('[' || replace(json_quote(tags), ',', '","') || ']') AS tag
  WHERE clicks.code > ? AND clicks.code <= ? AND tags != ''
  ON CONFLICT DO UPDATE SET total = total + excluded.total`;

export const finishTagSums =
  'DELETE FROM tag_clicks; INSERT INTO tag_clicks SELECT * FROM tag_sums; DELETE FROM tag_sums';

/** A repeated import can replace the imported part of a link's total. */
export const setImportedClicks = `
  INSERT INTO clicks VALUES (:code, :createRevision, :imported, :imported, 0, 0)
  ON CONFLICT DO UPDATE SET total = total - imported + :imported, imported = :imported`;

/** `dated` is the number of counted clicks that the link had when `last_ms` was read. */
export const setLastClick = `
  UPDATE clicks SET last_ms = ?, dated = ? WHERE code = (SELECT code FROM links WHERE code = ? AND series_revision = ?)`;

export const undatedClicks = `
  SELECT code, series_revision FROM clicks CROSS JOIN links USING (code)
  WHERE clicks.code > ? AND total - clicks.imported > dated ORDER BY clicks.code LIMIT ?`;
