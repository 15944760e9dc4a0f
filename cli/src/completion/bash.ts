// Writes the completion script for bash.

import type { CommandWords, Value } from './command-words.ts';

export function bashScript(commands: readonly CommandWords[]): string {
  return `# Completes the arguments of rockpool in bash.
_rockpool() {
  local current=\${COMP_WORDS[COMP_CWORD]} words=
  if ((COMP_CWORD == 1)); then
    words='${commands.map(({ name }) => name).join(' ')}'
  else
    # The command, the word before the current one, and the current one.
    case "\${COMP_WORDS[1]} \${COMP_WORDS[COMP_CWORD - 1]} $current" in
${commands.flatMap(casesOf).join('\n')}
    esac
  fi
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -F _rockpool rockpool`;
}

/** The first case that matches applies. Options are offered after a dash, and where there is nothing else to offer. */
function casesOf({ name, options, arguments: values }: CommandWords): readonly string[] {
  const offerOptions = `words='${options.map((option) => option.name).join(' ')}'`;
  const [first, ...more] = values.map((value) => actionFor(value) ?? offerOptions);
  const last = more.at(-1) ?? first ?? offerOptions;
  return [
    ...options.flatMap(({ name: option, value }) => {
      return value === undefined ? [] : `    '${name} ${option} '*) ${actionFor(value) ?? ':'} ;;`;
    }),
    ...(last === offerOptions ? [] : [`    '${name} '*' -'*) ${offerOptions} ;;`]),
    ...(first === undefined || first === last ? [] : [`    '${name} ${name} '*) ${first} ;;`]),
    `    '${name} '*) ${last} ;;`,
  ];
}

/** Undefined for a value that only the user knows. Bash itself completes paths, from version 4. */
function actionFor({ kind, choices }: Value): string | undefined {
  if (kind === 'file') return 'compopt -o default 2>/dev/null';
  if (kind === 'directory') return 'compopt -o dirnames 2>/dev/null';
  return kind === 'choice' ? `words='${choices.join(' ')}'` : undefined;
}
