import './design/tokens.css';
import './design/components.css';
import { render } from 'preact';
import { connect } from './connection/live.ts';
import { Frame } from './frame/frame.tsx';
import { views } from './views.ts';

void connect();
// A new link that is opened in this tab changes only the fragment.
addEventListener('hashchange', () => location.hash.startsWith('#token=') && location.reload());
render(<Frame views={views} />, document.body.appendChild(document.createElement('div')));
