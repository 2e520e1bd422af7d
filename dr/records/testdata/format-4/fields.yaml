ConfigMap rook-clusterset-peer-tokens:
  keyGeneration: 1
  mons:
  - 192.0.2.1:3300
  peer: text
  pool: text
ConfigMap rook-clusterset-volume-locks:
  holder: text
  images:
  - text
  isBrief: true
  isRestore: true
  renewals: 1
  since: "2000-01-01T00:00:00Z"
annotation rook-clusterset.io/data-pools:
  key:
  - text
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
  set: "2000-01-01T00:00:00Z"
  snapshot: 1
  undeleting: true
  unfinishedSnapshots:
  - text
  wasOutdated: true
annotation rook-clusterset.io/pvc:
  annotations:
    key: text
  capacity: 1Gi
  labels:
    key: text
  name: text
  namespace: text
  spec: {}
annotation rook-clusterset.io/source-metadata:
  annotations:
    key: text
  labels:
    key: text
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
metadata rook-clusterset.io/map-options:
  after: text
  before: text
  locked: text
metadata rook-clusterset.io/set:
  globalID: text
  members: text
  mirrorUUID: text
  namespace: text
  previous: 1
  previousSet: "2000-01-01T00:00:00Z"
  previousTime: "2000-01-01T00:00:00Z"
  set: "2000-01-01T00:00:00Z"
  time: "2000-01-01T00:00:00Z"
  until: "2000-01-01T00:00:00Z"
  userSnapshots: 1
omap rook-clusterset.deletions, key *: text
omap rook-clusterset.journal, key *:
  began: "2000-01-01T00:00:00Z"
  ended: "2000-01-01T00:00:00Z"
  from: text
  kind: text
  message: text
  namespace: text
  oldestData:
    clockAheadSeconds: 1
    isUpperBound: true
    time: "2000-01-01T00:00:00Z"
  outcome: text
  to: text
  volumeCount: 1
  volumes:
  - claim: text
    data:
      clockAheadSeconds: 1
      isUpperBound: true
      time: "2000-01-01T00:00:00Z"
    outcome: text
omap rook-clusterset.peer-records, key claim/*:
  image: text
  labels:
    key: text
  lacksLabels: true
  managedBy: text
  needs:
    bytes: 1
    pool: text
  refusal: text
  unlisted: 1
omap rook-clusterset.peer-records, key mons*:
  addresses:
  - text
  given: text
omap rook-clusterset.peer-records, key restrictions/*:
  readBytes: text
  readIOPS: text
  serviceAccounts: text
  writeBytes: text
  writeIOPS: text
omap rook-clusterset.peer-records, key volume/*:
  cannotKeepPoints: true
  firstCopy:
    bytesPerSecond: 1
    doneBytes: 1
    secondsLeft: 1
    totalBytes: 1
  forcedFailover: text
  globalID: text
  group:
    annotation: text
    failed: "2000-01-01T00:00:00Z"
    newestSet: "2000-01-01T00:00:00Z"
    refusal: text
    seen:
      complete: true
      imageID: text
      sets:
      - "2000-01-01T00:00:00Z"
      snapshot: 1
    since: "2000-01-01T00:00:00Z"
    skipped: text
  hasStandby: true
  isUnknown: true
  notChecked:
  - text
  pointLoss: text
  pointsProblem: text
  primarySince: "2000-01-01T00:00:00Z"
  problem: text
  pv: {}
  released:
    since: "2000-01-01T00:00:00Z"
  repairProblem: text
  replay:
    complete: 1
    dataTime: "2000-01-01T00:00:00Z"
    failed: "2000-01-01T00:00:00Z"
    imageID: text
    interrupted: true
    newest: 1
    restarted: "2000-01-01T00:00:00Z"
    source: 1
    stopped: true
    suspicion:
      notBefore: "2000-01-01T00:00:00Z"
      snapshot: 1
      writtenSince: "2000-01-01T00:00:00Z"
    torn: 1
    watchers:
    - text
omap rook-clusterset.records, key agent*:
  guardProblem: text
  imageFault: text
  mirrorRestarted: "2000-01-01T00:00:00Z"
  mirrorState: text
  peerProblem: text
  peerRead: "2000-01-01T00:00:00Z"
  time: "2000-01-01T00:00:00Z"
omap rook-clusterset.records, key claim/*:
  image: text
  labels:
    key: text
  lacksLabels: true
  managedBy: text
  needs:
    bytes: 1
    pool: text
  refusal: text
  unlisted: 1
omap rook-clusterset.records, key volume/*:
  cannotKeepPoints: true
  firstCopy:
    bytesPerSecond: 1
    doneBytes: 1
    secondsLeft: 1
    totalBytes: 1
  forcedFailover: text
  globalID: text
  group:
    annotation: text
    failed: "2000-01-01T00:00:00Z"
    newestSet: "2000-01-01T00:00:00Z"
    refusal: text
    seen:
      complete: true
      imageID: text
      sets:
      - "2000-01-01T00:00:00Z"
      snapshot: 1
    since: "2000-01-01T00:00:00Z"
    skipped: text
  hasStandby: true
  isUnknown: true
  notChecked:
  - text
  pointLoss: text
  pointsProblem: text
  primarySince: "2000-01-01T00:00:00Z"
  problem: text
  pv: {}
  released:
    since: "2000-01-01T00:00:00Z"
  repairProblem: text
  replay:
    complete: 1
    dataTime: "2000-01-01T00:00:00Z"
    failed: "2000-01-01T00:00:00Z"
    imageID: text
    interrupted: true
    newest: 1
    restarted: "2000-01-01T00:00:00Z"
    source: 1
    stopped: true
    suspicion:
      notBefore: "2000-01-01T00:00:00Z"
      snapshot: 1
      writtenSince: "2000-01-01T00:00:00Z"
    torn: 1
    watchers:
    - text
omap rook-clusterset.recovery-points, key *:
  clockAheadSeconds: 1
  damaged: true
  dataPool: text
  discardedFor: "2000-01-01T00:00:00Z"
  expendable: true
  image: text
  isUpperBound: true
  kept:
    id: text
    parentSnapshot: 1
    size: 1
    snapshot: 1
  lacksRoom: true
  namespace: text
  requestedBy: text
  set: "2000-01-01T00:00:00Z"
  setSize: 1
  superseded: true
  temporary: true
  time: "2000-01-01T00:00:00Z"
  uncheckedRelease: 1
  unverified: true
  used: 1
  volume: text
  withoutSet: true
omap rook-clusterset.recovery-points, key restore/*:
  agoNanoseconds: 1
  asOf: "2000-01-01T00:00:00Z"
  changed: "2000-01-01T00:00:00Z"
  data:
    clockAheadSeconds: 1
    isUpperBound: true
    time: "2000-01-01T00:00:00Z"
  imageID: text
  ofSet: true
  point: text
  returns: true
  written: true
omap rook-clusterset.rehearsals, key *:
  began: "2000-01-01T00:00:00Z"
  data: "2000-01-01T00:00:00Z"
  point: text
  source: text
omap rook-clusterset.sets, key fenced*:
- ended: "2000-01-01T00:00:00Z"
  started: "2000-01-01T00:00:00Z"
omap rook-clusterset.sets, key last/*:
  awaySince: "2000-01-01T00:00:00Z"
  blocklisted: true
  id: "2000-01-01T00:00:00Z"
  mapping: text
  member: true
  minutes: 1
  set: "2000-01-01T00:00:00Z"
  single: "2000-01-01T00:00:00Z"
  size: 1
  snapshot: 1
omap rook-clusterset.verifications, key *:
  coverage:
    began: "2000-01-01T00:00:00Z"
    snapshot: 1
    writtenSince: "2000-01-01T00:00:00Z"
  damageSeen: "2000-01-01T00:00:00Z"
  dataTime: "2000-01-01T00:00:00Z"
  differentBytes: 1
  images:
  - text
  - text
  lastDamage:
    since: "2000-01-01T00:00:00Z"
    until: "2000-01-01T00:00:00Z"
  result: text
  time: "2000-01-01T00:00:00Z"
  trimmedBytes: 1
omap rook-clusterset.verifications, key checkpoint/*:
  began: "2000-01-01T00:00:00Z"
  comparedBytes: 1
  coverage:
    began: "2000-01-01T00:00:00Z"
    snapshot: 1
    writtenSince: "2000-01-01T00:00:00Z"
  damageSeen: "2000-01-01T00:00:00Z"
  dataTime: "2000-01-01T00:00:00Z"
  differentBytes: 1
  images:
  - text
  - text
  snapshot: 1
  supersedes: "2000-01-01T00:00:00Z"
  totalBytes: 1
  trimmedBytes: 1
omap rook-clusterset.verifications, key remap/*:
  attachments:
  - text
  clients:
  - text
  ended: "2000-01-01T00:00:00Z"
  image: text
  isListed: true
