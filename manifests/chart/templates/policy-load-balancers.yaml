{{- if .Values.enabled }}
{{- $delegated := eq .Values.loadBalancer.mode "delegated" }}
# kube-proxy sends the traffic for the address of a LoadBalancer Service to its pods, on every node. So this policy restricts the Services
# rook-clusterset-TYPE-ID and all writes of a status to the allowed ranges. Without ranges, it only allows the deletion of such Services.
# Only an installation with ranges uses CEL's functions for addresses, because Kubernetes 1.30 rejects them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-load-balancers
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services, services/status]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
    # The policy rook-clusterset-services restricts all other writes.
    - name: load-balancer-or-status
      expression: request.?name.orValue('').startsWith('rook-clusterset-') || request.?subResource.orValue('') == 'status'
  variables:
    - name: deletes
      expression: request.operation == 'DELETE'
    - name: creates
      expression: request.operation == 'CREATE'
    - name: writesStatus
      expression: request.?subResource.orValue('') == 'status'
    # These writes begin to serve an address.
    - name: begins
      expression: variables.creates || variables.writesStatus
    - name: keepsSpec
      expression: variables.deletes || variables.writesStatus
    # Maps make it possible to compare all fields, also those that later versions of Kubernetes add.
    - name: metadata
      expression: dyn(object).metadata
    - name: metadataBefore
      expression: "variables.creates ? dyn({}) : dyn(oldObject).metadata"
    - name: spec
      expression: dyn(object).spec
    - name: specBefore
      expression: "variables.creates ? dyn({}) : dyn(oldObject).spec"
    - name: annotations
      expression: variables.metadata.?annotations.orValue({})
    - name: annotationsBefore
      expression: variables.metadataBefore.?annotations.orValue({})
    - name: namespaceAnnotations
      expression: namespaceObject.metadata.?annotations.orValue({})
    - name: daemonType
      expression: request.name.substring(16, 19)
    - name: daemonID
      expression: request.name.substring(20)
    - name: app
      expression: variables.metadata.?labels.?app.orValue('')
    - name: isFallback
      expression: variables.app == 'rook-clusterset-fallback'
    - name: class
      expression: variables.spec.?loadBalancerClass.orValue('')
    - name: isRouted
      expression: variables.class == 'rook-clusterset.io/routed'
    - name: address
      expression: variables.annotations[?'rook-clusterset.io/address'].orValue('')
    # The repair of a served Service must not depend on the annotations of the namespace.
    - name: updatesServed
      expression: >-
        !variables.begins && dyn(oldObject).?status.?loadBalancer.?ingress.orValue([]).exists(i, i.?ip.orValue('') == variables.address)
    - name: sourceRanges
      expression: variables.spec.?loadBalancerSourceRanges.orValue([])
    - name: namespaceSourceRanges
      expression: >-
        variables.namespaceAnnotations[?'rook-clusterset.io/source-ranges'].orValue('').split(',').map(r, r.trim()).filter(r, r != '')
    # The next variables follow from the values loadBalancer and fallback. The command check compares them with the flags of the manager.
    - name: inLoadBalancerRanges
      expression: {{ include "rook-clusterset.address-in" .Values.loadBalancer.cidrs }}
    - name: inFallbackRanges
      expression: {{ include "rook-clusterset.address-in" .Values.fallback.cidrs }}
    # A malformed annotation must not keep Rook from replacing a mon. A new Service then gets the last good range and source ranges.
    - name: inNamespaceRange
      {{- if .Values.loadBalancer.cidrs }}
      expression: >-
        [variables.namespaceAnnotations[?'rook-clusterset.io/cidr'].orValue('').trim()].all(r,
        isCIDR(r) ? cidr(r).containsIP(variables.address) : r != '' && variables.begins)
      {{- else }}
      expression: "false"
      {{- end }}
    - name: hasNamespaceSourceRanges
      {{- if .Values.loadBalancer.cidrs }}
      expression: >-
        variables.begins && (size(variables.namespaceSourceRanges) == 0 ||
          variables.namespaceSourceRanges.exists(r, !isCIDR(r))) ||
        [[dyn(variables.sourceRanges), dyn(variables.namespaceSourceRanges)].map(l, l.map(r, string(cidr(r).masked())))].all(l,
        l[0].all(r, r in l[1]) && l[1].all(r, r in l[0]))
      {{- else }}
      expression: "false"
      {{- end }}
    - name: configuredClass
      expression: {{ $delegated | ternary .Values.loadBalancer.class "rook-clusterset.io/routed" | toJson | squote }}
    - name: configuredTrafficPolicy
      expression: {{ toJson .Values.loadBalancer.externalTrafficPolicy | squote }}
    - name: configuredAnnotations
      expression: {{ printf "dyn(%s)" (include "rook-clusterset.load-balancer-annotations" .) | quote }}
    - name: hasConfiguredRequest
      expression: >-
        variables.class == variables.configuredClass && variables.configuredAnnotations.all(k,
          k in variables.annotations && variables.annotations[k] == variables.configuredAnnotations[k].replace('{ip}', variables.address)) &&
        (variables.spec.?loadBalancerIP.orValue('') == variables.address ||
          variables.configuredAnnotations.exists(k, variables.configuredAnnotations[k].contains('{ip}')))
    # Ports that another client has added must not block an update, and must not be served.
    - name: newPorts
      expression: variables.spec.ports.filter(p, variables.writesStatus || !(p in variables.specBefore.?ports.orValue([])))
    # The keys of a JSON object, which CEL cannot parse. The pattern consumes each value, so that no part of a value counts as a key.
    - name: namespaceAnnotationKeys
      expression: >-
        variables.namespaceAnnotations[?'rook-clusterset.io/service-annotations'].orValue('')
        .findAll(r'"[^"]*"\s*:\s*"([^"\\]|\\.)*"').map(pair, pair.split('"')[1])
  validations:
    - expression: request.name.matches('^rook-clusterset-(mon-[a-z]+|osd-(0|[1-9][0-9]{0,8})|mds-.+-[a-z]+|mgr-[a-z])$')
      message: rook-clusterset may only write the LoadBalancer Services of mons, OSDs, MDS daemons and mgrs, and the status of no other Service
    - expression: >-
        [object, oldObject].all(s, s == null || s.metadata.?labels[?'rook-clusterset.io/managed'].orValue('') == 'true' &&
          s.metadata.?labels.?app.orValue('') in ['rook-clusterset-export', 'rook-clusterset-fallback'])
      message: >-
        rook-clusterset may only write LoadBalancer Services with the labels rook-clusterset.io/managed=true and
        app=rook-clusterset-export or app=rook-clusterset-fallback
    # MDS daemons and mgrs need a label of their own. They keep their address without it, so their status does not.
    - expression: >-
        variables.deletes ||
        (['enabled'] + (variables.writesStatus ? [] : {'mds': ['cephfs'], 'mgr': ['mgr']}[?variables.daemonType].orValue([]))).all(l,
          namespaceObject.metadata.?labels[?('rook-clusterset.io/' + l)].orValue('') == 'true')
      message: >-
        rook-clusterset may only write Services in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true, for an MDS also
        rook-clusterset.io/cephfs=true, and for a mgr also rook-clusterset.io/mgr=true
    - expression: >-
        variables.deletes || variables.creates ||
        (variables.address == variables.annotationsBefore[?'rook-clusterset.io/address'].orValue('') || variables.updatesServed) &&
        variables.app == variables.metadataBefore.labels.app &&
        variables.class == variables.specBefore.?loadBalancerClass.orValue('')
      message: rook-clusterset may not change the address, the label app or the class of a LoadBalancer Service
    - expression: >-
        variables.deletes || variables.isFallback || variables.address != '' && variables.inLoadBalancerRanges
      message: >-
        rook-clusterset may only serve addresses in the ranges that its installation allows. Add the range to the value
        loadBalancer.cidrs of the chart, or to the kustomize component load-balancer
    - expression: >-
        variables.deletes || !variables.isFallback || variables.address != '' && variables.inFallbackRanges
      message: >-
        rook-clusterset may only write fallback Services in the ranges that its installation allows. Add the range to the value
        fallback.cidrs of the chart, or to the kustomize component fallback
    - expression: variables.deletes || variables.isFallback || variables.updatesServed || variables.address != '' && variables.inNamespaceRange
      message: rook-clusterset may only write a Service whose address is in the annotation rook-clusterset.io/cidr of the namespace
    - expression: >-
        variables.keepsSpec || variables.spec.type == 'LoadBalancer' &&
        (variables.isFallback ? variables.isRouted : !variables.creates || variables.class == variables.configuredClass)
      message: the Service must have the type LoadBalancer, and the class that the installation of rook-clusterset names
    - expression: >-
        variables.deletes || variables.spec.?selector.orValue({}) == (variables.daemonType == 'mon' ?
          {'app': 'rook-ceph-mon', 'ceph_daemon_id': variables.daemonID, 'mon': variables.daemonID,
            'mon_cluster': string(request.namespace), 'rook_cluster': string(request.namespace)} :
          {'app': 'rook-ceph-' + variables.daemonType,
            (variables.daemonType == 'osd' ? 'ceph-osd-id' : variables.daemonType): variables.daemonID})
      message: the Service of a daemon must select exactly this daemon
    # An OSD can have other ports, if ms_bind_port_min is set.
    - expression: >-
        variables.deletes || variables.newPorts.all(p, p.protocol == 'TCP' && p.targetPort == p.port &&
          (variables.daemonType == 'mon' ? p.port in [3300, 6789] : variables.daemonType == 'osd' ? p.port >= 1024 : p.port in [6800, 6801]))
      message: >-
        the Service of a daemon may only have TCP ports that lead to the same port: 3300 and 6789 for a mon, 6800 and 6801 for an MDS or
        mgr, and ports from 1024 for an OSD
    - expression: >-
        variables.keepsSpec ||
        !variables.spec.?allocateLoadBalancerNodePorts.orValue(true) && variables.newPorts.all(p, !has(p.nodePort))
      message: the Service of a daemon may not have node ports
    # Local takes a node port for the health check. An existing Service keeps its policy if the installation changes.
    - expression: >-
        variables.keepsSpec || variables.spec.?externalTrafficPolicy.orValue('') == 'Cluster' || !variables.isRouted &&
        'Local' in [variables.configuredTrafficPolicy, string(variables.specBefore.?externalTrafficPolicy.orValue(''))]
      message: the Service of a daemon may only have externalTrafficPolicy Local in the delegated mode, if the installation names it
    - expression: >-
        variables.deletes || !variables.begins && variables.sourceRanges == variables.specBefore.?loadBalancerSourceRanges.orValue([]) ||
        (variables.isFallback ? size(variables.sourceRanges) == 0 : variables.hasNamespaceSourceRanges)
      message: >-
        the source ranges of a Service must be those in the annotation rook-clusterset.io/source-ranges of the namespace, and a fallback
        Service has none
    # The API server sets the ClusterIPs, the port of the health check and the defaults.
    - expression: >-
        variables.keepsSpec || variables.spec.all(k,
          k in ['type', 'selector', 'ports', 'clusterIP', 'clusterIPs', 'ipFamilies', 'allocateLoadBalancerNodePorts',
            'externalTrafficPolicy', 'healthCheckNodePort', 'loadBalancerClass', 'loadBalancerSourceRanges'] ||
          k in variables.specBefore && variables.spec[k] == variables.specBefore[k] ||
          k == 'loadBalancerIP' && !variables.isRouted && variables.spec[k] == variables.address ||
          k == 'ipFamilyPolicy' && variables.spec[k] == 'SingleStack' ||
          k == 'sessionAffinity' && variables.spec[k] == 'None' ||
          k == 'internalTrafficPolicy' && variables.spec[k] == 'Cluster' ||
          k == 'publishNotReadyAddresses' && variables.daemonType in ['mon', 'osd'])
      message: rook-clusterset may not set externalIPs, another loadBalancerIP than the address, or other fields that a daemon does not need
    # kube-proxy does not serve an address of another family.
    - expression: >-
        variables.keepsSpec || variables.spec.ipFamilies == [variables.address.contains(':') ? 'IPv6' : 'IPv4']
      message: the Service of a daemon must have the IP family of its address
    - expression: "!variables.creates || variables.isRouted || variables.hasConfiguredRequest"
      message: a new Service must request its address from the load balancer, with the annotations that the installation names
    # A Service can keep the request of earlier settings, which is in the annotations that contain the address.
    - expression: >-
        variables.keepsSpec || variables.isRouted || variables.hasConfiguredRequest ||
        (has(variables.spec.loadBalancerIP) || !has(variables.specBefore.loadBalancerIP)) &&
        variables.annotationsBefore.all(k, k.startsWith('rook-clusterset.io/') ||
          !(k in variables.configuredAnnotations) && !variables.annotationsBefore[k].contains(variables.address) ||
          k in variables.annotations && variables.annotations[k] == variables.annotationsBefore[k])
      message: rook-clusterset may not change or remove the request for the address of a Service
    - expression: >-
        variables.keepsSpec || variables.isRouted || variables.annotations.all(k, k.startsWith('rook-clusterset.io/') ||
          k in variables.annotationsBefore && variables.annotations[k] == variables.annotationsBefore[k] ||
          (k in variables.configuredAnnotations ?
            variables.annotations[k] == variables.configuredAnnotations[k].replace('{ip}', variables.address) :
            k in variables.namespaceAnnotationKeys))
      message: >-
        rook-clusterset may only give a delegated Service the annotations that its installation names. Add others to the annotation
        rook-clusterset.io/service-annotations of the namespace
    - expression: >-
        variables.deletes ||
        variables.metadata.?finalizers.orValue([]) == variables.metadataBefore.?finalizers.orValue([]) &&
        variables.metadata.?ownerReferences.orValue([]) == variables.metadataBefore.?ownerReferences.orValue([])
      message: rook-clusterset may not set or change the finalizers and owners of a LoadBalancer Service
    - expression: >-
        !variables.writesStatus || variables.isRouted &&
        dyn(object).status.?loadBalancer.?ingress.orValue([]) == [{'ip': string(variables.address), 'ipMode': 'VIP'}]
      message: rook-clusterset may only write the status of a routed Service, and only its address with ipMode VIP
    # A write of the status can also change the metadata.
    - expression: >-
        !variables.writesStatus || variables.annotations == variables.annotationsBefore &&
        variables.metadata.labels == variables.metadataBefore.labels &&
        dyn(object).status.?conditions.orValue([]) == dyn(oldObject).status.?conditions.orValue([])
      message: rook-clusterset may not change labels, annotations or conditions with the status of a Service
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-load-balancers
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-load-balancers
  validationActions: [Deny]
{{- end }}
