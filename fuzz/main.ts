// SPDX-License-Identifier: Apache-2.0
// Fuzzes the project's parsers (`npm run -s fuzz`). The parsers are imported only after the loop instrumentation is
// installed.
import { mutants } from './planted-faults.ts';
import { countSteps } from './steps.ts';

countSteps(mutants);
const { runCli } = await import('./cli.ts');
process.exitCode = await runCli(process.argv.slice(2), (text) => process.stdout.write(text));
