import { Checkbox } from '../design/index.ts';
import { param, setParams } from './route.ts';

/** `?system=1` in the address. */
export function showsSystem(): boolean {
  return param('system') !== undefined;
}

export function SystemSwitch() {
  return (
    <Checkbox
      label="System objects"
      title="Orrery's own objects, and those that every cluster has"
      checked={showsSystem()}
      onChange={(isChecked) => setParams({ system: isChecked ? 1 : undefined })}
    />
  );
}
