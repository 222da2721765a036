// SPDX-License-Identifier: Apache-2.0
// Recognizes the columns that restrict access to a link, or may do so. The word lists err on the side of suspicion,
// because a wrong match rejects a row with a message, whereas a missed one publishes a link.
import { booleanRestrictionNames } from '@shortlink/client/boolean-options.gen.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { isDenial, isNull, isOn, isSet } from '../model/cells.ts';
import { isHeadingOf, normalizeHeading } from '../model/headings.ts';
import { parseDate } from './dates.ts';

const anyOf = (words: string): string => words.trim().replaceAll(/\s+/g, '|');

const passwords = anyOf(`
  passw passcode passphrase pwd secret(?!ar) kennwort zugangscode motdepasse contraseña contrasena senha palavrapasse
  wachtwoord lösenord adgangskode passord salasana hasło haslo heslo jelszó şifre parol(?![ae]chiave) lozinka geslo slaptažodis
  парол κωδικόςπρόσβασης パスワード 暗証 密码 密碼 口令 비밀번호 암호 katasandi mậtkhẩu รหัสผ่าน पासवर्ड סיסמ
  كلمة(?:ال)?(?:مرور|سر) رمزعبور ^(?:is)?protect ^(?:pin|pw|pass)(?:code)?$ ^access(?:code|key|token)$`);

/** Matches the normalized headings of the fields that restrict access. */
export const restrictions = {
  password: new RegExp(passwords, 'u'),
  passwordHash: /^passwordhash$/,
  deleted: /^(?:is)?(?:delet|removed)/,
  banned: /^(?:is)?(?:banned|blocked|suspended)/,
  disabled: /^(?:is)?(?:disabled|inactive|deactivated)/,
  expired: /^(?:is|has)?expired$/,
  expiresAt: /^(?:link|date)?expir(?!ed$|.*(?:click|visit|view|use|hit))|^valid(?:until|to|through)/,
  validFrom: /^valid(?:from|since)/,
  maxVisits: /^max(?:imum)?(?:click|visit|use)|^(?:click|visit|use)s?limit/,
  usedVisits: /^usedvisits$/,
  ...Object.fromEntries(booleanRestrictionNames.map((name) => [name, new RegExp(`^${name.toLowerCase()}$`)])),
  status: /^(?:link)?status$/,
  enabled: /^(?:is)?(?:enabled|active)$/,
} as const;

/** Whether a password column says if there is a password, instead of holding it. `name` is a normalized heading. */
export function isPasswordFlag(name: string): boolean {
  return /(?:has|^is|requires?|needs?)(?:pass|secret)|(?:protect(?:ed|ion)?|enabled|required|geschützt)$/.test(name);
}

const remainders = anyOf('remain restant verbleib übrig остал 残り 剩余');
/** These match anywhere in a heading. */
const suspectStems = anyOf(`
  ${passwords} ${remainders} l[ií]mit maxim quota expir valid until deadline schedul embargo restrict privat confidential
  permission whitelist blacklist allowlist blocklist denylist login condition onetime singleuse unsafe disabl deactiv
  revok deeplink variant referr?erurl
  ablauf gültig gueltig befrist gesperrt gelöscht geschützt bedingung échéance désactiv supprim protég privé caduc
  venc privad desactiv desativ bloque scaden verval geldig wygas ważn utgår udløb utløp vanhen platnost lejár
  срок истек действ лимит огранич услов приват заблок 有効 期限 上限 制限 非公開 过期 過期 到期 有效 限制 만료 제한`);
/** These match a whole word. */
const suspectWords = anyOf(`
  max ttl once burn start starts end ends token auth authentication authorization access acl allow allowed deny denied
  role roles uses used left consumed require requires required lock locked draft internal signed has missing when if rule rules
  geo country countries language languages device devices`);
const [stems, words] = [new RegExp(suspectStems, 'u'), new RegExp(`^(?:${suspectWords})$`)];
const remainder = new RegExp(`${remainders}|\\bleft\\b`, 'u');
/** These restrict a link unless they are set. */
const permitWords = anyOf(`
  public publicaccess published visible visibility live state approved valid allowed permitted authori[sz]ed available
  accessible active enabled unlocked unlimited unrestricted [eé]tat statut e?stad?t?o`);
const permits = new RegExp(`^(?:is)?(?:link|url)?(?:is)?(?:${permitWords})$`, 'u');
/** Suspect headings that grant something, unless they also have a word that reverses the sense or names a date. */
const grants = /valid|allow|access|permi|public|g(?:ü|ue)ltig|geldig|ważn|действ|有効|有效/;
const reversals = /invalid|ung(?:ü|ue)ltig|disallow|den[yi]|restrict|requir|limit|list|lock|revok|until|from|bis$|期/;

/** Whether an off value under a suspect heading is the restriction, as in `uses_left=0` and `never_expires=false`. */
function isPositive(name: string, parts: readonly string[]): boolean {
  const text = parts.join(' ');
  if (remainder.test(text) || /^(?:is )?(?:no|not|never|without) /.test(text)) return true;
  return grants.test(name) && !reversals.test(name);
}

/** Tests whether the value of a column that is not imported may restrict its link. */
export type Suspicion = (cell: string) => boolean;

/** `name` is the normalized `heading`. */
export function suspicionOf(heading: string, name: string): Suspicion {
  const isOpen = (cell: string): boolean => /^(?:public|published|active|open|all|any|everyone|\[\]|\{\})$/i.test(cell);
  if (permits.test(name)) return (cell) => isDenial(cell) || (!isNull(cell) && !isOn(cell) && !isOpen(cell));
  // WordPress Redirection has conditions for every other type.
  if (name === 'matchtype') return (cell) => isSet(cell) && cell !== 'url';
  // A list of redirects has its HTTP status under these headings, or under none.
  const mayBeStatus = /^(?:code|type|)$/.test(name) || isHeadingOf('httpStatus', name);
  const parts = heading.split(/[^\p{L}]+|(?<=\p{Ll})(?=\p{Lu})/u).map((word) => word.toLowerCase());
  // Statistics such as "Top country" and "Last access" describe visits, and "analytics.public" concerns them.
  const isStatistic = /^(?:top|last|utm|analytics|stats|statistics)$/.test(parts[0] ?? '');
  // The key of a nested JSON field follows its parent's.
  const isNestedPermit = !isStatistic && permits.test(normalizeHeading(heading.split('.').at(-1) ?? ''));
  if (!isStatistic && (stems.test(name) || parts.some((word) => words.test(word)))) {
    const mayDeny = isPositive(name, parts);
    return (cell) => (isDenial(cell) ? mayDeny : !isNull(cell) && !isOpen(cell));
  }
  return (cell) =>
    (isNestedPermit && isDenial(cell)) ||
    (mayBeStatus && /^4(?:0[134]|10|51)$/.test(cell)) ||
    /^\$(?:2[aby]|argon2\w*|scrypt|pbkdf2[\w-]*|[156P])\$/.test(cell) ||
    isFutureDate(cell);
}

/** A date that has not come yet cannot describe the past of a link. A day of margin covers time zones. */
function isFutureDate(cell: string): boolean {
  if (!/^\d{1,4}[/.-]\d{1,2}[/.-]\d{2}/.test(cell)) return false;
  const times = [parseDate(cell, 'dmy'), parseDate(cell, 'mdy')].filter((ms) => typeof ms === 'number');
  return times.length > 0 && Math.min(...times) > Date.now() + dayMs;
}
