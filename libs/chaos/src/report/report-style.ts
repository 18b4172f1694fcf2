import { Markup } from './markup.ts';

/** States differ in pattern too, for readers who do not tell red from green. */
export const reportStyle = new Markup(`
:root { color-scheme: light dark; --line: #8884; --dim: light-dark(#59636e, #9aa4af); --ok: #2f9e5b; --bad: #d9442f; --fault: #8056d6; }
body { font: 15px/1.5 system-ui, sans-serif; max-width: 72rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere; }
h1 { margin: 0; font-size: 1.6rem; } h2 { font-size: 1.1rem; margin: 2rem 0 .5rem; }
.dim, .axis, .legend, th { color: var(--dim); font-size: .85rem; }
.verdict { padding: .6rem 1rem; border-left: .4rem solid #888; background: #8881; }
.verdict.Passed { border-color: var(--ok); } .verdict.Failed { border-color: var(--bad); }
.row { display: grid; grid-template-columns: minmax(7rem, 32%) 1fr; gap: 1rem; align-items: center; padding: .3rem 0; border-top: 1px solid var(--line); font-size: .85rem; }
.lane { position: relative; height: 1.3rem; margin-right: 1rem; }
.lane > * { position: absolute; top: 0; bottom: 0; min-width: 3px; }
.axis > * { border-left: 1px solid var(--dim); padding-left: .2rem; white-space: nowrap; }
.legend i { display: inline-block; width: 1.4em; height: .8em; margin: 0 .3em 0 1em; }
i.ok { background: var(--ok); } i.fault { background: var(--fault); } i.mark { background: var(--dim); }
i.failing { background: repeating-linear-gradient(45deg, var(--bad) 0 5px, #f3b1a6 5px 7px); }
i.violated { background: #7a0c0c; outline: 2px solid var(--bad); z-index: 1; } i.unknown { background: #8885; }
.lane i.ok { box-shadow: inset 1px 0 #fff9; }
table { border-collapse: collapse; width: 100%; font-size: .85rem; }
th, td { text-align: left; vertical-align: top; padding: .2rem .8rem .2rem 0; border-top: 1px solid var(--line); }
.story :is(th, td):nth-child(-n+2) { white-space: nowrap; font-variant-numeric: tabular-nums; }
tr.failing, tr.violated { color: var(--bad); } tr.fault, tr.step { font-weight: 600; } tr.event, tr.unknown { color: var(--dim); }
`);
