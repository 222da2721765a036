// SPDX-License-Identifier: Apache-2.0
import type { OptionSpec } from '@shortlink/common/config/option-values.ts';
import { commonOptions } from '../../node/src/config/common-options.ts';
import { variableOf } from '../../node/src/config/load.ts';
import { options } from '../../node/src/config/options.ts';
import { page } from './base/markdown.ts';
import { optionTable } from './base/option-table.ts';

const intro = `In order of precedence, a node reads options from flags (\`--redirect.status 307\`), environment variables (\`SHORTLINK_REDIRECT_STATUS=307\`)
and a YAML file (\`redirect: { status: 307 }\`). To list all configuration errors, run \`shortlink node --config FILE --check\`.

Durations are in milliseconds unless they have a unit (\`500ms\`, \`30s\`, \`5m\`, \`2h\`, \`1d\`). Sizes are in bytes unless they have a unit (\`64KiB\`, \`8MiB\`, \`1GiB\`, \`1TiB\`).
Lists are YAML sequences or comma-separated strings, in which \`\\,\` is a comma inside an item. Relative paths in a file are resolved against that file's directory.`;

export function configurationPage(): string {
  const groups = Map.groupBy(Object.entries<OptionSpec>(options), ([name]) => name.split('.')[0] ?? name);
  const sections = [...groups].map(([group, entries]) => `## ${group}\n\n${optionTable(entries, variableOf)}`);
  const common = commonOptions.map((name) => [name, options[name]] as const);
  return page('Configuration', 'node/src/config/options.ts', [
    intro,
    '## Common options',
    'Most installations need only these. The sections below list all options.',
    optionTable(common, variableOf),
    ...sections,
  ]);
}
