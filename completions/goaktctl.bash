# bash completion for goaktctl. The program provides the candidates, including names of actors, nodes and kinds.
_goaktctl() {
  local line directive='' candidates=() words=() i word
  # Bash splits words at the characters of COMP_WORDBREAKS, such as "=" and ":". The program expects them unsplit.
  local left=${COMP_LINE:0:COMP_POINT} rest
  for ((i = 0; i <= COMP_CWORD; i++)); do
    rest=${left#"${left%%[![:space:]]*}"}
    word=${COMP_WORDS[i]}
    ((i == COMP_CWORD)) && word=$rest
    if ((i > 0)) && [[ $rest == "$left" ]]; then words[-1]+=$word; else words+=("$word"); fi
    left=${rest#"$word"}
  done
  local current=${words[-1]}
  while IFS= read -r line; do
    case $line in
      :files | :nospace | :none) directive=$line ;;
      *) candidates+=("${line%%$'\t'*}") ;;
    esac
  done < <("${words[0]}" __complete -- "${words[@]:1}" 2>/dev/null)
  if [[ $directive == :files ]]; then
    local path=$current
    [[ $path == -*=* ]] && path=${path#*=}
    path=${path#@}
    while IFS= read -r line; do candidates+=("${current%"$path"}$line"); done < <(compgen -f -- "$path")
  fi
  # Bash replaces only what follows the last of its separators.
  local kept=${current%"${current##*[$COMP_WORDBREAKS]}"}
  COMPREPLY=("${candidates[@]#"$kept"}")
  # The names of grains are free text, which the shell must not interpret.
  for i in "${!COMPREPLY[@]}"; do
    [[ ${COMPREPLY[i]} == *[[:space:]\'\"\`\$\;\&\|\(\)\<\>\\\!\*\?\[\{\#\~]* ]] && printf -v "COMPREPLY[i]" %q "${COMPREPLY[i]}"
  done
  [[ $directive == :nospace ]] && compopt -o nospace
  return 0
}
complete -F _goaktctl goaktctl
