/** What makes `deis` the start of the terminal's commands. */

/** With these, ssh gives up within a minute if its node dies. */
export const TIME_LIMITS = '-o ConnectTimeout=40 -o ServerAliveInterval=10';

/** API callers get this line. `-T` asks for no terminal. Without `--`, ssh would take `deis --help` for a flag of its own. */
export const writeAlias = (login: string, port: number): string =>
  `alias deis='ssh -T ${TIME_LIMITS} -p ${port} ${login} --'`;

/** A shell would expand an earlier alias in the function's name. ssh itself looks only at the input, and would spoil a redirected output. */
const forPosix = (target: string): string => `unalias deis 2> /dev/null || true
deis() {
  local tty=-T
  case "\${1-}" in console | pg:psql) if [ -t 0 ] && [ -t 1 ]; then tty=-t; fi ;; esac
  ssh "$tty" ${target} "$@"
}`;

/**
 * Windows PowerShell 5.1 drops the double quotes within a program's arguments, so the function escapes them, and makes later versions pass
 * arguments alike. It would send a pipe as ASCII, and read output in the console's code page. All that passes through a function is
 * text, which would spoil a dump.
 */
const forPowerShell = (target: string): string => String.raw`function deis {
  $advice = 'PowerShell changes binary data. For that, run: cmd /c "ssh -T ${target} COMMAND > FILE", or the same with < FILE'
  if ($args[0] -in 'pg:dump', 'pg:restore') { throw $advice }
  if ($args -contains '--raw') { Write-Warning $advice }
  $isPiped = $MyInvocation.ExpectingInput -or $MyInvocation.PipelineLength -gt 1 -or $MyInvocation.Line -match '>[^''"]*$'
  $isRedirected = $isPiped -or [Console]::IsInputRedirected -or [Console]::IsOutputRedirected
  $tty = if ($args[0] -in 'console', 'pg:psql' -and -not $isRedirected) { '-t' } else { '-T' }
  $PSNativeCommandArgumentPassing = 'Legacy'
  $line = "$args" -replace '(\\*)"', '$1$1\"'
  $before = $global:OutputEncoding, [Console]::OutputEncoding
  $global:OutputEncoding = [Console]::OutputEncoding = [Text.UTF8Encoding]::new($false)
  try {
    if ($MyInvocation.ExpectingInput) { $input | ssh $tty ${target} $line }
    else { ssh $tty ${target} $line }
  } finally { $global:OutputEncoding, [Console]::OutputEncoding = $before }
}`;

/** The function that Copy Alias copies. It asks for a terminal only for the two prompts, and only if input and output are one. */
export function aliasFor(platform: NodeJS.Platform, alias: string): string {
  const target = alias.split("'")[1]?.replace('ssh -T ', '') ?? '';
  return platform === 'win32' ? forPowerShell(target) : forPosix(target);
}
