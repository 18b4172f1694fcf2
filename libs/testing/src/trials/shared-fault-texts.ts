/** The timeline's lines for the faults that both searches have, by id. `subject` is what a search calls the code under test. */
export function sharedFaultTexts(subject: 'controller' | 'operator') {
  return {
    'kill-after-write': () => `the ${subject} is killed before the response reaches it, and starts again`,
    'kill-before-write': (write: string) => `the ${subject} is killed just before "${write}", and starts again`,
    error: (request: string) => `"${request}" fails with status 500`,
    'lost-response': (write: string) => `the response to "${write}" is lost`,
    conflict: (write: string) => `somebody else changes the object just before "${write}"`,
    'missed-states': () => `the watches break: the ${subject} sees only what is left after the next two steps`,
    downtime: () => `the ${subject} is down during the next step`,
    restart: () => `the ${subject} is restarted, with nothing to do`,
    'lost-pod': (pod: string) => `${pod} is deleted`,
  };
}
