// SPDX-License-Identifier: Apache-2.0
// Recognizes secrets by their format, such as private keys and tokens, and by their field names.

/** The placeholder for a redacted secret. */
export const removed = '[removed]';

/** Matches the names of fields that hold secrets. `onlyNames` excludes fields that only refer to a secret. */
const secretName =
  /passw(?:or)?d|passphrase|secret|token|credential|authorization|signature|^sig$|(?:api|access|account|private|storage)[-_.]?key/i;
const onlyNames =
  /(?:ref|refs|name|names|file|folder|path|mode|policy|kind|type|id|digest|hash|age|ms|count|scope)s?$/i;
/** An exception to `onlyNames`: an access key ID is part of the credentials, so it is redacted. */
const accessKeyId = /access[-_.]?key[-_.]?id$/i;

export function isSecretName(name: string): boolean {
  return secretName.test(name) && (!onlyNames.test(name) || accessKeyId.test(name));
}

/** Secret formats that are recognized in any context. */
const forms: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g, removed],
  [/\b(bearer|basic)\s+[\w.~+/=-]{6,}/gi, `$1 ${removed}`],
  [/\beyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*/g, removed],
  [/\b(sl[ikrs]_[0-9a-f]{16,24}_)[0-9a-f]{64}/g, `$1${removed}`],
  [/\b(?:AKIA|ASIA)[A-Z0-9]{12,}\b/g, removed],
  [/([a-z][a-z0-9+.-]*:\/\/)[^\s/@"'<>]+@/gi, `$1${removed}@`],
];

/** Matches `name=value`, `name: value` and `"name":"value"`, also when nested in another quoted string. */
const assignment = /([\w.-]+)(\\*["']?\s*[:=]\s*\\*["']?)([^\s"'\\,;&{}[\]]+)/g;

export function withoutForms(text: string): string {
  return forms.reduce((left, [pattern, by]) => left.replaceAll(pattern, by), text);
}

export function withoutAssignments(text: string): string {
  return text.replaceAll(assignment, (whole, name: string, between: string) =>
    isSecretName(name) ? `${name}${between}${removed}` : whole,
  );
}
