# bash completion for paceline. Made by: paceline completion bash
# shellcheck disable=SC2086,SC2207 # The lists are split into words on purpose.
_paceline() {
  local current="${COMP_WORDS[COMP_CWORD]}" path="" place=0 words="" args="" values="" word next i
  local option="" source=""
  [[ $current != = ]] || current=""
  for ((i = 1; i < COMP_CWORD; i++)); do
    word="${COMP_WORDS[i]}"
    case "$word" in
      @VALUED@)
        i=$((i + 1))
        # readline makes a word of its own of each sign in --option=name=value.
        if [[ "${COMP_WORDS[i]}" == = ]]; then i=$((i + 1)); fi
        if [[ "${COMP_WORDS[i + 1]}" == = ]]; then i=$((i + 2)); fi
        ((i < COMP_CWORD)) || option=$word
        continue
        ;;
      # Help goes as deep as the commands do.
      -* | help) continue ;;
    esac
    next="${path:+$path }$word"
    if [[ $place -eq 0 ]] && _paceline_words "$next"; then path="$next"; else place=$((place + 1)); fi
  done
  _paceline_words "$path"
  [[ "${COMP_WORDS[1]}" != help || -n "$path" ]] || words+=" @PAGES@"
  if [[ -n $option ]]; then
    words=""
    for word in $values; do [[ $word != "$option":* ]] || source=${word#*:}; done
  elif [[ $current != -* ]]; then
    source=$(set -- $args; shift "$place" 2>/dev/null && echo "$1")
    [[ -n $source || $args != *... ]] || source=${args##* }
    source=${source%...}
  fi
  case "$source" in
    nodes | sites | resources | servers) words+=" $(paceline complete-names "$source" 2>/dev/null)" ;;
    files)
      # With this option, readline quotes names and appends a slash to directories.
      compopt -o filenames -o default 2>/dev/null
      mapfile -t COMPREPLY < <(compgen -f -- "$current")
      return
      ;;
    classes) words+=" ocf systemd lsb service heartbeat" ;;
  esac
  COMPREPLY=($(compgen -W "$words --run-dir --json --no-color --help" -- "$current"))
  [[ $current == -* ]] || COMPREPLY=($(compgen -W "$words" -- "$current"))
}
_paceline_words() {
  words="" args="" values=""
  case "$1" in
# @CASES@
    *) return 1 ;;
  esac
}
complete -F _paceline paceline
