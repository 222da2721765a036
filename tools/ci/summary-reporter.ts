// SPDX-License-Identifier: Apache-2.0
import type { Reporter, SerializedError, TestCase, TestModule } from 'vitest/node';

const messageMaxChars = 900;

/**
 * Appends a summary to Vitest's output. The summary has a `failed: ` line for each error, including hook errors and
 * uncaught errors, and a `skipped: ` line for each skipped test. It ends with the test counts.
 */
export default class SummaryReporter implements Reporter {
  onTestRunEnd(files: readonly TestModule[], uncaught: readonly SerializedError[]): void {
    const lines = [...files.flatMap(failuresIn), ...linesOf('uncaught', uncaught)];
    process.stdout.write(lines.map((line) => `failed: ${line}\n`).join(''));
    const tests = files.flatMap((file) => Array.from(file.children.allTests())).filter(isInThisTier);
    process.stdout.write(tests.map(skipLine).join(''));
    const count = (state: string): number => tests.filter((test) => test.result().state === state).length;
    process.stdout.write(`vitest: ${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped\n`);
  }
}

/**
 * Returns whether a test belongs to the current tier. Vitest reports a test as skipped when a tag filter excludes it,
 * even though the test runs in another tier.
 */
function isInThisTier({ project, tags }: TestCase): boolean {
  const filters = project.globalConfig.tagsFilter ?? [];
  const matches = (term: string): boolean =>
    term.startsWith('!') ? !tags.includes(term.slice(1)) : tags.includes(term);
  return filters.every((filter) => filter.split(' or ').some(matches));
}

function skipLine(test: TestCase): string {
  const result = test.result();
  if (result.state !== 'skipped') return '';
  const reason = result.note === undefined ? '' : ` (${result.note})`;
  return `skipped: ${nameOf(test.module)}: ${(test.fullName + reason).replaceAll(/\s+/g, ' ')}\n`;
}

function nameOf(file: TestModule): string {
  return file.moduleId.split('/').slice(-2).join('/');
}

function failuresIn(file: TestModule): string[] {
  const name = nameOf(file);
  const tests = [...file.children.allTests('failed')];
  return [
    ...linesOf(name, file.errors()),
    ...[...file.children.allSuites()].flatMap((suite) => linesOf(`${name}: ${suite.fullName}`, suite.errors())),
    ...tests.flatMap((test) => linesOf(`${name}: ${test.fullName}`, test.result().errors ?? [])),
  ];
}

/**
 * Formats each error message as a single line. The whole message is used, because the cause (such as command output or
 * a property test's seed) often comes after the first line.
 */
function linesOf(place: string, errors: readonly SerializedError[]): string[] {
  return errors.map(({ message }) => `${place}: ${message.trim().replaceAll(/\s+/g, ' ').slice(0, messageMaxChars)}`);
}
