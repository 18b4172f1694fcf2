import { expect, it } from '@jest/globals';
import { subjectMatches } from '../matching/subject-matches.ts';
import { consumerSubjects, parseAckSubject } from './stream-subjects.ts';

// As nats-server 2.9.10 sends it, and 2.15.1 with js_ack_fc_v2.
it.each([
  '$JS.ACK.c_events_crowded.reader.1.1011.1011.1798947840913152073.1',
  '$JS.ACK._.szMpdrwD.c_events_crowded.reader.1.1011.1011.1798947791907068559.1',
])('parses %s, and lets only its consumer acknowledge there', (subject) => {
  const mayAcknowledge = (consumer: string) =>
    consumerSubjects({ cluster: 'c', name: 'crowded', consumer }).some((pattern) => subjectMatches(pattern, subject));
  expect(parseAckSubject(subject)).toEqual({ attempt: 1, sequence: 1011 });
  expect(['reader', 'other'].filter(mayAcknowledge)).toEqual(['reader']);
});
