#!/bin/sh
# Reads the log files that stdin names, each from its end. Prints the lines of the period that contain the text.
xargs --null --no-run-if-empty tac |
  grep --text --ignore-case --fixed-strings --regexp="$TEXT" |
  awk '$1 >= ENVIRON["SINCE"] && $1 < ENVIRON["UNTIL"]' |
  head --lines="$MAX_LINES"
