ConfigMap rook-clusterset-peer-tokens:
  keyGeneration: 1
  mons:
  - 192.0.2.1:3300
  peer: text
  pool: text
annotation rook-clusterset.io/discarded-image:
  imageID: text
  snapshot: 1
annotation rook-clusterset.io/forced-failover:
  at: "2000-01-01T00:00:00Z"
  data:
    clockAheadSeconds: 1
    isUpperBound: true
    time: "2000-01-01T00:00:00Z"
  imageID: text
  peerDemoted: "2000-01-01T00:00:00Z"
  snapshot: 1
  undeleting: true
  unfinishedSnapshots:
  - text
metadata of a saved image:
  complete: 1
  imageID: text
  point:
    asOf: "2000-01-01T00:00:00Z"
    data:
      clockAheadSeconds: 1
      isUpperBound: true
      time: "2000-01-01T00:00:00Z"
    discardedData:
      clockAheadSeconds: 1
      isUpperBound: true
      time: "2000-01-01T00:00:00Z"
    discardedImage: text
    discardedUnverified: true
    image: text
    ofSet: true
    parentSnapshot: 1
  size: 1
  snapshot: 1
omap rook-clusterset.deletions, key *: text
omap rook-clusterset.peer-records, key claim/*:
  labels:
    key: text
omap rook-clusterset.peer-records, key mons*:
  addresses:
  - text
  given: text
omap rook-clusterset.peer-records, key volume/*:
  forcedFailover: text
  globalID: text
  group:
    annotation: text
    newestSet: "2000-01-01T00:00:00Z"
    refusal: text
    since: "2000-01-01T00:00:00Z"
    skipped: text
  hasStandby: true
  isUnknown: true
  notChecked:
  - text
  pointsProblem: text
  problem: text
  pv: {}
  released:
    since: "2000-01-01T00:00:00Z"
omap rook-clusterset.records, key agent*:
  guardProblem: text
  imageFault: text
  mirrorRestarted: "2000-01-01T00:00:00Z"
  mirrorState: text
  time: "2000-01-01T00:00:00Z"
omap rook-clusterset.records, key claim/*:
  labels:
    key: text
omap rook-clusterset.records, key sets/*:
- snapshots:
    key:
      id: 1
      size: 1
  time: "2000-01-01T00:00:00Z"
omap rook-clusterset.records, key volume/*:
  forcedFailover: text
  globalID: text
  group:
    annotation: text
    newestSet: "2000-01-01T00:00:00Z"
    refusal: text
    since: "2000-01-01T00:00:00Z"
    skipped: text
  hasStandby: true
  isUnknown: true
  notChecked:
  - text
  pointsProblem: text
  problem: text
  pv: {}
  released:
    since: "2000-01-01T00:00:00Z"
omap rook-clusterset.recovery-points, key *:
  clockAheadSeconds: 1
  dataPool: text
  discardedFor: "2000-01-01T00:00:00Z"
  image: text
  isUpperBound: true
  kept:
    id: text
    parentSnapshot: 1
    size: 1
    snapshot: 1
  namespace: text
  set: "2000-01-01T00:00:00Z"
  superseded: true
  temporary: true
  time: "2000-01-01T00:00:00Z"
  uncheckedRelease: 1
  unverified: true
  used: 1
  volume: text
  withoutSet: true
omap rook-clusterset.rehearsals, key *:
  began: "2000-01-01T00:00:00Z"
  data: "2000-01-01T00:00:00Z"
  point: text
  source: text
omap rook-clusterset.verifications, key *:
  damageSeen: "2000-01-01T00:00:00Z"
  dataTime: "2000-01-01T00:00:00Z"
  differentBytes: 1
  images:
  - text
  - text
  result: text
  time: "2000-01-01T00:00:00Z"
  trimmedBytes: 1
omap rook-clusterset.verifications, key checkpoint/*:
  began: "2000-01-01T00:00:00Z"
  comparedBytes: 1
  damageSeen: "2000-01-01T00:00:00Z"
  dataTime: "2000-01-01T00:00:00Z"
  differentBytes: 1
  images:
  - text
  - text
  mirrorRestarted: "2000-01-01T00:00:00Z"
  snapshot: 1
  supersedes: "2000-01-01T00:00:00Z"
  totalBytes: 1
  trimmedBytes: 1
