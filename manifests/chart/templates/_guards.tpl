{{- /*
Returns the labels of an object that can refuse the writes of an admin or of Rook. The documented emergency command deletes everything with
these labels. The policies that limit our own ServiceAccounts don't get them.
*/}}
{{- define "rook-clusterset.guard-labels" }}
{{- include "rook-clusterset.labels-with" (list . (dict "rook-clusterset.io/guard" "true")) }}
{{- end }}

{{- /* Returns the end of a policy that refuses a deletion. It continues the list of variables, which has to define name and isGuarded. */}}
{{- define "rook-clusterset.refuse-deletion" }}
    - name: isIntended
      expression: dyn(oldObject).metadata.?annotations[?'rook-clusterset.io/allow-deletion'].orValue('') == 'true'
    - name: isManager
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
    # The name of the garbage collector depends on how the cluster was set up. Unlike kubectl, it always names the UID of the dependent.
    - name: isGarbageCollector
      expression: has(dyn(oldObject).metadata.ownerReferences) && request.options.?preconditions.?uid.hasValue()
  validations:
    - expression: >-
        !variables.isGuarded || variables.isIntended || variables.isManager || variables.isGarbageCollector ||
        has(namespaceObject.metadata.deletionTimestamp)
      reason: Forbidden
      message: >-
        a Ceph daemon advertises the global IP of this object. To delete it anyway, give it the annotation
        rook-clusterset.io/allow-deletion=true first
      messageExpression: >-
        'a Ceph daemon advertises the global IP of this ' + request.kind.kind + ', and deleting it would cut off the clients of that daemon. ' +
        'To delete it anyway, first run: kubectl -n ' + request.namespace + ' annotate --overwrite ' + request.resource.resource +
        (request.resource.group == '' ? '' : '.' + request.resource.group) + ' ' + variables.name + ' rook-clusterset.io/allow-deletion=true'
{{- end }}
