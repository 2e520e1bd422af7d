{{- if .Values.enabled }}
# The right to patch Deployments is enough to run any program, and RBAC cannot restrict a right by field. This policy restricts only the
# service account of rook-clusterset: it may scale mons and set one annotation on mons, OSDs, MDS daemons and mgrs, in enabled namespaces.
#
# The policy sees only the final object, and lists what may differ from the stored one:
# * what the webhook adds: the address flags, the variable that they need, and the init container of an MDS or mgr;
# * what other admission policies often add: labels and annotations of the Deployment, a stricter securityContext, and an image from a
#   mirror that the admin has named.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-migration
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments, deployments/scale, deployments/status]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
  variables:
    # MDS daemons and mgrs need a label of their own.
    - name: getsGlobalIP
      expression: >-
        [['mds', 'cephfs'], ['mgr', 'mgr']].all(t, !request.name.startsWith('rook-ceph-' + t[0] + '-') ||
          has(namespaceObject.metadata.labels) && 'rook-clusterset.io/' + t[1] in namespaceObject.metadata.labels &&
          namespaceObject.metadata.labels['rook-clusterset.io/' + t[1]] == 'true')
    - name: scaled
      expression: has(request.subResource) && request.subResource == 'scale'
    # Maps make it possible to compare all fields, also those that later versions of Kubernetes add.
    - name: now
      expression: dyn(object)
    - name: before
      expression: dyn(oldObject)
    - name: pod
      expression: dyn(object).spec.template.spec
    - name: podBefore
      expression: dyn(oldObject).spec.template.spec
    # The type of the daemon is also the name of its container.
    - name: daemonType
      expression: request.name.substring(10, 13)
    # The init container that adds the address to the pod, as a list of at most one. It is checked apart from Rook's containers.
    - name: added
      expression: variables.pod.?initContainers.orValue([]).filter(c, c.name == 'rook-clusterset-address')
    - name: addedBefore
      expression: variables.podBefore.?initContainers.orValue([]).filter(c, c.name == 'rook-clusterset-address')
    - name: initContainers
      expression: variables.pod.?initContainers.orValue([]).filter(c, c.name != 'rook-clusterset-address')
    - name: initContainersBefore
      expression: variables.podBefore.?initContainers.orValue([]).filter(c, c.name != 'rook-clusterset-address')
    # Each container of Rook, as it is written and as it is stored.
    - name: containers
      expression: >-
        (variables.pod.containers + variables.initContainers).map(c, {'now': dyn(c),
          'before': dyn((variables.podBefore.containers + variables.initContainersBefore).filter(b, b.name == c.name)[0])})
    # Each securityContext, as it is written and as it is stored. A new init container is compared with what the webhook writes.
    - name: securityContexts
      expression: >-
        ([{'now': dyn(variables.pod), 'before': dyn(variables.podBefore)}] + variables.containers +
          variables.added.map(c, {'now': dyn(c), 'before': variables.addedBefore.size() > 0 ? dyn(variables.addedBefore[0]) :
            dyn({'securityContext': {'runAsUser': dyn(0), 'runAsNonRoot': dyn(false), 'allowPrivilegeEscalation': dyn(false),
              'readOnlyRootFilesystem': dyn(true), 'capabilities': dyn({'add': ['NET_ADMIN'], 'drop': ['ALL']})}})}))
        .map(c, {'now': dyn(c.now.?securityContext.orValue({})), 'before': dyn(c.before.?securityContext.orValue({}))})
    - name: imagePrefixes
      expression: >-
        namespaceObject.metadata.?annotations[?'rook-clusterset.io/image-prefixes'].orValue('').split(',')
        .map(p, p.trim()).filter(p, p != '').map(p, p.endsWith('/') ? p : p + '/')
    - name: asked
      expression: variables.now.metadata.?annotations[?'rook-clusterset.io/asked'].orValue('')
    - name: askedBefore
      expression: variables.before.metadata.?annotations[?'rook-clusterset.io/asked'].orValue('')
    # The annotation without its time.
    - name: askedAddress
      expression: variables.asked.split(' ')[0]
    - name: rollsBackOSD
      expression: variables.daemonType == 'osd' && variables.askedAddress == 'pod-ip'
    # Without this label, Rook writes the Deployment in its next reconcile.
    - name: removableLabel
      expression: "variables.daemonType == 'osd' && variables.asked == 'next-update' ? 'app.kubernetes.io/created-by' : ''"
    # Patterns of an IP address, of the flags that the webhook writes, and of keys that Rook, Kubernetes or rook-clusterset read.
    - name: address
      expression: "'([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7})'"
    - name: addressFlag
      expression: "'^--(public-addr|public-bind-addr|cluster-addr)='"
    - name: reservedKey
      expression: >-
        '^(([a-z0-9.-]+[.])?(rook[.]io|rook-clusterset[.]io|banzaicloud[.]com)/|(deployment|kubectl)[.]kubernetes[.]io/|deprecated[.]deployment[.]|' +
        '(rook|ceph|cephx|mon|mgr|mds|osd|pvc|device|topology-location)([-_][^/]*)?$|' +
        '(app|instance|operator|portable|encrypted|zone|stretch-zone|failure-domain|do_not_reconcile)$)'
    - name: podIP
      expression: >-
        dyn({'name': dyn('ROOK_POD_IP'),
        'valueFrom': dyn({'fieldRef': {'apiVersion': 'v1', 'fieldPath': 'status.podIP'}})})
  validations:
    - expression: request.operation == 'UPDATE' && (variables.scaled || !has(request.subResource) || request.subResource == '')
      message: rook-clusterset may not create or delete Deployments, or write their status
    - expression: >-
        has(namespaceObject.metadata.labels) && 'rook-clusterset.io/enabled' in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['rook-clusterset.io/enabled'] == 'true'
      message: rook-clusterset may only write Deployments in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
    - expression: "request.name.matches(variables.scaled ? '^rook-ceph-mon-[a-z]+$' : '^rook-ceph-(mon-[a-z]+|osd-[0-9]+|mds-.+-[a-z]+|mgr-[a-z])$')"
      message: rook-clusterset may only scale the Deployments of mons, and patch those of mons, OSDs, MDS daemons and mgrs
    # A Scale with 0 replicas has no field replicas.
    - expression: >-
        !variables.scaled || !has(variables.now.spec) || !has(variables.now.spec.replicas) || variables.now.spec.replicas <= 1
      message: rook-clusterset may only scale a mon to 0 or 1
    # The owner is missing after a CephCluster was restored.
    - expression: >-
        variables.scaled ||
        variables.before.metadata.?labels.?app.orValue('') == 'rook-ceph-' + variables.daemonType &&
        variables.before.metadata.?ownerReferences.orValue([]).all(o, !o.?controller.orValue(false) || o.apiVersion.startsWith('ceph.rook.io/'))
      message: rook-clusterset may only patch Deployments of Rook
    - expression: >-
        variables.scaled ||
        variables.now.metadata.all(k, k in ['labels', 'annotations', 'generation', 'managedFields', 'resourceVersion'] ||
          k in variables.before.metadata && variables.now.metadata[k] == variables.before.metadata[k]) &&
        variables.before.metadata.all(k, k in variables.now.metadata || k in ['annotations', 'managedFields'])
      message: rook-clusterset may not change the metadata of a Deployment, except for labels and annotations
    - expression: >-
        variables.scaled ||
        [{'now': variables.now.metadata.?labels.orValue({}), 'before': variables.before.metadata.?labels.orValue({})}].all(labels,
          labels.before.all(k, k in labels.now ? labels.now[k] == labels.before[k] : k == variables.removableLabel) &&
          labels.now.all(k, k in labels.before || !k.matches(variables.reservedKey)))
      message: >-
        rook-clusterset may only add labels to a Deployment, and none that Rook, Kubernetes or rook-clusterset read. It may only remove
        app.kubernetes.io/created-by, from an OSD that it marks with next-update
    - expression: >-
        variables.scaled ||
        [{'now': variables.now.metadata.?annotations.orValue({}), 'before': variables.before.metadata.?annotations.orValue({})}].all(notes,
          notes.before.all(k, k == 'rook-clusterset.io/asked' || k in notes.now && notes.now[k] == notes.before[k]) &&
          notes.now.all(k, k == 'rook-clusterset.io/asked' || k in notes.before || !k.matches(variables.reservedKey)))
      message: >-
        rook-clusterset may only change the annotation rook-clusterset.io/asked of a Deployment, and add annotations that Rook, Kubernetes
        and rook-clusterset do not read
    - expression: >-
        variables.scaled || variables.asked in ['', 'next-update', variables.askedBefore] ||
        variables.asked.matches('^(pod-ip|' + variables.address + ')( [0-9T:-]{19}Z)?$')
      message: rook-clusterset may only set the annotation rook-clusterset.io/asked to next-update, or to an address and a time
    - expression: >-
        variables.scaled || variables.daemonType != 'mon' || variables.asked in ['', variables.askedBefore] ||
        variables.asked.matches('^' + variables.address + ' ')
      message: rook-clusterset may only set the annotation rook-clusterset.io/asked of a mon to an IP address and a time
    - expression: >-
        variables.scaled ||
        variables.now.spec.all(k, k == 'template' || k in variables.before.spec && variables.now.spec[k] == variables.before.spec[k]) &&
        variables.before.spec.all(k, k in variables.now.spec) &&
        variables.now.spec.template.all(k, k == 'spec' ||
          k in variables.before.spec.template && variables.now.spec.template[k] == variables.before.spec.template[k]) &&
        variables.before.spec.template.all(k, k in variables.now.spec.template)
      message: rook-clusterset may only change spec.template.spec of a Deployment
    - expression: >-
        variables.scaled ||
        variables.pod.all(k, k in ['containers', 'initContainers', 'securityContext'] ||
          k in variables.podBefore && variables.pod[k] == variables.podBefore[k]) &&
        variables.podBefore.all(k, k == 'initContainers' || k in variables.pod) &&
        variables.pod.containers.map(c, c.name) == variables.podBefore.containers.map(c, c.name) &&
        variables.initContainers.map(c, c.name) == variables.initContainersBefore.map(c, c.name) &&
        variables.containers.all(c,
          c.now.all(k, k in ['args', 'env', 'image', 'securityContext'] || k in c.before && c.before[k] == c.now[k]) &&
          c.before.all(k, k in c.now))
      message: rook-clusterset may only change args and env of the containers of a Deployment
    # A mirror either precedes the whole image, or replaces its registry.
    - expression: >-
        variables.scaled ||
        variables.containers.all(c, c.now.image == c.before.image || variables.imagePrefixes.exists(prefix,
          c.now.image in [prefix + c.before.image, prefix + c.before.image.substring(c.before.image.indexOf('/') + 1)]))
      message: >-
        rook-clusterset may not change the image of a container. If a policy sends it to a mirror, set the annotation
        rook-clusterset.io/image-prefixes of the namespace to the prefix of the mirror
    # The webhook compares the address with the MonMove. This policy cannot: to deny a write without a MonMove, it would need a parameter
    # whose absence also denies the writes of Rook.
    - expression: >-
        variables.scaled || variables.daemonType != 'mon' ||
        variables.containers.all(c, c.now.?env.orValue([]) == c.before.?env.orValue([])) &&
        (variables.containers.all(c, c.now.?args.orValue([]) == c.before.?args.orValue([])) ||
          variables.containers.all(c, c.now.?args.orValue([]) == c.before.?args.orValue([]).map(a,
            c.now.name in ['init-mon-fs', 'mon'] && a.startsWith('--public-addr=') ? '--public-addr=' + variables.askedAddress : a)))
      message: >-
        rook-clusterset may only change --public-addr of a mon, in both init-mon-fs and mon, to the address in the annotation
        rook-clusterset.io/asked
    - expression: >-
        variables.scaled || variables.daemonType == 'mon' ||
        variables.containers.all(c, [{'now': c.now.?args.orValue([]), 'before': c.before.?args.orValue([])}].all(args,
          args.now == args.before ||
          c.now.name == 'osd' && variables.rollsBackOSD && args.now == args.before.filter(a, !a.startsWith('--public-addr=') &&
            !(a in ['--public-bind-addr=$(ROOK_POD_IP)', '--cluster-addr=$(ROOK_POD_IP)'])) ||
          c.now.name == variables.daemonType &&
          args.now.filter(a, !a.matches(variables.addressFlag)) == args.before.filter(a, !a.matches(variables.addressFlag)) &&
          args.now.filter(a, a.startsWith('--public-addr=')).size() == 1 &&
          args.now.all(a, a in args.before || a.matches('^--public-addr=' + variables.address + '$') ||
            a in (variables.daemonType == 'osd' ? ['--public-bind-addr=$(ROOK_POD_IP)', '--cluster-addr=$(ROOK_POD_IP)'] :
              ['--public-addr=$(ROOK_POD_IP)']))))
      message: >-
        rook-clusterset may only change the address flags of the daemon's own container, to an IP address or to the pod IP. It may only
        remove those of an OSD, with pod-ip in the annotation rook-clusterset.io/asked
    - expression: >-
        variables.scaled ||
        variables.containers.all(c, c.now.?env.orValue([]) == c.before.?env.orValue([]) ||
          c.now.name == variables.daemonType && c.now.?env.orValue([]) == c.before.?env.orValue([]) + [variables.podIP])
      message: rook-clusterset may only change the address flags of the daemon's own container, and add the variable ROOK_POD_IP
    # The policy rook-clusterset-image checks the image.
    - expression: >-
        variables.scaled ||
        variables.added.all(c, variables.daemonType in ['mds', 'mgr'] &&
          c.args.size() == 2 && c.args[0] == 'add-address' && c.args[1].matches('^' + variables.address + '$') &&
          c.all(k, k in ['name', 'image', 'imagePullPolicy', 'args', 'securityContext'] ||
            variables.addedBefore.exists(b, k in b && b[k] == c[k]) ||
            k == 'resources' && variables.pod.containers.exists(d, d.name == variables.daemonType && d.resources == c.resources) ||
            k == 'terminationMessagePath' && c[k] == '/dev/termination-log' ||
            k == 'terminationMessagePolicy' && c[k] == 'File'))
      message: >-
        rook-clusterset may only add the container rook-clusterset-address to an MDS or mgr, with an IP address, the resources of the daemon
        and no volume
    - expression: >-
        variables.scaled ||
        variables.securityContexts.all(s, s.before.all(k, k in s.now) && s.now.all(k,
          k in s.before && s.now[k] == s.before[k] ||
          k in ['allowPrivilegeEscalation', 'privileged'] && s.now[k] == false ||
          k in ['readOnlyRootFilesystem', 'runAsNonRoot'] && s.now[k] == true ||
          k == 'seccompProfile' && s.now[k].type == 'RuntimeDefault' && s.before.?seccompProfile.?type.orValue('') != 'Localhost' ||
          k == 'capabilities' &&
            s.now[k].?add.orValue([]).all(c, c in s.before.?capabilities.?add.orValue([])) &&
            s.before.?capabilities.?drop.orValue([]).all(c, c in s.now[k].?drop.orValue([]) || 'ALL' in s.now[k].?drop.orValue([]))))
      message: rook-clusterset may only make a securityContext stricter, and give its own container only the capability NET_ADMIN
    - expression: >-
        variables.scaled || variables.getsGlobalIP || variables.added.size() == 0 && variables.pod.containers.all(c,
          c.?args.orValue([]).all(a, a.endsWith('=$(ROOK_POD_IP)') || !a.matches(variables.addressFlag)))
      message: >-
        rook-clusterset may only give this daemon its pod IP. For a global IP, label the namespace rook-clusterset.io/cephfs=true for an MDS,
        or rook-clusterset.io/mgr=true for a mgr
    # The leader marks many OSDs at once with next-update. If another policy changed their pods in that write, all would restart.
    - expression: >-
        variables.scaled || variables.now.spec.template == variables.before.spec.template ||
        !(variables.asked in ['', 'next-update', variables.askedBefore])
      message: rook-clusterset may only restart a daemon with a new address in the annotation rook-clusterset.io/asked
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-migration
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-migration
  validationActions: [Deny]
---
# The container that adds an address runs as root, so the service account of rook-clusterset may only add it with the image of the manager.
# An existing one keeps its image. The API server reads the parameter before it checks the conditions. So a missing parameter must not deny the
# updates of other clients, and the policy only selects MDS daemons and mgrs.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-image
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: apps/v1
    kind: Deployment
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [UPDATE]
        scope: Namespaced
    objectSelector:
      matchExpressions:
        - {key: app, operator: In, values: [rook-ceph-mds, rook-ceph-mgr]}
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
    - name: new-image
      expression: >-
        object.spec.template.spec.?initContainers.orValue([]).exists(c, c.name == 'rook-clusterset-address' &&
          !oldObject.spec.template.spec.?initContainers.orValue([]).exists(b, b.name == c.name && b.image == c.image))
  variables:
    - name: imagePrefixes
      expression: >-
        namespaceObject.metadata.?annotations[?'rook-clusterset.io/image-prefixes'].orValue('').split(',')
        .map(p, p.trim()).filter(p, p != '').map(p, p.endsWith('/') ? p : p + '/')
    # After a policy was removed and installed again, an API server can keep an outdated parameter until it restarts (Kubernetes issue
    # 130887). So the policy has the image itself. The parameter is for an installation that changes only the Deployment.
    - name: images
      expression: >-
        ['{{ include "rook-clusterset.image" . | trimAll "\"" }}'] +
        params.spec.template.spec.containers.filter(m, m.name == 'manager').map(m, string(m.image))
  validations:
    - expression: >-
        object.spec.template.spec.initContainers.all(c, c.name != 'rook-clusterset-address' ||
          variables.images.exists(image, c.image == image || variables.imagePrefixes.exists(prefix,
            c.image in [prefix + image, prefix + image.substring(image.indexOf('/') + 1)])))
      message: >-
        the container rook-clusterset-address must have the image of Deployment {{ .Release.Namespace }}/rook-clusterset. If a policy sends it to a
        mirror, set the annotation rook-clusterset.io/image-prefixes of the namespace to the prefix of the mirror
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-image
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-image
  paramRef:
    name: rook-clusterset
    namespace: {{ .Release.Namespace }}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
---
# During a migration, rook-clusterset pauses the reconciles of Rook with a label on the CephCluster. With the right to do so, its service
# account could also change the spec. This policy prevents that, and does not restrict other clients.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-pause
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [ceph.rook.io]
        apiVersions: ["*"]
        resources: [cephclusters, cephclusters/*]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
  variables:
    - name: now
      expression: dyn(object)
    - name: before
      expression: dyn(oldObject)
    - name: labels
      expression: "has(variables.now.metadata.labels) ? variables.now.metadata.labels : {}"
    - name: labelsBefore
      expression: "has(variables.before.metadata.labels) ? variables.before.metadata.labels : {}"
    - name: annotations
      expression: variables.now.metadata.?annotations.orValue({})
    - name: annotationsBefore
      expression: variables.before.metadata.?annotations.orValue({})
    - name: pause
      expression: "'ceph.rook.io/do-not-reconcile'"
    # A pause must also end if another policy adds a label or an annotation to that write.
    - name: endsPause
      expression: variables.pause in variables.labelsBefore && !(variables.pause in variables.labels)
    - name: reservedKey
      expression: "'rook|ceph|^do_not_reconcile$|^kubectl[.]kubernetes[.]io/'"
  validations:
    - expression: >-
        request.operation == 'UPDATE' && (!has(request.subResource) || request.subResource == '') &&
        variables.now.all(k, k == 'metadata' || k in variables.before && variables.now[k] == variables.before[k]) &&
        variables.before.all(k, k in variables.now) &&
        variables.now.metadata.all(k, k in ['labels', 'annotations', 'managedFields', 'resourceVersion'] ||
          k in variables.before.metadata && variables.now.metadata[k] == variables.before.metadata[k]) &&
        variables.before.metadata.all(k, k in variables.now.metadata || k in ['labels', 'managedFields']) &&
        variables.labelsBefore.all(k, k == variables.pause || k in variables.labels && variables.labels[k] == variables.labelsBefore[k]) &&
        variables.labels.all(k, k == variables.pause || k in variables.labelsBefore ||
          variables.endsPause && !k.matches(variables.reservedKey)) &&
        variables.annotationsBefore.all(k, k in variables.annotations && variables.annotations[k] == variables.annotationsBefore[k]) &&
        variables.annotations.all(k, k in variables.annotationsBefore || variables.endsPause && !k.matches(variables.reservedKey))
      message: rook-clusterset may only change the label ceph.rook.io/do-not-reconcile of a CephCluster
    - expression: >-
        [variables.labels, variables.labelsBefore].all(l, !(variables.pause in l) ||
          l[variables.pause].matches('^rook-clusterset-[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{6}Z$'))
      message: rook-clusterset may only change its own value of the label ceph.rook.io/do-not-reconcile
    - expression: >-
        !(variables.pause in variables.labels) || namespaceObject.metadata.?labels[?'rook-clusterset.io/enabled'].orValue('') == 'true'
      message: rook-clusterset may only pause Rook in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-pause
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-pause
  validationActions: [Deny]
{{- end }}
