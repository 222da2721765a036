// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Bill } from './bill/bill.ts';
import { checksumProblems } from './checksums.ts';
import { architectures, billFile, imageFile, packageFile, programs, releaseFiles } from './contents.ts';
import { ImageArchive } from './image-archive.ts';
import { bundledPackages, imageProblems } from './image-problems.ts';

/** Key components that the SBOM must list. */
const requiredComponents = ['Node.js', 'rocksdb', 'zstd', 'libc6'];
/** The license files that the npm package must contain. */
const licensesInPackage = [
  /^package\/LICENSE$/,
  /\/LICENSES-npm$/,
  /\/linux-x64\/LICENSE$/,
  /\/linux-arm64\/LICENSE$/,
  /licenses\/rocksdb/,
  /licenses\/zstd/,
];

export interface Findings {
  /** The reasons why the files are not a complete release of this version. */
  readonly problems: readonly string[];
  /** True if the images are labelled as a release, and false if they are labelled as a local build. */
  readonly isRelease: boolean;
}

export async function checkRelease(directory: string, version: string): Promise<Findings> {
  const expected = releaseFiles(version);
  const present = existsSync(directory) ? readdirSync(directory) : [];
  const missing = expected.filter((file) => !present.includes(file));
  const unexpected = present.filter((file) => !expected.includes(file));
  if (missing.length + unexpected.length > 0) {
    const problems = [
      ...missing.map((file) => `${file} is missing`),
      ...unexpected.map((file) => `${file} belongs to no release of ${version}`),
    ];
    return { problems, isRelease: false };
  }
  const bill = JSON.parse(readFileSync(join(directory, billFile(version)), 'utf8')) as Bill;
  const images = checkImages(directory, version, bill);
  const problems = [
    ...(await checksumProblems(directory)),
    ...billProblems(bill, version),
    ...packageProblems(directory, version),
    ...images.flatMap((one) => one.problems),
  ];
  return { problems, isRelease: images.every((one) => one.isRelease) };
}

function billProblems(bill: Bill, version: string): string[] {
  const names = new Set(bill.components.map(({ name }) => name));
  return requiredComponents
    .filter((name) => !names.has(name))
    .map((name) => `${billFile(version)} does not list the component ${name}`);
}

function packageProblems(directory: string, version: string): string[] {
  const file = packageFile(version);
  const names = execFileSync('tar', ['-tzf', join(directory, file)], { encoding: 'utf8' }).split('\n');
  const absent = licensesInPackage.filter((pattern) => !names.some((name) => pattern.test(name)));
  return absent.map(({ source }) => `${file} has no license like ${source}`);
}

function checkImages(directory: string, version: string, bill: Bill): Findings[] {
  const listed = new Set(bill.components.map(({ purl }) => purl));
  return programs.flatMap((program) =>
    architectures.map((architecture) => {
      const file = imageFile(program, version, architecture);
      using image = new ImageArchive(join(directory, file));
      const unlisted = bundledPackages(image).filter(({ purl }) => !listed.has(purl));
      const problems = [
        ...imageProblems(image, { version, architecture }),
        ...unlisted.map(({ name }) => `contains ${name}, which ${billFile(version)} does not list`),
      ].map((problem) => `${file} ${problem}`);
      return { problems, isRelease: image.labels['dev.shortlink.build'] === 'release' };
    }),
  );
}
