# bash completion for paceline. Made by: paceline completion bash
# shellcheck disable=SC2086,SC2207 # The lists are split into words on purpose.
_paceline() {
  local current="${COMP_WORDS[COMP_CWORD]}" path="" place=0 words="" args="" word next i
  for ((i = 1; i < COMP_CWORD; i++)); do
    word="${COMP_WORDS[i]}"
    case "$word" in
      @VALUED@)
        i=$((i + 1))
        # readline makes a word of its own of the sign in --option=value.
        if [[ "${COMP_WORDS[i]}" == = ]]; then i=$((i + 1)); fi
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
  if [[ $current != -* ]]; then
    local source
    source=$(set -- $args; shift "$place" 2>/dev/null && echo "$1")
    case "$source" in
      nodes | resources | servers) words+=" $(paceline complete-names "$source" 2>/dev/null)" ;;
      files) COMPREPLY=($(compgen -f -- "$current")); return ;;
      classes) words+=" ocf systemd lsb service heartbeat" ;;
    esac
  fi
  COMPREPLY=($(compgen -W "$words --run-dir --json --no-color --help" -- "$current"))
  [[ $current == -* ]] || COMPREPLY=($(compgen -W "$words" -- "$current"))
}
_paceline_words() {
  words="" args=""
  case "$1" in
# @CASES@
    *) return 1 ;;
  esac
}
complete -F _paceline paceline
