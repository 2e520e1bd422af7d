package advice

// The commands that a message can contain. Each function takes one value for each %s.
var (
	Check    = define(inCluster, "kubectl rook-clusterset check -n %s")
	CheckPre = define(inCluster, "kubectl rook-clusterset check --pre")
	Plan     = define(inCluster, "kubectl rook-clusterset plan -n %s")
	Status   = define(inCluster, "kubectl rook-clusterset status -n %s")

	Get         = define(inCluster, "kubectl -n %s get %s")
	GetClusters = define(inCluster, "kubectl get cephclusters -A")
	Describe    = define(inCluster, "kubectl -n %s describe %s")
	// DescribeReplicaSets takes the name of a Deployment. kubectl only matches a prefix if it is a separate argument.
	DescribeReplicaSets = define(inCluster, "kubectl -n %s describe replicaset %s-")
	// ReadinessLog needs --tail, because kubectl only prints ten lines of each pod that it finds with a selector.
	ReadinessLog = define(inCluster,
		"kubectl -n %s logs -l app.kubernetes.io/name=rook-clusterset --tail=-1 | grep readiness")

	LabelNamespace    = declare("kubectl label namespace %s --overwrite %s=%s", labelNamespace)
	AnnotateNamespace = declare("kubectl annotate namespace %s --overwrite %s=%s", annotateNamespace)
	EnableSuspended   = declare(
		"kubectl label namespace %s --overwrite "+migrateLabel+"=false "+enabledLabel+"=true", enableSuspended)
	ResumeRook  = storable("kubectl -n %s label cephcluster %s ceph.rook.io/do-not-reconcile-")
	StartDaemon = define(inCluster, "kubectl -n %s scale deployment %s --replicas=1")
	ReturnOSDs  = storable(
		"kubectl -n %s annotate deployment -l 'app=rook-ceph-osd,ceph-osd-id in (%s)' " +
			"--overwrite rook-clusterset.io/asked=pod-ip")
	UnannotateApp = define(inCluster, "kubectl -n %s annotate service -l app=%s %s-")
	// TouchService lets the shell choose the value, because only a new one updates the Service.
	TouchService = define(inCluster,
		`kubectl -n %s annotate service %s --overwrite rook-clusterset.io/repair=$(date -Iseconds)`)

	DeletePod       = define(inCluster, "kubectl -n %s delete pod %s")
	DeleteDaemon    = define(inCluster, "kubectl -n %s delete deployment %s")
	DeleteMonBudget = define(inCluster, "kubectl -n %s delete poddisruptionbudget rook-clusterset-mons")
	DeleteAddresses = storable("kubectl -n %s delete cephclusteraddresses %s")
	DeleteManaged   = define(inCluster, "kubectl -n %s delete %s -l rook-clusterset.io/managed=true")
	DeleteWebhooks  = define(inCluster, "kubectl delete mutatingwebhookconfiguration rook-clusterset")

	DeleteAgentUser   = define(inCluster, "kubectl -n %s delete cephclient rook-clusterset-agent")
	DeleteAgentReader = define(inCluster, "kubectl -n %s delete cephclient rook-clusterset-agent-reader")
	DeleteAgentSecret = define(inCluster, "kubectl -n %s delete secret rook-clusterset-agent-peer")

	MirrorPool = declare(
		`kubectl -n %s patch cephblockpool %s --type merge -p '{"spec":{"mirroring":{"enabled":true,"mode":"image"}}}'`,
		mirrorPool)
	// CreateRBDMirror uses create, which unlike apply can't change a daemon that exists.
	CreateRBDMirror = define(inCluster, `echo '{"apiVersion":"ceph.rook.io/v1","kind":"CephRBDMirror",`+
		`"metadata":{"name":"mirror"},"spec":{"count":1}}' | kubectl -n %s create -f -`)

	// SuspendFlux names a field manager, because a parent Kustomization would remove a field that kubectl owns.
	SuspendFlux = define(inCluster,
		`kubectl -n %s patch %s %s --field-manager=flux-client-side-apply --type merge -p '{"spec":{"suspend":true}}'`)
	// SuspendArgoCD only adds a field, which a parent Application keeps. The skip-reconcile annotation isn't enough,
	// because Argo CD 3.4 still runs a reconcile that it has already scheduled.
	SuspendArgoCD = define(inCluster, "kubectl -n %s patch applications.argoproj.io %s --type merge "+
		`-p '{"spec":{"syncPolicy":{"automated":{"enabled":false}}}}'`)

	DiagnoseSubmariner = define(inCluster, "subctl diagnose all")
	ShowConnections    = define(inCluster, "subctl show connections")

	StatusOfPeer    = define(inPeer, "kubectl rook-clusterset status -A")
	AddressesOfPeer = define(inPeer, "kubectl get service,globalingressip -A")

	ResyncImage = define(inToolbox, "rbd mirror image resync %s")
	// RemoveLock takes the POOL/NAME of an image.
	RemoveLock = define(inToolbox, "rbd feature disable %s exclusive-lock")
)
