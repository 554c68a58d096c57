/** The line that makes `deis` the start of the terminal's commands. */

/** `-T` asks for no terminal, which the nodes would refuse. Without `--`, ssh would take `deis --help` for a flag of its own. */
export const writeAlias = (login: string, port: number): string => `alias deis='ssh -T -p ${port} ${login} --'`;

/**
 * PowerShell's aliases take no arguments, so there it is a function. Windows PowerShell 5.1 sends a pipe to a program as ASCII, with a
 * question mark for each other letter, unless the global `$OutputEncoding` says otherwise. All output of a function is
 * decoded as text, which would spoil a dump.
 */
export function aliasFor(platform: NodeJS.Platform, alias: string): string {
  if (platform !== 'win32') return alias;
  const ssh = alias.split("'")[1] ?? '';
  return [
    'function deis {',
    `  $advice = 'PowerShell changes binary data. For that, run: cmd /c "${ssh} COMMAND > FILE"'`,
    "  if ($args[0] -eq 'pg:dump') { throw $advice }",
    "  if ($args -contains '--raw') { Write-Warning $advice }",
    '  $before = $global:OutputEncoding',
    '  $global:OutputEncoding = [Text.UTF8Encoding]::new($false)',
    `  try { if ($MyInvocation.ExpectingInput) { $input | ${ssh} @args } else { ${ssh} @args } }`,
    '  finally { $global:OutputEncoding = $before }',
    '}',
  ].join('\n');
}
