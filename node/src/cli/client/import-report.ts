// SPDX-License-Identifier: Apache-2.0
// Prints the rows of an import's report as they arrive, so that memory use does not grow with the file.
import type { Io } from '@shortlink/common/cli/io.ts';
import { jsonLine, visibleText } from '@shortlink/common/cli/visible-text.ts';
import type { RowReport } from '@shortlink/importer/run-import.ts';

/** The text report of an update holds back this many lines, so that the links that were edited here come first. */
const heldMax = 100_000;

export class ImportReport {
  readonly #io: Io;
  readonly #isJson: boolean;
  readonly #isUpdate: boolean;
  readonly #held: string[] = [];
  #isEmpty = true;

  constructor(io: Io, { isJson, onConflict }: { readonly isJson: boolean; readonly onConflict: string }) {
    this.#io = io;
    this.#isJson = isJson;
    this.#isUpdate = onConflict === 'update';
  }

  add(report: RowReport): void {
    const { line, status, code, message, editedHere } = report;
    if (this.#isJson) {
      this.#io.out(`${this.#isEmpty ? '{"rows": [' : ','}${jsonLine(report)}`);
      this.#isEmpty = false;
      return;
    }
    const text = visibleText(`line ${line}: ${status}${code === undefined ? '' : ` ${code}`}: ${message}`);
    if (!this.#isUpdate || editedHere === true) this.#io.out(text);
    else if (this.#held.push(text) === heldMax) this.flush();
  }

  flush(): void {
    for (const text of this.#held.splice(0)) this.#io.out(text);
  }

  /** Completes the JSON object with the fields that follow its rows. */
  endJson(fields: object): void {
    this.#io.out(`${this.#isEmpty ? '{"rows": [' : ''}], ${jsonLine(fields).slice(1)}`);
  }
}
