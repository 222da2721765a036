// SPDX-License-Identifier: Apache-2.0
// Generates the Go, Python and Java clients in a temporary directory, beside copies of the programs that use them.
import { execFile } from 'node:child_process';
import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { installGoGenerator, installOpenApiGenerator, installPythonTools } from '../../../tools/ci/client-tools.ts';
import { goEnvironment } from '../../../tools/ci/tool-cache.ts';
import { runDownload } from '../../harness/download.ts';
import { root } from '../../harness/program.ts';

export interface Command {
  readonly file: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

/** Returns the command that runs an example of the guide, or `edit`. */
export type Programs = (name: string) => Command;

/** The arguments of the generators, as the guide shows them. */
export const generatorArguments = {
  go: '-generate types,client -package shortlink -o shortlink/client.go openapi.json',
  python: 'generate --path openapi.json',
  java: 'generate -i openapi.json -g java -o shortlink-client',
  grpc: '-m grpc_tools.protoc -I proto --python_out=. --grpc_python_out=.',
};

const execute = promisify(execFile);

/** Returns the output of a program. @throws Error with its error output, if it fails */
export async function run({ file, args, env }: Command, { input = '', cwd = root } = {}): Promise<string> {
  const result = execute(file, args, { cwd, env: { ...process.env, ...env }, timeout: 600_000 });
  result.child.stdin?.end(input);
  return (await result).stdout;
}

export async function generateGo(cwd: string): Promise<Programs> {
  copySources('go', cwd);
  cpSync(join(import.meta.dirname, 'programs/edit.go'), join(cwd, 'edit/main.go'));
  mkdirSync(join(cwd, 'shortlink'));
  await run({ file: await installGoGenerator(), args: generatorArguments.go.split(' ') }, { cwd });
  await runDownload('go', ['mod', 'download'], { cwd });
  // The generated package compiles faster without optimizations.
  const args = ['build', '-trimpath', '-gcflags=./...=-N -l -dwarf=false', '-ldflags=-s -w', '-o', 'bin/', './...'];
  await run({ file: 'go', args, env: goEnvironment }, { cwd });
  return (name) => ({ file: join(cwd, 'bin', name), args: [] });
}

export async function generatePython(cwd: string): Promise<Programs> {
  copySources('python', cwd);
  cpSync(join(import.meta.dirname, 'programs/edit.py'), join(cwd, 'edit.py'));
  cpSync(join(root, 'proto/shortlink'), join(cwd, 'proto/shortlink'), { recursive: true });
  const tools = await installPythonTools();
  const env = {
    PYTHONPATH: [tools, join(cwd, 'shortlink-client')].join(delimiter),
    PATH: [join(tools, 'bin'), process.env['PATH']].join(delimiter),
  };
  const protos = globSync('proto/shortlink/*/v1/*.proto', { cwd });
  await run({ file: 'openapi-python-client', args: generatorArguments.python.split(' '), env }, { cwd });
  await run({ file: 'python3', args: [...generatorArguments.grpc.split(' '), ...protos], env }, { cwd });
  return (name) => ({ file: 'python3', args: [join(cwd, `${name}.py`)], env });
}

/** Generates the client with the generator's defaults, and compiles all of it. */
export async function generateJava(cwd: string): Promise<Programs> {
  copySources('java', cwd);
  cpSync(join(import.meta.dirname, 'programs/Checks.java'), join(cwd, 'Checks.java'));
  const generator = await installOpenApiGenerator();
  // These programs end before the optimizing compiler pays off.
  const env = { JDK_JAVA_OPTIONS: '-XX:TieredStopAtLevel=1' };
  const generate = ['-Dlog.level=error', '-jar', generator, ...generatorArguments.java.split(' ')];
  await run({ file: 'java', args: generate, env }, { cwd });
  const resolve = ['-B', '-q', '-f', 'shortlink-client', 'dependency:build-classpath', '-Dmdep.outputFile=classpath'];
  await runDownload('mvn', resolve, { cwd, env: { ...process.env, ...env } });
  const classPath = [cwd, readFileSync(join(cwd, 'shortlink-client/classpath'), 'utf8')].join(delimiter);
  writeFileSync(join(cwd, 'sources'), globSync(['*.java', 'shortlink-client/src/main/**/*.java'], { cwd }).join('\n'));
  const compile = [
    '-J-XX:TieredStopAtLevel=1',
    '-nowarn',
    '-encoding',
    'UTF-8',
    '-cp',
    classPath,
    '-d',
    '.',
    '@sources',
  ];
  await run({ file: 'javac', args: compile }, { cwd });
  return (name) => ({ file: 'java', args: ['-cp', classPath, name], env });
}

function copySources(language: string, directory: string): void {
  cpSync(join(root, 'docs/guides', language), directory, { recursive: true });
  cpSync(join(root, 'api/openapi.json'), join(directory, 'openapi.json'));
}
