schema:
  type: object
  properties:
    since: { type: string, format: date-time }
    size: { type: integer }
cases:
  - name: a stored time without a zone may stay
    old: { since: '2020-01-01T10:00:00' }
    object: { since: '2020-01-01T10:00:00', size: 1 }
  - name: a changed time needs a zone
    old: { since: '2020-01-01T10:00:00' }
    object: { since: '2020-01-01T11:00:00' }
    errors:
      - 'since: Invalid value: "2020-01-01T11:00:00": since in body must be of type date-time: "2020-01-01T11:00:00"'
