/**
 * A slim image has no compiler and no git, and no list can name all packages that need them. So a Dockerfile gets a script that repeats a
 * failed command with them. It is written by printf, because a here-document would keep the line ends of a checkout on Windows.
 */
import { lines, asArguments } from './text';

interface Tools {
  /** Debian's packages. */
  readonly packages: string;
  /** A pattern for grep that matches the output of a command which may lack one of them. */
  readonly signs: string;
  /** Lines of the script before and after the second try. */
  readonly before?: string;
  readonly after: string;
}

/** The script adds to this file the packages whose libraries the compiled code loads. */
export const LIBRARIES = '/var/lib/linked-packages';

const script = ({ signs, before, after }: Tools): string => lines`
  log=$(mktemp); trap "rm -f $log $log.status" EXIT
  { "$@"; echo $? > $log.status; } 2>&1 | tee $log
  read status < $log.status
  [ $status != 0 ] && grep -qiE "${signs}" $log || exit $status
  echo "Trying again with $BUILD_PACKAGES"
  { apt-get update && apt-get install -y --no-install-recommends --mark-auto $BUILD_PACKAGES; } > $log 2>&1 || { tail $log; exit 1; }
  ${before}
  "$@" || exit
  # Note the packages whose libraries the compiled code loads.
  find /app /usr/local -type f \( -name "*.so" -o -name "*.node" -o -name uwsgi \) -exec ldd {} + 2> /dev/null |
    sed -n "s|^\s*\(\S*\) => /.*|*/\1|p" | sort -u | xargs -r dpkg -S 2> /dev/null |
    sed -n "s/^\([^ :]*\):.*/\1/p" | sort -u >> ${LIBRARIES}
  ${after}
`;

export const defineWithTools = (tools: Tools): string => lines`
  # with-tools runs a command. If that lacks a compiler or git, it runs again with these packages of Debian. Add any that it still lacks.
  ARG BUILD_PACKAGES="${tools.packages}"
  RUN mkdir -p /usr/local/bin /var/lib && printf '%s\n' '#!/bin/sh' "BUILD_PACKAGES='$BUILD_PACKAGES'" 'export DEBIAN_FRONTEND=noninteractive' \
  ${asArguments(script(tools))}
    > /usr/local/bin/with-tools && chmod +x /usr/local/bin/with-tools && touch ${LIBRARIES}
`;
