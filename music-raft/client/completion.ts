import type { Command } from 'commander'
import { commandNames } from './under-npm.ts'

/** A command's name with those above it, and what can follow it. */
interface Completion {
  readonly path: string
  readonly words: readonly string[]
}

/** A completion script, made from the program itself, so that no option is missing. */
export function completionScript(program: Command, shell: 'bash' | 'zsh'): string {
  const name = program.name()
  const cases = completionsOf(program, '', globalOptions(program))
    .map(({ path, words }) => `    '${path}') offers='${words.join(' ')}' ;;`)
    .join('\n')
  // zsh runs this too, and has its own uses for the variables `path` and `words`.
  const completion = `_${name.replaceAll('-', '_')}() {
  local current="\${COMP_WORDS[COMP_CWORD]}" called='' offers='' word
  for word in "\${COMP_WORDS[@]:1:$((COMP_CWORD - 1))}"; do
    case "$word" in
      ${commandNames(program).join('|')}) called="\${called:+$called }$word" ;;
    esac
  done
  case "$called" in
${cases}
  esac
  COMPREPLY=($(compgen -W "$offers" -- "$current"))
  # The only argument that is a file.
  [ "$called" = load ] && COMPREPLY+=($(compgen -f -- "$current"))
  return 0
}
complete -o filenames -F _${name.replaceAll('-', '_')} ${name}
`
  const zsh = `#compdef music-queue
(( $+functions[compdef] )) || { autoload -U compinit && compinit -i; }
autoload -U +X bashcompinit && bashcompinit
`
  return shell === 'bash' ? completion : zsh + completion
}

function completionsOf(
  command: Command,
  path: string,
  shared: readonly string[],
): readonly Completion[] {
  const own = command.options.flatMap(({ long }) =>
    long === null || long === undefined ? [] : [long],
  )
  const below = command.commands.map((sub) => sub.name())
  const values = command.registeredArguments.flatMap(({ argChoices }) => argChoices ?? [])
  const words = [...new Set([...below, ...values, ...own, ...shared, '--help'])]
  return [
    { path, words },
    ...command.commands.flatMap((sub) =>
      completionsOf(sub, path === '' ? sub.name() : `${path} ${sub.name()}`, shared),
    ),
  ]
}

function globalOptions(program: Command): readonly string[] {
  return program.options.flatMap(({ long }) => (long === null || long === undefined ? [] : [long]))
}
