// SPDX-License-Identifier: Apache-2.0
// Prints a completion script (`shortlink completion`).
import { command } from '@shortlink/common/cli/command.ts';
import type { Command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Program } from '@shortlink/common/cli/program-description.ts';
import { completionTable } from '../completion/completion-table.ts';
import { shellScripts } from '../completion/shell-scripts.ts';

/** @param programOf returns the program, which includes this command */
export function completionCommand(programOf: () => Program): Command {
  return command({
    path: ['completion'],
    summary: 'Print the completion script for bash, zsh or fish',
    details: [
      'For bash, add eval "$(shortlink completion bash)" to ~/.bashrc. For zsh, add eval "$(shortlink completion zsh)" to ~/.zshrc, after compinit.',
      'For fish, run shortlink completion fish > ~/.config/fish/completions/shortlink.fish.',
    ],
    args: [{ name: 'shell', help: 'bash, zsh or fish', suggestions: [...shellScripts.keys()] }],
    flags: {},
    run: async ({ args, io }) => {
      const scriptOf = shellScripts.get(args.shell);
      if (scriptOf === undefined)
        throw new CliError('usage', `SHELL must be bash, zsh or fish, but is ${JSON.stringify(args.shell)}`);
      io.out(scriptOf(completionTable(programOf())));
    },
  });
}
