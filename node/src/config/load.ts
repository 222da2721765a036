// SPDX-License-Identifier: Apache-2.0
// Loads a node's configuration from flags, environment variables, the configuration file and defaults.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseFlags } from '@shortlink/common/config/flags.ts';
import { sequenceItem } from '@shortlink/common/config/option-values.ts';
import type { OptionSpec, StringSpec } from '@shortlink/common/config/option-values.ts';
import {
  environmentLayer,
  environmentName,
  environmentPrefix,
  nestValues,
  resolveOptions,
} from '@shortlink/common/config/options.ts';
import type { OptionLayer, OptionProblem } from '@shortlink/common/config/options.ts';
import { parseBoundedYaml } from '@shortlink/common/text/yaml-bounds.ts';
import * as yaml from 'yaml';
import type { ContainerMemory } from './container-memory.ts';
import { normalize } from './normalize.ts';
import { options } from './options.ts';
import type { Config } from './options.ts';

export interface ConfigFile {
  /** The file name to show in messages. */
  readonly name: string;
  /** The base for relative paths in the file, so that a node's directory can be moved. */
  readonly directory: string;
  /** The file's YAML content. */
  readonly text: string;
}

export interface ConfigSources {
  /** Flags only: `--redirect.status 307` or `--redirect.status=307`. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly file: ConfigFile | undefined;
  /** The memory limits of the process's container. By default, there are none. */
  readonly container?: ContainerMemory;
}

export type Loaded =
  | { readonly config: Config; readonly warnings: readonly string[] }
  | { readonly problems: readonly OptionProblem[] };

/**
 * Loads the configuration and reports all problems together. Flags take precedence over environment variables, then the
 * file, then defaults.
 */
export function loadConfig(sources: ConfigSources): Loaded {
  const problems: OptionProblem[] = [];
  const warnings = unknownVariableWarnings(sources.env);
  const layers = [
    flagLayer(sources.argv, problems),
    environmentLayer(options, sources.env, variableOf),
    fileLayer(sources.file, problems, warnings),
  ];
  const resolved = resolveOptions(options, layers);
  problems.push(...resolved.problems);
  const normalized = normalize(resolved.values, new Set(problems.map((problem) => problem.option)), sources.container);
  problems.push(...normalized.problems);
  if (problems.length > 0) return { problems };
  const config: Config = nestValues({ ...normalized.values, 'backup.isChosen': resolved.given.has('backup.url') });
  return { config: freezeDeep(config), warnings };
}

function flagLayer(argv: readonly string[], problems: OptionProblem[]): OptionLayer {
  const flags = parseFlags(options, argv);
  problems.push(...flags.problems);
  for (const arg of flags.positionals) {
    problems.push({ option: arg, source: undefined, message: 'is not a flag; use --name value' });
  }
  return flags.layer;
}

/** Returns the name of an option's environment variable. */
export function variableOf(name: string): string {
  return environmentName(environmentPrefix, name);
}

/** Variables that only the CLI's client commands read. */
const clientVariables = new Set([
  'SHORTLINK_API',
  'SHORTLINK_CA',
  'SHORTLINK_TOKEN',
  'SHORTLINK_GRPC',
  'SHORTLINK_LOGIN_FILE',
]);
/**
 * Kubernetes injects these variables into every pod for each Service. A Service named `shortlink-…` must not cause
 * warnings.
 */
const serviceLink = /_(?:SERVICE_HOST|SERVICE_PORT(?:_.+)?|PORT|PORT_\d+_(?:TCP|UDP|SCTP)(?:_(?:PROTO|PORT|ADDR))?)$/;

function unknownVariableWarnings(env: ConfigSources['env']): string[] {
  const known = new Set(Object.keys(options).map(variableOf));
  return Object.keys(env)
    .filter((name) => name.startsWith(`${environmentPrefix}_`) && !known.has(name))
    .filter((name) => !clientVariables.has(name) && !serviceLink.test(name))
    .map((name) => `ignoring environment variable ${name}: unknown option`);
}

function fileLayer(file: ConfigSources['file'], problems: OptionProblem[], warnings: string[]): OptionLayer {
  const raw = new Map<string, unknown>();
  const source = (name: string): string => `${file?.name ?? 'file'}: ${name}`;
  if (file === undefined) return { raw, source };
  const read = treeOf(file.text);
  for (const message of read.problems) problems.push({ option: file.name, source: undefined, message });
  if (read.problems.length > 0 || read.tree === null || read.tree === undefined) return { raw, source };
  if (!isMap(read.tree))
    problems.push({ option: file.name, source: undefined, message: 'must be a mapping of option names to values' });
  for (const [name, value] of flatten(read.tree)) {
    // A key can lack a value, such as a section whose options are all commented out.
    if (value === null) {
      if (startsWithComment(file, name))
        warnings.push(`${source(name)}: has no value, because # starts a comment; put the value in quotes`);
      continue;
    }
    if (raw.has(name)) warnings.push(`${source(name)}: is specified more than once; using the last value`);
    raw.set(name, value);
  }
  // The failsafe schema parses every scalar as a string.
  const written = new Map(flatten(treeOf(file.text, 'failsafe').tree));
  for (const [name, value] of raw) {
    const spec = Object.entries<OptionSpec>(options).find(([option]) => option === name)?.[1];
    if (spec?.kind === 'list' && Array.isArray(value))
      raw.set(
        name,
        value.map((item) => sequenceItem(spec, item)),
      );
    if (spec?.kind !== 'string') continue;
    raw.set(name, textOptionOf(spec, value, written.get(name) ?? value, file.directory));
    const change = yamlCoercionWarning(written.get(name), raw.get(name));
    if (change !== undefined) warnings.push(`${source(name)}: ${change}`);
  }
  return { raw, source };
}

/** `written` is the value with all of its scalars as they are in the file. */
function textOptionOf(spec: StringSpec, value: unknown, written: unknown, directory: string): unknown {
  if (typeof value === 'string') return resolveInFile(spec, value, directory);
  if (spec.keepsDigits === true && typeof value === 'number') return written;
  return spec.acceptsMapping === true && isMap(value) ? linesOf(written) : value;
}

/** Whether a text option is followed by what looks like its value, as in `accentColor: #7a1fa2`. */
function startsWithComment({ text }: ConfigFile, name: string): boolean {
  const isText = Object.entries<OptionSpec>(options).some(([option, { kind }]) => option === name && kind === 'string');
  return isText && new RegExp(String.raw`\b${name.split('.').at(-1)}["']?:[ \t]+#\S`).test(text);
}

function linesOf(mapping: unknown): string {
  const lineOf = ([key, text]: readonly [string, unknown]): string =>
    `${key}: ${typeof text === 'string' ? text.replaceAll('\n', ' ') : JSON.stringify(text)}`;
  return flatten(mapping).map(lineOf).join('\n');
}

/**
 * Returns a warning if YAML parsing changed a value, for example by turning the name `01` into the number 1. The
 * changed value is still accepted, because an existing node must keep the name and directory that it already uses.
 */
function yamlCoercionWarning(written: unknown, value: unknown): string | undefined {
  if (typeof value !== 'number' && typeof value !== 'boolean') return undefined;
  if (typeof written !== 'string' || written === String(value)) return undefined;
  return `${written} is parsed as ${value}; write "${value}" or "${written}" to say which you mean`;
}

function treeOf(text: string, schema?: 'failsafe'): { readonly tree?: unknown; readonly problems: readonly string[] } {
  try {
    const [document, other] = parseBoundedYaml(yaml, text, { rejectsAliases: true, ...(schema && { schema }) });
    return other === undefined
      ? { tree: document?.toJS(), problems: [] }
      : { problems: ['contains multiple documents'] };
  } catch (error) {
    return { problems: [`cannot be read: ${error instanceof Error ? error.message : String(error)}`] };
  }
}

function resolveInFile(spec: StringSpec, value: string, directory: string): string {
  if (spec.path === true && value !== '') return resolve(directory, value);
  // A file URL without a slash after the colon is relative.
  const base = pathToFileURL(`${directory}/`).href;
  return spec.fileUrl === true && /^file:[^/]/.test(value) ? (URL.parse(value, base)?.href ?? value) : value;
}

function isMap(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function flatten(tree: unknown, prefix = '', into: [string, unknown][] = []): readonly [string, unknown][] {
  for (const [key, value] of Object.entries(isMap(tree) ? tree : {})) {
    const name = prefix === '' ? key : `${prefix}.${key}`;
    if (isMap(value) && !Object.hasOwn(options, name)) flatten(value, name, into);
    else into.push([name, value]);
  }
  return into;
}

function freezeDeep<T>(value: T): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  for (const child of Object.values(value)) freezeDeep(child);
  return Object.freeze(value);
}
