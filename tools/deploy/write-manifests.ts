/** Writes the bases and overlays in `k8s-manifests`, and the tables of docs/reference/settings.md. Needs what `npm run build` makes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { baseFiles, writeFiles } from '@orrery/deploy';
import { settingsPage, settingsPagePath } from './settings-page.ts';

writeFiles(join(import.meta.dirname, '../../k8s-manifests'), baseFiles());
writeFileSync(settingsPagePath, settingsPage());
