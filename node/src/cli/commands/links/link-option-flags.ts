// SPDX-License-Identifier: Apache-2.0
// Defines the flags for a link's options.
import * as files from 'node:fs';
import type { LinkChanges } from '@shortlink/client/api.gen.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { readSmallFile } from '@shortlink/common/config/read-small-file.ts';
import {
  booleanOptions,
  mapBooleanOptions,
  mapTextOptions,
  optionAttributes,
  textOptions,
} from '@shortlink/common/links/link-attributes.ts';
import type {
  BooleanOptionName,
  settableOptionNames,
  TextOptionName,
} from '@shortlink/common/links/link-attributes.ts';
import { maxRules } from '@shortlink/common/links/redirect-rules.ts';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { timestampOf } from '../../client/typed-time.ts';
import { parseRule } from '../../output/rule-text.ts';
import { switchOf } from './switch-flags.ts';

const removal = "Pass '' to remove.";
const { validFromMs, maxVisits, redirectStatus } = optionAttributes;

type BooleanFlag = (typeof booleanOptions)[BooleanOptionName]['flag'];
interface BooleanFlagSpec {
  readonly kind: 'bool';
  readonly default: false;
  readonly help: string;
}

/** Returns a flag for each boolean option. With the prefix `no-`, the flags turn the options off. */
function booleanFlags<Prefix extends '' | 'no-'>(prefix: Prefix): Record<`${Prefix}${BooleanFlag}`, BooleanFlagSpec> {
  const entries = Object.values(booleanOptions).map(({ flag, description }) => [
    `${prefix}${flag}`,
    { kind: 'bool', default: false, help: prefix === '' ? description : `Turn off --${flag}.` },
  ]);
  return Object.fromEntries(entries) as Record<`${Prefix}${BooleanFlag}`, BooleanFlagSpec>;
}

type TextFlag = (typeof textOptions)[TextOptionName]['flag'];
const textFlags = Object.fromEntries(
  Object.values(textOptions).map(({ flag, description }) => [
    flag,
    { kind: 'string', unit: 'URL', help: `${description} ${removal}` },
  ]),
) as Record<TextFlag, { readonly kind: 'string'; readonly unit: string; readonly help: string }>;

export const optionFlags = {
  'valid-from': {
    kind: 'string',
    unit: 'TIME',
    help: `${validFromMs.description} Without a zone it is local, and a date alone means 00:00. ${removal}`,
  },
  ...textFlags,
  password: { kind: 'string', verbatim: true, help: 'Password that visitors must enter.' },
  'password-file': {
    kind: 'string',
    path: true,
    help: 'Read the password from a file, so that it does not appear in the process list.',
  },
  'max-visits': { kind: 'string', unit: 'N', help: `${maxVisits.description} ${removal}` },
  ...booleanFlags(''),
  rule: {
    kind: 'list',
    default: [],
    oneItemPerFlag: true,
    verbatim: true,
    maxItems: maxRules,
    help: `Conditions and a destination, such as 'device=ios language=de,fr country=CH URL', or 'percent=50 URL' for an A/B test, which takes half of the visits that earlier rules leave. Repeat the flag; the first match wins, and the list is replaced as a whole. ${removal}`,
  },
  'redirect-status': { kind: 'string', unit: 'STATUS', help: `${redirectStatus.description} ${removal}` },
} as const;

const offFlags = booleanFlags('no-');

/** Turn off the options that a new link can have by default. */
export const optionDefaultFlags = { 'no-confirm-visit': offFlags['no-confirm-visit'] } as const;

export const optionRemovalFlags = {
  'no-password': { kind: 'bool', default: false, help: 'Remove the password.' },
  ...offFlags,
} as const;

type OptionFlags = Readonly<
  Record<
    'valid-from' | 'password' | 'password-file' | 'max-visits' | 'redirect-status' | TextFlag,
    string | undefined
  > &
    Partial<Record<BooleanFlag | keyof typeof optionRemovalFlags, boolean>> & { rule: readonly string[] }
>;
type Options = { readonly [Name in (typeof settableOptionNames)[number]]: LinkChanges[Name] | undefined };

/** Returns the options whose flags were given. @throws CliError */
export async function optionsOfFlags(flags: OptionFlags): Promise<Options> {
  const { rule: rules } = flags;
  return {
    validFrom: orRemoval(flags['valid-from'], (text) => timestampOf('valid-from', text, '00:00')),
    ...mapTextOptions((name) => orRemoval(flags[textOptions[name].flag], (text) => text)),
    password: await passwordOf(flags),
    maxVisits: orRemoval(flags['max-visits'], (text) => wholeNumberOf('max-visits', text)),
    redirectStatus: orRemoval(flags['redirect-status'], (text) => wholeNumberOf('redirect-status', text)),
    ...mapBooleanOptions((name) => switchOf(flags, booleanOptions[name].flag)),
    rules: rules.length === 0 ? undefined : rules.filter((text) => text.trim() !== '').map(parseRule),
  };
}

function orRemoval<T>(text: string | undefined, parse: (text: string) => T): T | null | undefined {
  return text === undefined ? undefined : text === '' ? null : parse(text);
}

function wholeNumberOf(flag: string, text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new CliError('usage', `--${flag} must be a whole number, got "${text}"`);
}

async function passwordOf(flags: OptionFlags): Promise<string | null | undefined> {
  const { password, 'password-file': path, 'no-password': removes = false } = flags;
  if ([password !== undefined, path !== undefined, removes].filter(Boolean).length > 1)
    throw new CliError('usage', 'pass only one of --password, --password-file and --no-password');
  if (removes) return null;
  if (path === undefined) return password;
  try {
    return decodeText(readSmallFile(files, path));
  } catch (error) {
    throw new CliError(
      'usage',
      `cannot read --password-file: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
}
