// SPDX-License-Identifier: Apache-2.0
import type { Command, SavedFlags } from './command.ts';

interface ExternalCommand extends Pick<Command, 'path' | 'summary'> {
  /** Advice to print if the launcher cannot find the other program. */
  readonly instead: string;
}

/** Describes a CLI program: its name, version and commands. */
export interface Program {
  /** The name that users type, such as `shortlink`. */
  readonly name: string;
  /** The version that `--version` prints. */
  readonly version: string;
  /** Describes the program in one sentence. */
  readonly headline: string;
  /** The commands, in the order of the overview. */
  readonly commands: readonly Command[];
  /** The commands that most people need, which the overview lists first. */
  readonly commonCommands?: readonly Command[];
  /**
   * Commands that appear in the help but are implemented by another program. Some launchers forward them to that
   * program.
   */
  readonly elsewhere?: readonly ExternalCommand[];
  readonly savedFlags?: SavedFlags;
}
