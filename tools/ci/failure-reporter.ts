// SPDX-License-Identifier: Apache-2.0
import type { Reporter, SerializedError, TestModule } from 'vitest/node';

const messageMaxChars = 900;

/**
 * Ends the output of Vitest with a `failed: ` line for each error. Vitest's JSON report leaves out the errors of a
 * suite's hooks and those that nobody caught.
 */
export default class FailureReporter implements Reporter {
  onTestRunEnd(files: readonly TestModule[], uncaught: readonly SerializedError[]): void {
    const lines = [...files.flatMap(failuresIn), ...linesOf('uncaught', uncaught)];
    process.stdout.write(lines.map((line) => `failed: ${line}\n`).join(''));
  }
}

function failuresIn(file: TestModule): string[] {
  const name = file.moduleId.split('/').slice(-2).join('/');
  const tests = [...file.children.allTests('failed')];
  return [
    ...linesOf(name, file.errors()),
    ...[...file.children.allSuites()].flatMap((suite) => linesOf(`${name}: ${suite.fullName}`, suite.errors())),
    ...tests.flatMap((test) => linesOf(`${name}: ${test.fullName}`, test.result().errors ?? [])),
  ];
}

/** The cause often stands in a later line of a message, as the output of a command or the seed of a property does. */
function linesOf(place: string, errors: readonly SerializedError[]): string[] {
  return errors.map(({ message }) => `${place}: ${message.trim().replaceAll(/\s+/g, ' ').slice(0, messageMaxChars)}`);
}
