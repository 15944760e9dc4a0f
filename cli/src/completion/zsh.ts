// Writes the completion script for zsh.

import type { CommandWords, Value } from './command-words.ts';

export function zshScript(commands: readonly CommandWords[]): string {
  return `#compdef rockpool
# Completes the arguments of rockpool in zsh.
_rockpool() {
  local -a commands=(
${commands.map(({ name, summary }) => `    ${quoted(`${name}:${summary}`)}`).join('\n')}
  )
  if ((CURRENT == 2)); then
    _describe command commands
    return
  fi
  shift words
  ((CURRENT--))
  case $words[1] in
${commands.map((command) => `    ${command.name}) _arguments ${specsOf(command).join(' ')} ;;`).join('\n')}
  esac
}
(($+functions[compdef])) || { autoload -Uz compinit && compinit; }
compdef _rockpool rockpool`;
}

/** The last argument may be repeated. */
function specsOf({ options, arguments: values }: CommandWords): readonly string[] {
  return [
    ...options.map(({ name, summary, value }) => {
      const explained = `${name}[${summary.replace(/[[\]\\]/g, '\\$&')}]`;
      return quoted(value === undefined ? explained : `${explained}${actionOf(value)}`);
    }),
    ...values.map((value, index) => {
      return quoted(`${index === values.length - 1 ? '*' : index + 1}${actionOf(value)}`);
    }),
  ];
}

function actionOf({ name, kind, choices }: Value): string {
  const message = `:${name.replaceAll(':', '\\:')}:`;
  if (kind === 'file') return `${message}_files`;
  if (kind === 'directory') return `${message}_files -/`;
  return kind === 'choice' ? `${message}(${choices.join(' ')})` : `${message} `;
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
