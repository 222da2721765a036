// SPDX-License-Identifier: Apache-2.0
// Usage: run-tests.ts [--resume] TIER [STAGE]. Runs the stages of a test tier. If STAGE is given, runs only the stages whose names
// begin with that prefix. --resume skips the stages that have passed with the current sources.
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { isAllowedSkip } from './ci/allowed-skips.ts';
import { exitOnSignal } from './ci/exit-on-signal.ts';
import { checkoutDigest, PassedStages } from './ci/passed-stages.ts';
import { runStages } from './ci/run-stages.ts';
import type { Stage } from './ci/stage.ts';
import {
  changedStages,
  extendedStages,
  fullStages,
  integrationStages,
  lintStages,
  quickStages,
  verifyStages,
} from './ci/stages.ts';

const tiers: Readonly<Record<string, () => Stage[]>> = {
  lint: lintStages,
  verify: verifyStages,
  changed: () => changedStages(process.env['SINCE'] ?? 'HEAD'),
  quick: quickStages,
  integration: integrationStages,
  full: fullStages,
  extended: extendedStages,
};

process.chdir(dirname(import.meta.dirname));
// Put this Node.js first in PATH. The programs in node_modules run through `env node`, and the system's Node.js may be
// too old for them.
process.env['PATH'] = [dirname(process.execPath), process.env['PATH'] ?? ''].join(delimiter);
mkdirSync('.reports', { recursive: true });

const { values, positionals } = parseArgs({ options: { resume: { type: 'boolean' } }, allowPositionals: true });
const [tier = '', prefix = ''] = positionals;
const all = tiers[tier]?.() ?? rejectArgument(`tier "${tier}"`, Object.keys(tiers));
const maySkip = process.env['CI'] === 'true' ? isAllowedSkip : undefined;
const stages = all.filter(({ name }) => name.startsWith(prefix)).map((stage) => ({ ...stage, maySkip }));
if (stages.length === 0)
  rejectArgument(
    `stage "${prefix}"`,
    all.map(({ name }) => name),
  );

exitOnSignal();
const history = { passed: new PassedStages('.reports', () => checkoutDigest('.')), isResumed: values.resume === true };
const outcome = await runStages(stages, '.reports', (text) => process.stdout.write(text), history);
writeFileSync(`.reports/${tier}.total`, outcome.total);
process.exitCode = outcome.exitCode;

function rejectArgument(argument: string, choices: readonly string[]): never {
  process.stderr.write(`unknown ${argument}; choose one of: ${choices.join(', ')}\n`);
  process.exit(2);
}
