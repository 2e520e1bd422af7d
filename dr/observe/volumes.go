package observe

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Volumes observes the volumes that Find has returned, in the same order. It never fails, because a failed request only
// leaves its own part of an observation unknown.
func Volumes(ctx context.Context, found []*volume.Volume) []*Observation {
	var all []*Observation
	for _, v := range found {
		o := newObservation(v)
		readRefusal(ctx, o)
		all = append(all, o)
	}
	protected := onlyProtected(all)
	_ = volume.ForEach(protected, func(o *Observation) error {
		readImages(ctx, o)
		return nil
	})
	readLinks(ctx, protected)
	namesakes := byClaimName(found)
	_ = volume.ForEach(protected, func(o *Observation) error {
		readRest(ctx, o, namesakes[o.Key])
		return nil
	})
	return all
}

func byClaimName(volumes []*volume.Volume) map[types.NamespacedName][]*volume.Volume {
	return volume.GroupBy(volumes, func(v *volume.Volume) types.NamespacedName { return v.Key })
}

func onlyProtected(all []*Observation) []*Observation {
	return volume.Filter(all, func(o *Observation) bool { return volume.IsProtected(o.Volume) })
}

// readImages reads the images and the agents' records of a volume through the toolboxes, and sets its Release.
func readImages(ctx context.Context, o *Observation) {
	o.Errors = append(o.Errors, PlanMissingObjects(ctx, o.Pair, ""))
	for i := range o.Sites {
		s := &o.Sites[i]
		if s.ReadErr = s.Cluster.Err; s.ReadErr != nil || s.PV == nil {
			continue
		}
		// The pool is only read once, so that not every volume waits for a Ceph cluster that is down.
		if _, s.ReadErr = PoolInfo(ctx, s.Side); s.ReadErr != nil {
			continue
		}
		s.ReadErr = ReadImage(ctx, s.Side)
		s.IsRead = s.ReadErr == nil
	}
	areBothMirrored := o.From.Image.IsMirrored() && o.To.Image.IsMirrored()
	isCopyAhead := hasEstimatedTime(o.Pair) || hasEstimatedTime(o.Reversed())
	if areBothMirrored && isCopyAhead {
		// A copy can have arrived between the two reads.
		o.Errors = append(o.Errors, RefreshPair(ctx, o.Pair))
	}
	for i := range o.Sites {
		if s := &o.Sites[i]; s.IsRead {
			readTools(ctx, s)
		}
	}
	o.Release = o.FindRelease(time.Now())
}

// hasEstimatedTime returns whether only an upper bound is known for the time of the receiving image's data. That is
// usually because the sending image was read before it had the snapshot that has been copied.
func hasEstimatedTime(p volume.Pair) bool {
	at := p.To.Image.DataTime(p.From.Image)
	return !p.To.Image.IsPrimary() && at != nil && at.IsUpperBound
}

// agentIn returns what an agent's omap says about an image. A record from before the image has changed its role
// doesn't count.
func agentIn(stored records.Omap, name string, i rbd.Image) Agent {
	agent := Agent{Heartbeat: records.Heartbeats.Lookup(stored, "")}
	if record := records.ImageIn(stored, name, i.Mirroring.GlobalID); i.IsPrimary() == (len(record.PV) > 0) {
		agent.Record = record
	}
	return agent
}

// readLinks sets IsDisconnected. A lost link concerns all images of a pool, so it only reads one report for each pool
// and direction. It takes that of the oldest copy that claims to be replaying, because the original's cluster may not
// have heard of a new one yet.
func readLinks(ctx context.Context, all []*Observation) {
	type link struct{ cluster, rookNamespace, pool string }
	byLink := map[link][]Direction{}
	for _, o := range all {
		for _, d := range o.Directions() {
			isReplaying := d.Here.IsRead && d.Here.HasCopy() && d.Here.Image.Report.State == rbd.Replaying
			if isReplaying && d.There.IsRead && d.There.Image.IsPrimary() {
				key := link{d.Here.Cluster.Name, d.Here.RookNamespace, d.Here.PoolName}
				byLink[key] = append(byLink[key], d)
			}
		}
	}
	for _, directions := range byLink {
		oldest := slices.MinFunc(directions, func(a, b Direction) int {
			return rbd.ParseTime(a.Here.Image.Created).Compare(rbd.ParseTime(b.Here.Image.Created))
		})
		sent, err := ReadReport(ctx, oldest.There.Side)
		// If the report can't be read, the age of the other copies still shows a fault.
		oldest.There.Errors = append(oldest.There.Errors, err)
		for _, d := range directions {
			d.Here.IsDisconnected = len(sent.Peers) > 0 && !sent.HasLivePeer()
		}
	}
}

// readRest completes an observation whose images have been read. It is the same for the commands and for the volume
// agent. Almost all of its requests are shared by the volumes of a pool or a namespace. namesakes are the volumes with
// the same PVC name.
func readRest(ctx context.Context, o *Observation, namesakes []*volume.Volume) {
	o.Trash = searchTrash(ctx, o.ReadSides())
	for _, d := range o.Directions() {
		if d.Here.HasAPI() && d.Here.PV != nil {
			readUsers(ctx, d)
		}
	}
	if o.Release != nil {
		readReplays(ctx, o)
		o.IsSuperseded = o.Volume.IsSuperseded(namesakes)
		return
	}

	for _, d := range o.Directions() {
		s := d.Here
		if s.HasCopy() || d.AwaitsCopy() {
			readMirror(ctx, s)
		}
		readWay(ctx, d)
		if !s.HasAPI() || !s.IsRead {
			continue
		}
		// The command doesn't require the permission to list namespaces.
		s.Namespace, _ = s.Cluster.Namespace(ctx, o.Key.Namespace)
		if s.Image.IsPrimary() {
			if schedule, err := Schedule(ctx, s.Side); s.keep(err) {
				s.Schedule = &schedule
			}
			if d.There.IsRead {
				mode, err := HiddenMode(ctx, d.Incoming().Reversed())
				s.HiddenMode = mode
				s.keep(err)
			}
			s.keep(readBlocklistedPods(ctx, s))
		} else if s.HasCopy() {
			readStandby(ctx, d)
		}
	}
	countMembers(o)
	readVerification(ctx, o)
	readReplays(ctx, o)
}

// readWay sets WayErr. Reading a pool's peers starts a process, which the volume agent saves while the copy is being
// replayed.
func readWay(ctx context.Context, d Direction) {
	isOnlyPrimary := d.Here.IsRead && d.Here.Image.IsPrimary() && !d.There.Image.IsPrimary()
	isAgent := d.Here.Cluster.IsReadOnly || d.There.Cluster.IsReadOnly
	isReplayed := d.There.Image.Report.State == rbd.Replaying
	if isOnlyPrimary && (!isAgent || !isReplayed) {
		d.Here.WayErr = CheckWayOpen(ctx, d.Incoming().Reversed())
	}
}

// keep adds the error of a request to the site, and returns whether there was none.
func (s *Site) keep(err error) bool {
	if err != nil {
		s.Errors = append(s.Errors, err)
	}
	return err == nil
}

// readUsers looks for other tools and pods that shouldn't be using the volume.
func readUsers(ctx context.Context, d Direction) {
	s := d.Here
	// The commands work without the permission to list VolumeReplications until they change a volume.
	if err := s.CheckUnmanaged(ctx); obstacle.IsRefused(err) {
		s.ManagedErr = err
	} else if err != nil {
		s.NotChecked = append(s.NotChecked, volume.Replications)
	}
	if d.There.IsRead && d.Incoming().Reversed().IsOutdated() {
		pod, err := s.RunningPod(ctx)
		s.OutdatedPod, s.Caution = pod, s.StopCaution(ctx)
		s.keep(err)
	}
}

// readMirror reads the pods of the site's rbd-mirror, or else takes the word of the site's agent for them.
func readMirror(ctx context.Context, s *Site) {
	if s.HasAPI() {
		s.MirrorState = DaemonState(ctx, s.Side)
		if _, err := LastRestart(ctx, s.Side); err == nil {
			return
		}
	}
	if s.Agent.IsSilent || !s.IsRead {
		s.NotChecked = append(s.NotChecked, volume.Restarts)
	} else if !s.HasAPI() {
		s.MirrorState = s.Agent.MirrorState
	}
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// readStandby reads what decides whether a pod could use the copy in this site, and whether the copy is safe there.
func readStandby(ctx context.Context, d Direction) {
	s := d.Here
	if chosen, err := dataPoolForCopy(ctx, d.Incoming()); s.keep(err) {
		s.DataPool = &chosen
	}
	delay, err := Once(s.Side, "delete delay of "+s.PoolName,
		func() (rbd.DeleteDelay, error) { return s.Pool().DeleteDelay(ctx, "") })
	if s.keep(s.Cluster.Unreadable("read "+rbd.DeleteDelayOption, err)) {
		s.DeleteDelay = &delay
	}
	if d.There.IsRead && d.There.Image.IsPrimary() {
		s.EncryptionErr = checkEncrypted(ctx, d.Incoming())
	}
	s.IsPoolFull = s.HasCopy() && IsPoolFull(ctx, s.Side)
	if s.PV == nil {
		return
	}

	s.Surroundings = new(surroundings(ctx, s.Side))
	if s.Surroundings.AreSecretsUnchecked {
		s.NotChecked = append(s.NotChecked, volume.Secrets)
	}
	if s.Surroundings.AreNodesUnchecked {
		s.NotChecked = append(s.NotChecked, volume.Nodes)
	}
	if s.AwaitsApplication() {
		readGuard(ctx, s)
	}
	if d.There.Image.IsPrimary() && d.There.HasPV() && s.HasPV() {
		s.Differences = s.Side.Differences(ctx, &d.There.Volume)
	}
	if d.There.HasAPI() && d.There.Image.IsPrimary() {
		s.DeploymentWarnings = s.Side.DeploymentWarnings(ctx, &d.There.Volume)
	}
}

func readVerification(ctx context.Context, o *Observation) {
	stored := map[*volume.Side]records.Omap{}
	for _, s := range o.ReadSides() {
		omap, err := Omap(ctx, s, records.Verifications.Object)
		if err != nil {
			o.Errors = append(o.Errors, err)
			continue
		}
		stored[s] = omap
	}
	for i := range o.Sites {
		readRemap(ctx, &o.Sites[i], stored[o.Sites[i].Side])
	}
	o.LastVerification, o.Checkpoint = records.VerificationsIn(stored, o.Pair, time.Now())
}
