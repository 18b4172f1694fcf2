import { FitAddon } from '@xterm/addon-fit';
import { Terminal as Xterm } from '@xterm/xterm';
import '@xterm/xterm/css/xterm.css';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { ShellQuery } from '../../src/workloads/protocol.ts';
import { subscribe } from '../connection/index.ts';

/** Dark in both themes, as programs expect; the background is that of `.workload-terminal`. */
const theme = { background: '#0e1526', foreground: '#e7e9f0', cursor: '#e2b96b', selectionBackground: '#41507a' };

interface TerminalProps {
  /** `undefined`: disconnected. The output of earlier runs stays. */
  readonly run: ShellQuery | undefined;
  onExit(): void;
}

export function Terminal({ run, onExit }: TerminalProps) {
  const box = useRef<HTMLDivElement>(null);
  const [terminal] = useState(createTerminal);
  useEffect(() => {
    if (!box.current) return undefined;
    const fit = new FitAddon();
    terminal.loadAddon(fit);
    terminal.open(box.current);
    fit.fit();
    const resizes = new ResizeObserver(() => fit.fit());
    resizes.observe(box.current);
    return () => {
      resizes.disconnect();
      terminal.dispose();
    };
  }, [terminal]);
  useEffect(() => run && connect(terminal, run, onExit), [terminal, run]);
  return (
    <div class="workload-terminal">
      <div ref={box} />
    </div>
  );
}

function createTerminal(): Xterm {
  const fontFamily = getComputedStyle(document.body).getPropertyValue('--mono');
  const terminal = new Xterm({ theme, fontFamily, fontSize: 13, scrollback: 5000 });
  // Tab completes, so the keyboard needs another way out.
  terminal.attachCustomKeyEventHandler(({ key, shiftKey }) => !(key === 'Tab' && shiftKey));
  return terminal;
}

/** Returns how to disconnect. */
function connect(terminal: Xterm, run: ShellQuery, onExit: () => void): () => void {
  const note = (text: string): void => {
    const line = `\x1b[33m${text.replace(/\p{Cc}/gu, ' ')}\x1b[0m\r\n`;
    terminal.write(line);
  };
  // A simulated container has no terminal that would add a carriage return to each line feed.
  terminal.options.convertEol = true;
  const show = (bytes: string): void => {
    if (bytes.includes('\r')) terminal.options.convertEol = false;
    terminal.write(Uint8Array.from(bytes, (one) => one.charCodeAt(0)));
  };
  const sendSize = (): void => feed.send({ columns: terminal.cols, rows: terminal.rows });
  note(`${run.pod}/${run.container}: ${run.command.at(-1)}`);
  const feed = subscribe('workloads.shell', run, {
    once: true,
    onMessage: (message) => {
      if (message.type === 'output') show(atob(message.base64));
      else if (message.type === 'exit') note(message.failure ?? 'exited with code 0');
      else sendSize();
    },
    onEnd: (problem) => {
      if (problem) note(problem.message);
      onExit();
    },
  });
  const listeners = [terminal.onData((keys) => feed.send({ keys })), terminal.onResize(sendSize)];
  terminal.focus();
  return () => {
    for (const listener of listeners) listener.dispose();
    feed.close();
  };
}
