# Values for the chart redis-ha of https://github.com/DandyDeveloper/charts. Written for its version 4.39.0.
fullnameOverride: redis
image: {repository: orrery.local/redis, tag: '1'}
# Each side has one node.
hardAntiAffinity: false
redis:
  config:
    # As in the official image.
    protected-mode: 'no'
