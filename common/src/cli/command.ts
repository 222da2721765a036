// SPDX-License-Identifier: Apache-2.0
// Defines CLI commands, and parses and validates their arguments and flags.
import { parseFlags } from '../config/flags.ts';
import { withoutLineEnd } from '../config/option-values.ts';
import { environmentName, environmentPrefix, formatProblem, resolveOptions } from '../config/options.ts';
import type { OptionLayer, OptionProblem, OptionTable, RawValues } from '../config/options.ts';
import { CliError } from './exit-codes.ts';
import type { Io } from './io.ts';

export interface ArgumentSpec {
  readonly name: string;
  readonly help: string;
  readonly optional?: true;
  /** The values that shell completion offers for a first argument. */
  readonly suggestions?: readonly string[];
  /** The argument may be given zero or more times. Only valid for the last argument. */
  readonly repeated?: true;
  /** Use the value as given, without stripping trailing line breaks. */
  readonly verbatim?: true;
  /** How to pass piped input instead. If this is set, `-` is rejected while input is piped, because it reads none. */
  readonly inputAdvice?: string;
}

type Arguments<A extends readonly ArgumentSpec[]> = {
  readonly [S in A[number] as S['name']]: S extends { repeated: true }
    ? readonly string[]
    : S extends { optional: true }
      ? string | undefined
      : string;
};

export interface Invocation<F extends OptionTable, A extends readonly ArgumentSpec[]> {
  readonly flags: RawValues<F>;
  /** The names of the flags on the command line. */
  readonly given: ReadonlySet<string>;
  /** The names of the flags whose values come from `SavedFlags`. */
  readonly saved: ReadonlySet<string>;
  readonly args: Arguments<A>;
  readonly io: Io;
}

/**
 * Returns stored values for a command's flags. `explicit` has the values from the command line and the environment,
 * which take precedence. @throws CliError
 */
export type SavedFlags = (
  flags: OptionTable,
  explicit: ReadonlyMap<string, unknown>,
  io: Io,
) => OptionLayer | undefined;

/** A command, with the descriptions used by `--help` and the reference page. */
export interface Command {
  /** The words that follow the program name. */
  readonly path: readonly string[];
  /** Another path that runs this command. */
  readonly alias?: readonly string[] | undefined;
  readonly summary: string;
  /** Paragraphs below the summary. */
  readonly details: readonly string[];
  readonly args: readonly ArgumentSpec[];
  readonly flags: OptionTable;
  /** The flags that `--help` lists first, for a command that has very many. */
  readonly commonFlags?: readonly string[];
  readonly invoke: (argv: readonly string[], io: Io, savedFlags?: SavedFlags) => Promise<void>;
}

interface CommandSpec<F extends OptionTable, A extends readonly ArgumentSpec[]> {
  readonly path: readonly string[];
  readonly alias?: readonly string[];
  readonly summary: string;
  readonly details?: readonly string[];
  readonly args: A;
  readonly flags: F;
  readonly ignoresSavedFlags?: true;
  /** @throws CliError */
  readonly run: (invocation: Invocation<F, A>) => Promise<void>;
}

/** Flags that can also be set through environment variables, which keeps secrets out of the process list. */
export const flagVariables = ['api', 'token', 'grpc'] as const;

/** Creates a command whose flags and arguments are parsed and validated before it runs. */
export function command<const F extends OptionTable, const A extends readonly ArgumentSpec[]>(
  spec: CommandSpec<F, A>,
): Command {
  return {
    path: spec.path,
    alias: spec.alias,
    summary: spec.summary,
    details: spec.details ?? [],
    args: spec.args,
    flags: spec.flags,
    invoke: (argv, io, savedFlags) => {
      const parsed = parseFlags(spec.flags, argv);
      const layers = [parsed.layer, variableLayer(spec.flags, io.env)];
      const explicit = resolveOptions(spec.flags, layers);
      const wrong = [...parsed.problems, ...explicit.problems].map(flagProblem);
      wrong.push(...argumentProblems(spec, parsed.positionals), ...dashProblems(spec.args, parsed.positionals, io));
      if (wrong.length > 0) throw new CliError('usage', wrong.join('\n'));
      const values = new Map(Object.entries(explicit.values).filter(([name]) => explicit.given.has(name)));
      const layer = spec.ignoresSavedFlags === true ? undefined : savedFlags?.(spec.flags, values, io);
      const resolved = layer === undefined ? explicit : resolveOptions(spec.flags, [...layers, layer]);
      const saved = new Set([...resolved.given].filter((name) => !explicit.given.has(name)));
      const args = Object.fromEntries(
        spec.args.map((arg, i) => [
          arg.name,
          arg.repeated === true
            ? parsed.positionals.slice(i).map((one) => argumentOf(arg, one))
            : argumentOf(arg, parsed.positionals[i]),
        ]),
      );
      const given = new Set(parsed.layer.raw.keys());
      return spec.run({ flags: resolved.values, given, saved, args: args as Arguments<A>, io });
    },
  };
}

/** Returns the commands, and a copy of each under its alias. */
export function withAliases(commands: readonly Command[]): Command[] {
  return commands.flatMap((one) => (one.alias === undefined ? [one] : [one, { ...one, path: one.alias }]));
}

function argumentOf(spec: ArgumentSpec, given: string | undefined): string | undefined {
  return given === undefined || spec.verbatim === true ? given : withoutLineEnd(given);
}

/** Formats an option problem using the flag's name. */
export function flagProblem(problem: OptionProblem): string {
  return formatProblem({ ...problem, option: `--${problem.option}` });
}

function variableLayer(flags: OptionTable, env: Io['env']): OptionLayer {
  const source = (name: string): string => environmentName(environmentPrefix, name);
  const raw = new Map<string, unknown>();
  for (const name of flagVariables) {
    const value = env[source(name)];
    if (value !== undefined && value.trim() !== '' && Object.hasOwn(flags, name)) raw.set(name, value);
  }
  return { raw, source };
}

function argumentProblems(
  { args, flags }: { readonly args: readonly ArgumentSpec[]; readonly flags: OptionTable },
  given: readonly string[],
): string[] {
  const missing = args.slice(given.length).filter((spec) => spec.optional !== true && spec.repeated !== true);
  const isRepeated = args.at(-1)?.repeated === true;
  const extra = isRepeated ? [] : given.slice(args.length);
  // If a flag was written with a single dash, report only the flag's name. The next argument may be a secret, as in
  // `-token SECRET`.
  const short = given.find((text) => text.startsWith('-') && Object.hasOwn(flags, nameIn(text)));
  if ((extra.length > 0 || isRepeated) && short !== undefined)
    return [`-${nameIn(short)}: use --${nameIn(short)} (two dashes)`];
  return [
    ...missing.map((spec) => `missing argument ${spec.name.toUpperCase()}: ${spec.help}`),
    ...extra.map((text) => `unexpected argument ${JSON.stringify(text)}`),
  ];
}

function dashProblems(args: readonly ArgumentSpec[], given: readonly string[], io: Io): string[] {
  return args.flatMap(({ name, repeated, inputAdvice }, i) => {
    const hasDash = given.slice(i, repeated === true ? undefined : i + 1).includes('-');
    const isMistaken = inputAdvice !== undefined && hasDash && io.hasPipedInput?.() === true;
    return isMistaken ? [`the ${name} "-" does not read standard input; ${inputAdvice}`] : [];
  });
}

/** Extracts the flag name from `-name` or `-name=value`. */
function nameIn(text: string): string {
  return text.slice(1).split('=')[0] ?? '';
}
