// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { root } from '../../harness/program.ts';

export type Json = Readonly<Record<string, unknown>>;

export interface Manifest extends Json {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
}

const run = promisify(execFile);
const maxOutputBytes = 32 * 2 ** 20;

/** Renders a chart with Helm, without Kubernetes. */
export class Chart {
  readonly folder: string;
  readonly #helm: string;
  readonly #release: string;

  constructor(helm: string, name: string, release: string) {
    this.#helm = helm;
    this.#release = release;
    this.folder = join(root, 'charts', name);
  }

  async lint(values: Json): Promise<string> {
    return this.#with(values, (file) => ['lint', '--strict', this.folder, '--values', file]);
  }

  /**
   * Renders the chart, passing additional `flags` such as `--set` to Helm.
   * @throws Error with Helm's message if the values are rejected.
   */
  async render(values: Json = {}, flags: readonly string[] = []): Promise<readonly Manifest[]> {
    const text = await this.#with(values, (file) => {
      return ['template', this.#release, this.folder, '--namespace', 'shortlink-system', '--values', file, ...flags];
    });
    return manifestsOf(text);
  }

  /**
   * Renders the chart with a server-side dry run, so that templates can look up objects, just as in an upgrade.
   * `server` is the URL of the API server.
   */
  async renderWith(server: string, values: Json = {}): Promise<readonly Manifest[]> {
    const text = await this.#with(values, (file) => {
      const targetFlags = ['--namespace', 'shortlink-system', '--kube-apiserver', server];
      const lookupFlags = ['--dry-run=server', '--disable-openapi-validation'];
      return ['template', this.#release, this.folder, ...targetFlags, ...lookupFlags, '--values', file];
    });
    return manifestsOf(text);
  }

  /** Returns the notes that Helm prints after an installation. */
  async notes(values: Json = {}): Promise<string> {
    const text = await this.#with(values, (file) => {
      const targetFlags = ['--namespace', 'shortlink-system', '--dry-run=client'];
      return ['install', this.#release, this.folder, ...targetFlags, '--values', file];
    });
    return text.slice(text.indexOf('\nNOTES:\n'));
  }

  valuesFile(): string {
    return readFileSync(join(this.folder, 'values.yaml'), 'utf8');
  }

  schema(): Json {
    return parse(readFileSync(join(this.folder, 'values.schema.json'), 'utf8')) as Json;
  }

  async #with(values: Json, args: (file: string) => readonly string[]): Promise<string> {
    const directory = mkdtempSync(join(tmpdir(), 'shortlink-chart-'));
    try {
      const file = join(directory, 'values.yaml');
      // Helm reads YAML 1.1, in which `yes` is a boolean.
      writeFileSync(file, stringify(values, { version: '1.1' }));
      // Point to a nonexistent kubeconfig, so that Helm contacts no cluster.
      const env = { ...process.env, KUBECONFIG: join(directory, 'none'), HELM_CACHE_HOME: join(directory, 'cache') };
      const { stdout } = await run(this.#helm, args(file), { env, maxBuffer: maxOutputBytes });
      return stdout;
    } finally {
      rmSync(directory, { recursive: true });
    }
  }
}

function manifestsOf(text: string): readonly Manifest[] {
  // Like Helm, Kubernetes reads YAML 1.1.
  const documents = parseAllDocuments(text, { version: '1.1' });
  if (!Array.isArray(documents)) return [];
  return documents.map((one) => one.toJS() as Manifest | null).filter((one) => one !== null);
}

/**
 * Serializes manifests so that their order and format do not depend on the Helm version. Placeholders replace the
 * content that comes from other files: the CRD spec, the operator's RBAC rules and the test script.
 */
export function canonical(manifests: readonly Manifest[]): string {
  const key = ({ kind, metadata }: Manifest): string => `${kind} ${metadata.namespace ?? ''} ${metadata.name}`;
  const sorted = manifests.toSorted((a, b) => (key(a) < key(b) ? -1 : 1));
  const texts = sorted.map((one) => stringify(one, withoutCopies, { sortMapEntries: true, lineWidth: 0 }));
  return texts.join('---\n');
}

function withoutCopies(key: unknown, value: unknown): unknown {
  if (key === 'rules' && Array.isArray(value)) return value.length > 1 ? 'several' : value;
  if (typeof value !== 'object' || value === null) return value;
  if ('kind' in value && value.kind === 'CustomResourceDefinition') return { ...value, spec: 'as in crds' };
  if ('name' in value && value.name === 'RIGHTS') return { ...value, value: 'as in the roles' };
  if ('name' in value && value.name === 'check') return { ...value, args: 'files/check.mjs' };
  return value;
}
