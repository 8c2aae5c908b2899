/**
 * The completion script of each shell. It sends the typed line to `completion candidates`, on standard
 * input because other users can read arguments. The answer has one candidate a line, with a tab before
 * its description. If the program answers with a failure, the shell completes a file.
 */
export const completionScripts = {
  // Works with bash 3.2, which macOS has, and needs no bash-completion.
  bash: String.raw`# bash completion for create-xerv-deploy
_create_xerv_deploy() {
  local IFS=$'\n' line=${'$'}{COMP_LINE:0:COMP_POINT} answer
  answer=$(printf %s "$line" | create-xerv-deploy completion candidates 2>/dev/null) || return
  # No files; bash 3.2 offers them if nothing matches.
  compopt +o default 2>/dev/null
  COMPREPLY=($(compgen -W "$(cut -f1 <<<"$answer")" -- "${'$'}{line##* }"))
  # With any other IFS, bash 3.2 joins the candidates below into one.
  IFS=' '
  # Usually, bash replaces only what follows "=" or ":".
  [[ $COMP_WORDBREAKS != *=* ]] || COMPREPLY=("${'$'}{COMPREPLY[@]#--*=}")
  [[ $COMP_WORDBREAKS != *:* ]] || COMPREPLY=("${'$'}{COMPREPLY[@]#*:}")
}
complete -o default -F _create_xerv_deploy create-xerv-deploy
`,
  // For a file _create-xerv-deploy in $fpath, and for "source <(…)" after compinit.
  zsh: String.raw`#compdef create-xerv-deploy
_create-xerv-deploy() {
  local answer
  if answer=$(print -r -- "$words[1,CURRENT-1] $PREFIX" | create-xerv-deploy completion candidates 2>/dev/null); then
    local -a candidates=(${'$'}{(f)answer//:/\\:})
    candidates=("${'$'}{(@)candidates/$'\t'/:}")
    _describe value candidates
  else
    compset -P '--*='
    _files
  fi
}
if [[ $funcstack[1] == _create-xerv-deploy ]]; then
  _create-xerv-deploy "$@"
else
  compdef _create-xerv-deploy create-xerv-deploy
fi
`,
  fish: `# fish completion for create-xerv-deploy
# For an unknown command, fish completes files, also after --flag=.
complete -c create-xerv-deploy -f -a '(commandline -cp | create-xerv-deploy completion candidates 2>/dev/null; or complete -C "__only_files "(commandline -ct))'
`,
  // For Windows PowerShell 5.1 and PowerShell 7, which complete a file if there is no candidate.
  powershell: String.raw`# PowerShell completion for create-xerv-deploy
Register-ArgumentCompleter -Native -CommandName create-xerv-deploy -ScriptBlock {
  param($wordToComplete, $commandAst, $cursorPosition)
  $typed = @($commandAst.CommandElements | Where-Object { $_.Extent.EndOffset -lt $cursorPosition }) + $wordToComplete
  "$typed" | create-xerv-deploy completion candidates 2>$null | Where-Object { $_ -like "$wordToComplete*" } | ForEach-Object {
    $name = ($_ -split '\t')[0]
    [System.Management.Automation.CompletionResult]::new($name, $name, 'ParameterValue', $_)
  }
}
`,
} as const;
