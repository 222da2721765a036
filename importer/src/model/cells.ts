// SPDX-License-Identifier: Apache-2.0
// Reads the values in cells: absent values, flags, counts, lists and addresses.

/** Returns an empty text if the table or the row lacks the column. */
export function cellAt(cells: readonly string[], index: number | undefined): string {
  return index === undefined ? '' : (cells[index] ?? '');
}

/** A CSV file has these names in the language of the spreadsheet. Other words, as in `#SALE!`, are text. */
const errorNames = `REF VALUE DIV/0 NAME NUM NULL SPILL CALC FIELD BLOCKED CONNECT BUSY UNKNOWN ERROR
  BEZUG WERT ZAHL ÜBERLAUF VALEUR NOM NOMBRE NUL VALOR NULO NOME NÚM RIF VALORE VERW WAARDE NAAM GETAL DEEL/0
  ADR ARG NAZWA LICZBA DZIEL/0 ССЫЛКА ЗНАЧ ИМЯ ЧИСЛО ДЕЛ/0`.replaceAll(/\s+/g, '|');
const formulaError = new RegExp(String.raw`^(?:#[¡¿]?(?:${errorNames}) ?[!?]|#(?:N/[ABD]|NV|Н/Д)|Err:5\d\d)$`);

/** Matches what Excel, Google Sheets and LibreOffice show for a formula that failed. */
export function isFormulaError(text: string): boolean {
  return (text.startsWith('#') || text.startsWith('Err:')) && formulaError.test(text);
}

export function isNull(text = ''): boolean {
  return text === '' || /^(?:-|null|none|n\/a|nan|never|\\n|000[01]-0[01]-0[01].*)$/i.test(text);
}

const nullLiterals = ['null', 'NULL', '(null)', '\\N', 'undefined', 'None', 'NaN', 'nan', 'N/A', '#N/A'];

/** Matches what programs write for an absent value in a format that has no other way to say so. */
export function isNullLiteral(text: string): boolean {
  return nullLiterals.includes(text);
}

export function isAbsoluteUrl(text: string): boolean {
  return /^(?:[a-z][a-z\d+.-]{0,30}:\/\/|mailto:|tel:|alias-of:)\S/i.test(text);
}

/** Whether a text without a scheme begins with a host. `v1.2` and `page.html` do not. */
export function startsWithHost(text: string): boolean {
  const host = /^[^/?#]{1,260}(?=[/?#]|$)/.exec(text)?.[0].replace(/:\d+$/, '') ?? '';
  if (/\.(?:[sx]?html?|php\d?|aspx?|jsp|cgi|pdf|docx?|xlsx?|pptx?|txt|xml|json|csv|png|jpe?g|gif|svg)$/i.test(host))
    return false;
  return /^(?:(?:[\p{L}\d-]+\.)+(?:\p{L}{2,}|xn--[\w-]+)|(?:\d{1,3}\.){3}\d{1,3}|localhost)$/iu.test(host);
}

/** Whether a text is evidently a URL, with or without its scheme. */
export function isAddress(text: string): boolean {
  return isAbsoluteUrl(text) || (/^www\.|\/|\.(?:com|org|net|edu|gov)$/.test(text) && startsWithHost(text));
}

export function isPath(text: string): boolean {
  return /^\/\S*$/.test(text);
}

/** Whether a text could name a link: a code, a path or a short URL. */
export function isName(text: string): boolean {
  return /^(?:https?:\/\/[^/\s]{1,260})?[\p{L}\p{M}\p{N}_./%+-]{1,255}$/iu.test(text) && !isNullLiteral(text);
}

export function isHttpStatus(text: string): boolean {
  return /^(?:200|30[123478]|40[0134]|410|451|50[0-4])(?:!|\.0)?$/.test(text);
}

/** Spreadsheets write TRUE and FALSE in their user's language, and people write yes and no in theirs. */
const offWords = wordsIn(`0 0.0 0,0 0.00 0,00 f false n no off ☐
  falsch faux falso onwaar fałsz falskt falsk usann epätosi nepravda hamis yanlış fals ложь хибність ψευδής 偽 假 거짓
  nein non nee não nie nej nei ei ne nem hayır нет ні όχι いいえ 否 아니요`);
const onWords = wordsIn(`1 1.0 1,0 1.00 1,00 t true y yes on x х ✓ ✔ ☑ ✅
  wahr vrai verdadero verdadeiro vero waar prawda sant sand sann tosi pravda igaz doğru adevărat истина істина αληθής 真 참
  ja oui sí sim tak kyllä ano igen evet да так ναι はい 是 예`);
const wordMaxLength = 12;

function wordsIn(list: string): ReadonlySet<string> {
  return new Set(folded(list).split(/\s+/));
}

/** Compares in upper case and without accents, because Turkish and Greek capitals do not convert back. */
function folded(text: string): string {
  return text.normalize('NFKD').replaceAll(/\p{M}/gu, '').toUpperCase();
}

export function isOff(text = ''): boolean {
  return text !== '' && text.length <= wordMaxLength && offWords.has(folded(text));
}

/** Under a heading that grants something, "none" and "never" withhold it instead of being absent values. */
export function isDenial(text: string): boolean {
  return isOff(text) || /^(?:none|never)$/i.test(text);
}

export function isOn(text: string): boolean {
  return text.length <= wordMaxLength && onWords.has(folded(text));
}

/** Whether a cell has a value other than false. `isUnknownFlag` rejects the unknown words in flag columns first. */
export function isSet(text: string | undefined): text is string {
  return !isNull(text) && !isOff(text);
}

/** Returns undefined unless the text is a whole number. Any separator before three digits groups thousands. */
export function countOf(cell: string): number | undefined {
  const text = cell.normalize('NFKC');
  const isGrouped = /^[1-9]\d{0,2}(?:[\s,.'’]\d{2,3})*[\s,.'’]\d{3}(?:[.,]00?)?$/.test(text);
  const plain = isGrouped ? text.replace(/[.,]00?$/, '').replaceAll(/\D/g, '') : text.replace(',', '.');
  const count = /^\+?\d[\d.]*(?:e\+?\d+)?$/i.test(plain) ? Number(plain) : Number.NaN;
  return Number.isSafeInteger(count) ? count : undefined;
}

export function tagsOf(text: string): string[] {
  const items = jsonListOf(text) === undefined ? bracketedItems(text) : undefined;
  return items === undefined ? literalTagsOf(text) : trimmedTags(items);
}

/**
 * Like `tagsOf`, but brackets and braces are part of a tag, except in a list of JSON or Python. Stored links have codes
 * that were derived from this reading, so it must not change.
 */
export function literalTagsOf(text: string): string[] {
  const items = jsonListOf(text)?.flatMap((item) => {
    const name = typeof item === 'object' && item !== null && 'name' in item ? item.name : item;
    return typeof name === 'string' || typeof name === 'number' ? [String(name)] : [];
  });
  const list = /^\['.*'\]$/s.test(text) ? text.slice(2, -2).replaceAll(/',\s*'/g, ',') : text;
  return trimmedTags(items ?? list.split(list.includes(',') ? ',' : /[|;]/));
}

function trimmedTags(tags: readonly string[]): string[] {
  return tags.map((tag) => tag.trim()).filter((tag) => tag !== '');
}

const listItem = / ?(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^,[\]{}]*)) ?(?:,|$)/gsy;

/** Reads a list in braces or brackets, whose items may have quotes, as PostgreSQL, Python and Java write it. */
function bracketedItems(text: string): readonly string[] | undefined {
  const [, inBraces, list = inBraces] = /^\{(.*)\}$|^\[(.*)\]$/s.exec(text.trim()) ?? [];
  const matches = list === undefined ? [] : [...list.matchAll(listItem)];
  if (matches.map(([whole]) => whole).join('') !== list) return undefined;
  return matches.map(([, double, single = double, bare = '']) =>
    single === undefined ? bare.replace(/^(?:NULL|None)$/, '') : single.replaceAll(/\\(.)/gs, '$1'),
  );
}

/** Returns undefined unless the text is a JSON array. */
export function jsonListOf(text: string): readonly unknown[] | undefined {
  try {
    return text.startsWith('[') ? (JSON.parse(text) as unknown[]) : undefined;
  } catch {
    return undefined;
  }
}
