# Generated from manifests/chart by `go generate`. Do not edit. The volume agent for the CephCluster in rook-ceph.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-clusterset-agent
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
automountServiceAccountToken: false
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
  name: standbyclaims.rook-clusterset.io
spec:
  group: rook-clusterset.io
  names:
    kind: StandbyClaims
    listKind: StandbyClaimsList
    plural: standbyclaims
    singular: standbyclaims
  scope: Namespaced
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          StandbyClaims lists the PVCs for which this cluster has a standby copy. The volume agent keeps one such object up to
          date, which has the agent's name and namespace. An admission policy reads it, and refuses a new PVC that would get an
          empty volume in place of its copy.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          volumes:
            additionalProperties:
              type: string
            description: Volumes maps the NAMESPACE/NAME of each PVC to the name of
              the PersistentVolume that holds its copy.
            type: object
        type: object
    served: true
    storage: true
---
# The ValidatingAdmissionPolicy rook-clusterset-agent narrows the rights to write PVs and PVCs.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset-agent
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
rules:
  # The labels of a namespace ask for protection, or allow standby PVCs.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list]
  # The agent creates standby PVCs and keeps them up to date. It deletes the standby PVC of a released volume.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, create, patch, delete]
  # It creates standby PVs, and sets the reclaim policy of protected ones to Retain.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, create, patch]
  # It builds PVs from the local StorageClasses. VolumeAttachments, pods and nodes show whether a volume is in use, and where.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, volumeattachments]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
  # It doesn't touch a volume that has a VolumeReplication.
  - apiGroups: [replication.storage.openshift.io]
    resources: [volumereplications]
    verbs: [list]
  # A standby PVC only counts as protected while the policy that guards it exists.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [rook-clusterset-standby-claims]
    verbs: [get]
  # A PVC that can't be protected gets an Event with the remedy.
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rook-clusterset-agent
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-clusterset-agent
subjects:
  - kind: ServiceAccount
    name: rook-clusterset-agent
    namespace: "rook-ceph"
---
# The agent shares its locks with the volume commands. RBAC can't limit create to a name, so the policy does that.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-clusterset-agent
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
rules:
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-clusterset-volume-locks]
    verbs: [get, update, patch, delete]
  # It lists the standby PVCs for the policy that guards them.
  - apiGroups: [rook-clusterset.io]
    resources: [standbyclaims]
    verbs: [get, create, update]
  # The caps of its CephClient tell it which pools to look after. The object doesn't contain the key.
  - apiGroups: [ceph.rook.io]
    resources: [cephclients]
    resourceNames: [rook-clusterset-agent]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-clusterset-agent
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset-agent
subjects:
  - kind: ServiceAccount
    name: rook-clusterset-agent
    namespace: "rook-ceph"
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-clusterset-agent
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
spec:
  # The agent has no leader election, so an update stops the old pod first.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset-agent
  template:
    metadata:
      labels:
        app.kubernetes.io/name: rook-clusterset-agent
        app.kubernetes.io/version: v0.1.0
      annotations:
        kubectl.kubernetes.io/default-container: agent
    spec:
      serviceAccountName: rook-clusterset-agent
      automountServiceAccountToken: true
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      securityContext:
        runAsNonRoot: true
        # Ceph's image would run as root. Remove both IDs on OpenShift, which assigns its own.
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        # The agent needs Ceph's libraries, so the program copies itself to where Ceph's image can run it.
        - name: copy
          image: ghcr.io/rook-clusterset/rook-clusterset:v0.1.0
          imagePullPolicy: IfNotPresent
          args:
            - agent
            - --copy-to=/agent/rook-clusterset
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: program
              mountPath: /agent
      containers:
        - name: agent
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: IfNotPresent
          command: [/agent/rook-clusterset]
          args:
            - agent
            - --namespace=rook-ceph
            - --period=30s
            - --max-first-copies=3
            - --verify-interval=168h
            - --verify-rate=20Mi
            - --repair=true
          ports:
            - name: metrics
              containerPort: 8080
          livenessProbe:
            httpGet:
              path: /healthz
              port: metrics
            initialDelaySeconds: 10
            periodSeconds: 20
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /healthz
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: program
              mountPath: /agent
              readOnly: true
            - name: local
              mountPath: /etc/agent/local
              readOnly: true
            - name: peer
              mountPath: /etc/agent/peer
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: program
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        # The agent idles until `kubectl rook-clusterset connect` has created its CephClient. The kubelet then adds the key to the running pod.
        - name: local
          projected:
            sources:
              - secret:
                  name: rook-ceph-client-rook-clusterset-agent
                  optional: true
                  items:
                    - key: userID
                      path: userID
                    - key: userKey
                      path: userKey
              - secret:
                  name: rook-ceph-config
                  optional: true
                  items:
                    - key: mon_host
                      path: mon_host
        # `kubectl rook-clusterset connect` writes this Secret, and the kubelet then adds its files to the running pod.
        - name: peer
          secret:
            secretName: rook-clusterset-agent-peer
            optional: true
---
# RBAC can only allow the agent to write all PVs and PVCs or none. That would include a PV for a directory of a node, for example.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-agent
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [persistentvolumes]
        operations: [CREATE, UPDATE]
        scope: "*"
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [persistentvolumeclaims]
        operations: [CREATE, DELETE]
        scope: "*"
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [CREATE]
        scope: "*"
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:rook-ceph:rook-clusterset-agent'
  variables:
    - name: writesPV
      expression: request.kind.kind == 'PersistentVolume'
    - name: createsPVC
      expression: request.kind.kind == 'PersistentVolumeClaim' && request.operation == 'CREATE'
    - name: deletesPVC
      expression: request.kind.kind == 'PersistentVolumeClaim' && request.operation == 'DELETE'
  validations:
    - expression: >-
        !variables.writesPV || dyn(object).spec.?csi.?driver.orValue('').endsWith('rbd.csi.ceph.com')
      reason: Forbidden
      message: the volume agent may only write PVs of Ceph's RBD CSI driver
    - expression: >-
        !variables.writesPV || dyn(object).spec.persistentVolumeReclaimPolicy == 'Retain'
      reason: Forbidden
      message: the volume agent may only write PVs with the reclaim policy Retain
    - expression: >-
        !variables.writesPV || dyn(object).metadata.?annotations[?'rook-clusterset.io/snapshot-interval'].hasValue()
      reason: Forbidden
      message: the volume agent may only write protected PVs, which have the annotation rook-clusterset.io/snapshot-interval
    - expression: >-
        !variables.createsPVC || ['rook-clusterset.io/protect', 'rook-clusterset.io/standby'].exists(label,
        dyn(namespaceObject).metadata.?labels[?label].orValue('') == 'true')
      reason: Forbidden
      message: the volume agent may only create PVCs in a namespace with the label rook-clusterset.io/protect=true or rook-clusterset.io/standby=true
    # Without volumeName, the provisioner would create a new volume.
    - expression: >-
        !variables.createsPVC || dyn(object).spec.?volumeName.orValue('') != ''
      reason: Forbidden
      message: the volume agent may only create PVCs that name their PV in spec.volumeName
    - expression: >-
        !variables.deletesPVC || dyn(oldObject).metadata.?annotations[?'rook-clusterset.io/released'].hasValue()
      reason: Forbidden
      message: the volume agent may only delete PVCs with the annotation rook-clusterset.io/released
    # Rook takes its settings from ConfigMaps in the same namespace, and some of them don't have to exist.
    - expression: request.kind.kind != 'ConfigMap' || request.name == 'rook-clusterset-volume-locks'
      reason: Forbidden
      message: the volume agent may only create the ConfigMap rook-clusterset-volume-locks
---
# Flux, Argo CD and Helm can delete a standby PVC and create it again, which would give it an empty volume. This policy refuses the new PVC.
# The agent or a failover then creates it for the copy, and the tool adopts it. Refusing the deletion instead would leave a Helm release stuck.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-standby-claims
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
spec:
  # It sees the writes of all clients, so an error of its own must not block them.
  failurePolicy: Ignore
  paramKind:
    apiVersion: rook-clusterset.io/v1alpha1
    kind: StandbyClaims
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [persistentvolumeclaims]
        operations: [CREATE]
        scope: "*"
  matchConditions:
    - name: gets-a-new-volume
      expression: object.spec.?volumeName.orValue('') == ''
  variables:
    - name: copy
      expression: params.?volumes[?(request.namespace + '/' + object.metadata.name)].orValue('')
  validations:
    - expression: variables.copy in ['', object.metadata.?annotations[?'rook-clusterset.io/replaces'].orValue('')]
      reason: Forbidden
      message: this PVC would get an empty volume in place of its mirrored copy
      messageExpression: >-
        'this PVC would get an empty volume in place of its mirrored copy, PersistentVolume ' + variables.copy +
        '. Try again when the volume agent or a failover has created the PVC for that copy. To start with an empty volume on purpose, ' +
        'give the PVC the annotation rook-clusterset.io/replaces: ' + variables.copy
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-agent
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-agent
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-standby-claims
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-standby-claims
  paramRef:
    name: rook-clusterset-agent
    namespace: "rook-ceph"
    parameterNotFoundAction: Allow
  validationActions: [Deny]
