// SPDX-License-Identifier: Apache-2.0
// Writes completion scripts. They contain the whole table, because starting Node.js for each Tab would be slow.
//
// Each script takes the leading words that name a command, and looks up the context of the cursor. Where the table has
// no entry, the shell completes file names.
import type { Candidate, CompletionTable } from './completion-table.ts';

export const shellScripts: ReadonlyMap<string, (table: CompletionTable) => string> = new Map([
  ['bash', bashScript],
  ['zsh', zshScript],
  ['fish', fishScript],
]);

/** All three shells join adjacent strings, and accept an escaped quote or backslash between them. */
function quoted(text: string): string {
  return `'${text.replaceAll(/['\\]/g, "'\\$&'")}'`;
}

function lookupFunction(table: CompletionTable, textOf: (candidate: Candidate) => string): string {
  const cases = [...table].map(
    ([context, all]) => `    ${quoted(context)}) found=(${all.map(textOf).map(quoted).join(' ')}) ;;`,
  );
  return `_shortlink_lookup() {
  case $1 in
${cases.join('\n')}
    *) return 1 ;;
  esac
}`;
}

/** Needs neither the bash-completion package nor associative arrays, which the bash of macOS lacks. */
function bashScript(table: CompletionTable): string {
  return `${lookupFunction(table, ({ word }) => word)}

_shortlink() {
  local current=$2 previous=$3 name= context word found i=1
  COMPREPLY=()
  [[ $COMP_CWORD -gt 1 && \${COMP_WORDS[1]} == help ]] && i=2
  while ((i < COMP_CWORD)) && _shortlink_lookup "\${name:+$name }\${COMP_WORDS[i]}:-"; do
    name=\${name:+$name }\${COMP_WORDS[i]}
    i=$((i + 1))
  done
  # Bash splits --flag=value into three words.
  [[ $previous == = ]] && previous=\${COMP_WORDS[COMP_CWORD - 2]}
  if [[ $current == -* ]]; then context=-
  elif ((i == COMP_CWORD)); then context=
  else context=$previous
  fi
  _shortlink_lookup "$name:$context" || return 0
  for word in "\${found[@]}"; do
    if [[ $word == "$current"* ]]; then COMPREPLY+=("$word"); fi
  done
}

complete -o default -F _shortlink shortlink`;
}

/** Works both when it is evaluated, and as the file `_shortlink` in a directory of `fpath`. */
function zshScript(table: CompletionTable): string {
  return `#compdef shortlink
${lookupFunction(table, ({ word, description }) => (description === undefined ? word : `${word}:${description}`))}

_shortlink() {
  local name= key i=2
  local -a found
  [[ $CURRENT -gt 2 && $words[2] == help ]] && i=3
  while ((i < CURRENT)) && _shortlink_lookup "\${name:+$name }\${words[i]}:-"; do
    name=\${name:+$name }$words[i]
    i=$((i + 1))
  done
  if compset -P 1 '--*='; then key=\${IPREFIX%=}
  elif [[ $PREFIX == -* ]]; then key=-
  elif ((i == CURRENT)); then key=
  else key=$words[CURRENT-1]
  fi
  if _shortlink_lookup "\${name}:$key"; then _describe shortlink found; else _files; fi
}

if [[ $funcstack[1] == _shortlink ]]; then _shortlink "$@"; else compdef _shortlink shortlink; fi`;
}

function fishScript(table: CompletionTable): string {
  const cases = [...table].map(([context, all]) => {
    const texts = all.flatMap(({ word, description = '' }) => [word, description]).map(quoted);
    return `    case ${quoted(context)}\n      printf '%s\\t%s\\n' ${texts.join(' ')}`;
  });
  return `function __shortlink_lookup
  switch $argv[1]
${cases.join('\n')}
    case '*'
      return 1
  end
end

function __shortlink_candidates
  set -l words (commandline -opc)
  set -l current (commandline -ct)
  set -l name
  set -e words[1]
  test "$words[1]" = help; and set -e words[1]
  while set -q words[1]; and __shortlink_lookup (string join -- ' ' $name $words[1]):- >/dev/null
    set -a name $words[1]
    set -e words[1]
  end
  switch "$current"
    case '--*=*'
      set -l flag (string split -- = $current)[1]
      __shortlink_lookup "$name:$flag" | string replace -r -- '^' "$flag="
    case '-*'
      __shortlink_lookup "$name:-"
    case '*'
      __shortlink_lookup "$name:$words[-1]"
  end
end

complete -c shortlink -e
complete -c shortlink -f -n '__shortlink_candidates >/dev/null' -a '(__shortlink_candidates)'`;
}
