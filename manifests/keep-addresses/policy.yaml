# Generated from manifests/chart by `go generate`. Do not edit.
# Since Kubernetes 1.36, this policy restores the addresses of existing daemons in the updates of Rook, so that these updates do not
# need the webhook. Older API servers do not have its kind. For what the policy skips, the API server calls the webhook.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: rook-clusterset-keep-addresses
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  failurePolicy: Ignore
  # The webhook catches a later change. A second evaluation would take as long as the first.
  reinvocationPolicy: Never
  matchConstraints:
    matchPolicy: Equivalent
    # It also protects an enabled namespace that the installation no longer names.
    namespaceSelector:
      matchLabels:
        rook-clusterset.io/enabled: "true"
    objectSelector:
      matchExpressions:
        - key: app
          operator: In
          values: [rook-ceph-mds, rook-ceph-mgr, rook-ceph-mon, rook-ceph-osd]
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [UPDATE]
        scope: Namespaced
  matchConditions:
    - name: pod-network
      expression: "!object.spec.template.spec.?hostNetwork.orValue(false)"
    # Otherwise the webhook changes the address.
    - name: not-asked
      expression: >-
        [[object, oldObject].map(o, o.metadata.?annotations[?'rook-clusterset.io/asked'].orValue(''))
        ].exists(asked, asked[0] == asked[1] || (asked[1] != 'next-update' && asked[0] in ['', 'next-update']))
    - name: loses-address
      expression: >-
        oldObject.spec.template.spec.containers.exists(c, c.name in ['mds', 'mgr', 'mon', 'osd'] && c.?args.orValue([]).exists(a,
        a.startsWith('--public-addr=') && !object.spec.template.spec.containers.exists(n, n.name == c.name && a in n.?args.orValue([]))))
  variables:
    # The args of the stored daemon, and its flag --public-addr.
    - name: storedArgs
      expression: >-
        oldObject.spec.template.spec.containers.filter(c, c.name in ['mds', 'mgr', 'mon', 'osd'])
        .map(c, c.?args.orValue([])).flatten().map(a, string(a))
    - name: stored
      expression: variables.storedArgs.filter(a, a.matches('^--public-addr=.'))
    # The flags that the webhook adds to an OSD.
    - name: osdFlags
      expression: variables.stored + ['--public-bind-addr=$(ROOK_POD_IP)', '--cluster-addr=$(ROOK_POD_IP)']
    - name: initContainers
      expression: object.spec.template.spec.?initContainers.orValue([])
    # The container that adds the address to the pod of an MDS or mgr, unless the update has it.
    - name: ownAddress
      expression: >-
        variables.initContainers.exists(c, c.name == 'rook-clusterset-address') ? [] :
        oldObject.spec.template.spec.?initContainers.orValue([]).filter(c, c.name == 'rook-clusterset-address')
    # A typed object cannot be a value of a JSON patch.
    - name: resources
      expression: >-
        [object.spec.template.spec.containers.filter(c, c.name in ['mds', 'mgr'])[0].?resources].map(r, {
          'requests': r.?requests.orValue({}).transformMap(k, v, string(v)),
          'limits': r.?limits.orValue({}).transformMap(k, v, string(v))})[0]
  mutations:
    # Rook writes the flag for a mon, with an address that can be outdated, for an MDS or mgr with its pod IP, and no address flag for an OSD.
    # If the other args of an OSD are unchanged, it gets its stored args, because another order would restart it.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          variables.stored.size() != 1 ? [] :
          object.spec.template.spec.containers.transformList(i, c,
              (c.name == 'mon' || c.name in ['mds', 'mgr'] && variables.ownAddress.size() > 0) && has(c.args),
            JSONPatch{op: 'replace', path: '/spec/template/spec/containers/' + string(i) + '/args',
              value: c.args.map(a, a.startsWith('--public-addr=') ? variables.stored[0] : a)}) +
          variables.initContainers.transformList(i, c, c.name == 'init-mon-fs' && has(c.args),
            JSONPatch{op: 'replace', path: '/spec/template/spec/initContainers/' + string(i) + '/args',
              value: c.args.map(a, a.startsWith('--public-addr=') ? variables.stored[0] : a)}) +
          variables.ownAddress.map(c, JSONPatch{op: 'add', path: '/spec/template/spec/initContainers/-', value: {
            'name': dyn(c.name), 'image': dyn(c.image), 'imagePullPolicy': dyn(c.imagePullPolicy), 'args': dyn(c.args.map(a, a)),
            'resources': dyn(variables.resources),
            'securityContext': dyn({'runAsUser': dyn(0), 'runAsNonRoot': dyn(false), 'allowPrivilegeEscalation': dyn(false),
              'readOnlyRootFilesystem': dyn(true), 'capabilities': dyn({'add': ['NET_ADMIN'], 'drop': ['ALL']}),
              ?'seccompProfile': c.?securityContext.?seccompProfile.optMap(p, dyn({'type': string(p.type)}))})}}) +
          object.spec.template.spec.containers.transformList(i, c, c.name == 'osd' && has(c.args) &&
              c.?env.orValue([]).exists(e, e.name == 'ROOK_POD_IP') &&
              !c.args.exists(a, a.matches('^--(public|cluster)[-_]') && !a.startsWith('--cluster-addr=')),
            JSONPatch{op: 'replace', path: '/spec/template/spec/containers/' + string(i) + '/args',
              value: variables.storedArgs.filter(a, !(a in variables.osdFlags)) == c.args.map(a, string(a)) ? variables.storedArgs :
                c.args + variables.osdFlags.filter(flag, !c.args.exists(a, a.startsWith('--cluster-addr=') && flag.startsWith('--cluster-addr=')))})
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-keep-addresses
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-keep-addresses
---
# While a MonMove exists, this policy adds the init container that moves the mon to each new pod of this mon. The container is not in the
# Deployment, so Rook cannot remove it. A move that has begun must be finished, so the policy needs no replica and no label of the namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: rook-clusterset-move-mon
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  annotations:
    # Flux would replace the variables of the script.
    kustomize.toolkit.fluxcd.io/substitute: disabled
spec:
  # A mon must be able to start without this policy. The leader notices a pod without the container.
  failurePolicy: Ignore
  reinvocationPolicy: Never
  paramKind:
    apiVersion: rook-clusterset.io/v1alpha1
    kind: MonMove
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchExpressions:
        - {key: app, operator: In, values: [rook-ceph-mon]}
        - {key: mon_canary, operator: DoesNotExist}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        operations: [CREATE]
        scope: Namespaced
  matchConditions:
    # A MonMove from a backup has the UID of the original in its spec.
    - name: not-restored
      expression: params.spec.?objectUID.orValue('') == params.metadata.uid
    - name: moving-mon
      expression: object.metadata.labels[?'ceph_daemon_id'].orValue('') == params.spec.mon
    - name: pod-network
      expression: "!object.spec.?hostNetwork.orValue(false)"
    # The script compares the address as text with what Ceph prints.
    - name: new-address
      expression: >-
        ip.isCanonical(params.spec.to) &&
        object.spec.containers.exists(c, c.name == 'mon' && c.?args.orValue([]).exists(a, a == '--public-addr=' + params.spec.to))
    - name: not-added
      expression: object.spec.?initContainers.orValue([]).all(c, c.name != 'rook-clusterset-move-mon')
  variables:
    - name: index
      expression: object.spec.containers.transformList(i, c, c.name == 'mon', i)[0]
    - name: mon
      expression: object.spec.containers[variables.index]
    # The JSON paths of the mon's container and of the new one.
    - name: source
      expression: "'/spec/containers/' + string(variables.index)"
    - name: target
      expression: "'/spec/initContainers/' + string(object.spec.initContainers.size())"
    # The configuration, the key and the store.
    - name: mountPaths
      expression: "['/etc/ceph', '/etc/ceph/keyring-store', '/etc/ceph/keyring-store/', '/var/lib/ceph/mon/ceph-' + string(params.spec.mon)]"
    # This is files/move-mon.sh of the chart. Each $ before a parenthesis is doubled, so that the kubelet expands nothing.
    - name: script
      expression: |-
        r'''#!/usr/bin/env bash
        # Usage: move-mon.sh MON ADDRESS
        #
        # Gives a stopped mon another IP address in the monmap of the quorum, and then in its own store. Ports and protocols stay.
        # It runs as the last init container of the mon, and ends with exit code 0 and one of these termination messages:
        #
        #   moved ADDRESS      the mon starts at the new address
        #   not-moved ADDRESS  nothing has changed, and the mon starts at this address, which can be "unknown"
        #   removed            the monmap of the quorum no longer has the mon
        #
        # The mark is a file that exists while the quorum and the store can have different addresses for the mon. With a mark, the script does
        # not give up, because only the quorum knows where the mon must start.
        set -uo pipefail
        umask 022

        mon=$1
        to=$2
        data=/var/lib/ceph/mon/ceph-$mon
        mark=$data/rook-clusterset-moving
        # The root file system can be read-only, so these files are on the volume too.
        monmap=$data/rook-clusterset-monmap
        output=$data/rook-clusterset-output
        # Without a mark, the script gives up after this many seconds. The other mons need about 15 s to form a quorum without this one.
        deadline=40
        # The address in the store.
        stored=unknown
        # An earlier run can have sent another address that the mons have not yet committed. Only a later write overrides it for sure.
        must_send=false
        [[ ! -e $mark ]] || must_send=true

        # finish ends the script with a termination message.
        finish() {
          rm -f "$monmap" "$output"
          echo "$*"
          echo "$*" >/dev/termination-log
          exit 0
        }

        # run runs a command for at most $1 seconds (0: no limit). Without a mark, the deadline limits it too.
        run() {
          local limit=$1 left=$$((deadline - SECONDS))
          shift
          if [[ ! -e $mark ]]; then
            ((left > 0)) || return 1
            ((limit > 0 && limit < left)) || limit=$left
          fi
          # Bash delays a trap until a command in the foreground has ended.
          timeout --foreground --signal=KILL "$limit" "$@" &
          wait $!
        }

        # store opens the store as the same user as the mon. Ceph ignores --setuser if it does not run as root.
        store() {
          run 0 ceph-mon --id="$mon" --setuser=ceph --setgroup=ceph --setuser-match-path="$data/store.db" \
            --no-mon-config --log-to-file=false "$@"
        }

        # ask sends a command to the other mons. The log of the client is off, because it can contain the key.
        ask() {
          run 20 ceph --name=mon. --keyring=/etc/ceph/keyring-store/keyring --mon-host="$peers" \
            --log-to-file=false --log-to-stderr=false --err-to-stderr=false "$@"
        }

        # parse_monmap sets epoch, own and others. own has the addresses of this mon, such as [v2:10.0.0.1:3300,v1:10.0.0.1:6789], or is empty.
        # others has those of all other mons.
        parse_monmap() {
          local text first addresses name
          text=$$(monmaptool --print "$monmap") || return 1
          epoch='' own='' others=''
          while read -r first addresses name _; do
            [[ $first != epoch ]] || epoch=$addresses
            [[ $first =~ ^[0-9]+:$ ]] || continue
            addresses=${addresses//\/0/}
            [[ $addresses == \[* ]] || addresses="[$addresses]"
            if [[ ${name%;} == "mon.$mon" ]]; then
              own=$addresses
            else
              others+=${others:+,}$addresses
            fi
          done <<<"$text"
          [[ -n $own$others ]]
        }

        # first_ip prints the first IP address of a mon, without brackets.
        first_ip() { sed -E 's/^\[v[12]:\[?([0-9a-f.:]+)\]?:[0-9]+[],].*/\1/' <<<"$1"; }

        # read_store sets stored and peers. The other mons come from the store, because mon_host is old until Rook reconciles.
        read_store() {
          rm -f "$monmap"
          store --extract-monmap "$monmap" && parse_monmap || return 1
          if [[ $epoch == 0 || -z $own ]]; then
            echo "The store of mon $mon has never had a monmap of the quorum with this mon"
            return 1
          fi
          stored=$$(first_ip "$own")
          peers=$others
        }

        # others_have_quorum fails while the quorum includes this mon: the others have not yet noticed that it has stopped.
        others_have_quorum() {
          local names
          ask quorum_status --format=json -o "$output" || return 1
          names=$$(grep -o '"quorum_names":\[[^]]*\]' "$output") || return 1
          [[ $names != *\"$mon\"* ]]
        }

        # read_quorum fetches and parses the monmap of the quorum.
        read_quorum() {
          rm -f "$monmap"
          ask mon getmap -o "$monmap" && parse_monmap || return 1
          if [[ -z $own ]]; then
            rm -f "$mark"
            finish removed
          fi
          peers=$others
        }

        # write_mark fails, and leaves no mark, unless the mark would survive a crash of the node.
        write_mark() {
          [[ ! -e $mark ]] || return 0
          echo "$to" >"$mark" && sync "$mark" "$data" && return 0
          rm -f "$mark"
          return 1
        }

        # move succeeds if the quorum and the store have the new address. It can be repeated after a failure at any point.
        move() {
          local host=$to wanted
          [[ $to != *:* ]] || host="[$to]"
          read_quorum || return 1
          if [[ $others == *v[12]:"$host":* ]]; then
            echo "Another mon has the address $to"
            [[ -e $mark ]] || finish not-moved "$stored"
            return 1
          fi
          write_mark || finish not-moved "$stored"
          if [[ $$(first_ip "$own") != "$to" ]] || $must_send; then
            wanted=$$(sed -E "s/(v[12]):(\[[^]]+\]|[0-9.]+):/\1:$host:/g" <<<"$own")
            echo "Changing the addresses of mon $mon from $own to $wanted"
            ask mon set-addrs "$mon" "$wanted" || return 1
            must_send=false
            read_quorum || return 1
            [[ $$(first_ip "$own") == "$to" ]] || return 1
          fi
          # Each injection increases the epoch in the store. A needless one would put the store ahead of the quorum.
          if [[ $stored != "$to" ]]; then
            stored=unknown
            store --inject-monmap "$monmap" && read_store || return 1
          fi
          [[ $stored == "$to" ]]
        }

        trap 'kill $$(jobs -p) 2>/dev/null; exit 143' TERM

        if [[ ! -e $mark ]]; then
          read_store || finish not-moved unknown
          [[ $stored != "$to" ]] || finish moved "$to"
          echo "Waiting for a quorum of the other mons: $peers"
        fi
        while true; do
          if [[ -e $mark ]]; then
            echo "The move of mon $mon has begun. Waiting until the quorum has the address $to"
            [[ $stored != unknown ]] || read_store
            [[ $stored != unknown ]] && move && break
          else
            ((SECONDS < deadline)) || finish not-moved "$stored"
            others_have_quorum && move && break
          fi
          run 0 sleep 1
        done
        rm -f "$mark"
        sync "$data"
        finish moved "$to"
        '''
  mutations:
    # Copies also keep the fields that later versions of Kubernetes add.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: 'add', path: '/spec/initContainers/-', value: {
            'name': dyn('rook-clusterset-move-mon'),
            'command': dyn(['bash', '-c', variables.script, 'move-mon']),
            'args': dyn([string(params.spec.mon), string(params.spec.to)]),
            'terminationMessagePath': dyn('/dev/termination-log'),
            'volumeMounts': dyn([])}}] +
          (['image', 'imagePullPolicy', 'resources'] + (has(variables.mon.securityContext) ? ['securityContext'] : [])).map(field,
            JSONPatch{op: 'copy', from: variables.source + '/' + field, path: variables.target + '/' + field}) +
          variables.mon.volumeMounts.transformList(i, m, string(m.mountPath) in variables.mountPaths,
            JSONPatch{op: 'copy', from: variables.source + '/volumeMounts/' + string(i), path: variables.target + '/volumeMounts/-'})
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-move-mon
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-move-mon
  # Without a namespace, this is the MonMove in the namespace of the pod.
  paramRef:
    name: current
    parameterNotFoundAction: Allow
