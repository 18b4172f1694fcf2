/** A system unit for a command with `--foreground`. `path` is its `PATH`; `root` is the data directory. */
export function systemdUnit(command: readonly string[], root: string, path: string, userId: number): string {
  return `[Unit]
Description=Orrery
Wants=network-online.target
After=network-online.target time-sync.target
RequiresMountsFor=${quoted(root)}
StartLimitIntervalSec=0

[Service]
ExecStart=${command.map((word) => quoted(word).replaceAll('$', () => '$$')).join(' ')}
Environment=${quoted(`PATH=${path}`)}
User=${userId}
Restart=on-failure
RestartSec=5
# Containers outlive a crash of the launcher.
KillMode=process
Delegate=yes
TasksMax=infinity
LimitNOFILE=1048576

[Install]
WantedBy=multi-user.target`;
}

/** systemd reads JSON's escapes, and expands specifiers. */
function quoted(text: string): string {
  return JSON.stringify(text).replaceAll('%', '%%');
}
