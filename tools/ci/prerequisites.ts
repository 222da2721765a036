// SPDX-License-Identifier: Apache-2.0
// The programs that tests expect on the PATH. With CI=true, a test that lacks one fails its stage.
// The workflows run `prerequisites.ts [STAGE]` to install the missing ones on Ubuntu, and docs/testing.md has the same table.
// It runs before the dependencies are installed, so it can import only Node.js modules.
import { execFileSync, spawnSync } from 'node:child_process';

export interface Prerequisite {
  /** Its name and purpose in docs/testing.md. */
  readonly name: string;
  readonly neededFor: string;
  /** The programs that show that it is installed. Without any, it is always installed. */
  readonly programs: readonly string[];
  /** A shell command that installs it on Ubuntu. */
  readonly install: string;
  /** The only stage that needs it. */
  readonly stage?: string;
}

const apt = (packages: string): string => `sudo apt-get install --yes --no-install-recommends ${packages}`;

const micromamba = {
  url: 'https://conda.anaconda.org/conda-forge/linux-64/micromamba-2.9.0-0.tar.bz2',
  sha256: '8761c382127e6363bd9e0a2451aa3ef90d071a79133f736e2f759a3bf13040dd',
};

export const prerequisites: readonly Prerequisite[] = [
  {
    name: '`openssl`, `strace`',
    neededFor: 'TLS, and checks that writes are fsynced',
    programs: ['openssl', 'strace'],
    install: apt('openssl strace'),
  },
  {
    name: 'A C compiler and `prlimit`',
    neededFor: 'Fault injection',
    programs: ['cc', 'prlimit'],
    install: apt('build-essential util-linux'),
  },
  {
    name: 'The AWS CLI',
    neededFor: 'Locked backups',
    programs: ['aws'],
    install: 'sudo snap install --classic aws-cli',
  },
  {
    name: '`curl`, `jq`, `sqlite3`',
    neededFor: 'Bucket policies, and the commands of [One link per message](links-in-messages.md)',
    programs: ['curl', 'jq', 'sqlite3'],
    install: apt('curl jq sqlite3'),
  },
  {
    name: '`python3` with pip',
    neededFor:
      'The generated Python client, redis-py, the YOURLS and Shlink clients, the second OpenID Connect provider and the SCIM checker',
    programs: ['python3', 'pip3'],
    install: apt('python3-pip'),
  },
  {
    name: 'A JDK and Maven',
    neededFor: 'The generated Java client',
    programs: ['javac', 'mvn'],
    install: apt('default-jdk-headless maven'),
  },
  {
    name: '`ip` and Perl',
    neededFor: 'The tests that run in network namespaces',
    programs: ['ip', 'perl'],
    install: apt('iproute2 perl'),
  },
  {
    name: '`redis-server`, `tclsh`',
    neededFor: 'The comparison with Redis, and its test suite',
    programs: ['redis-server', 'tclsh'],
    install: apt('redis-server tcl'),
    stage: 'processes',
  },
  {
    name: '`micromamba`',
    neededFor: 'Certificates from Caddy',
    programs: ['micromamba'],
    install: [
      'archive=$(mktemp)',
      `curl --fail --silent --show-error --location --output "$archive" ${micromamba.url}`,
      `echo "${micromamba.sha256}  $archive" | sha256sum --check`,
      'sudo tar --extract --bzip2 --file "$archive" --directory /usr/local bin/micromamba',
    ].join(' && '),
    stage: 'processes',
  },
  {
    name: 'LibreOffice Calc',
    neededFor: 'The import of a saved workbook',
    programs: ['soffice'],
    install: apt('libreoffice-calc'),
    stage: 'processes',
  },
  {
    name: 'The headers of zstd',
    neededFor: 'Compiling the RocksDB binding',
    programs: [],
    install: apt('libzstd-dev'),
    stage: 'source-build',
  },
];

/** @param prefix selects stages as STAGE does. Without it, only the prerequisites of all stages are considered. */
export function missingFor(prefix: string, isOnPath: (program: string) => boolean): readonly Prerequisite[] {
  return prerequisites
    .filter(({ stage }) => stage === undefined || (prefix !== '' && stage.startsWith(prefix)))
    .filter(({ programs }) => programs.length === 0 || !programs.every(isOnPath));
}

if (import.meta.main) {
  const isOnPath = (program: string): boolean => spawnSync('sh', ['-c', 'command -v "$0"', program]).status === 0;
  const missing = missingFor(process.argv[2] ?? '', isOnPath);
  const commands = missing.length === 0 ? [] : ['sudo apt-get update', ...missing.map(({ install }) => install)];
  for (const command of commands) execFileSync('sh', ['-xc', command], { stdio: 'inherit' });
}
