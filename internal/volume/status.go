package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
)

// answerTimeout is the time after which a cluster counts as down.
const answerTimeout = 20 * time.Second

// Status is the state of one volume.
type Status struct {
	Claim string `json:"claim"`
	// Image is POOL/NAME.
	Image string `json:"image,omitempty"`
	// Primary has the clusters that answer and have a primary image.
	Primary []string `json:"primary"`
	// CopyIn is the cluster with the newest complete copy, and Copy the time of its data. Both are empty without one.
	CopyIn string    `json:"copyIn,omitempty"`
	Copy   *DataTime `json:"copy,omitempty"`
	// Problems is empty if the volume is protected.
	Problems []string `json:"problems"`
}

// side is what one cluster has of the selected volumes.
type side struct {
	name   string
	copies map[string]*replica
	// errors has the volumes that could not be read, and err is set if the whole cluster could not.
	errors map[string]error
	err    error
}

// ReadStatus returns the state of the selected volumes, sorted by name. It fails only if neither cluster answers. It
// omits claims of other storage, unless they are named.
func ReadStatus(ctx context.Context, a, b Cluster, s Selection) ([]Status, error) {
	var sides [2]side
	var running sync.WaitGroup
	for i, cluster := range []Cluster{a, b} {
		running.Go(func() { sides[i] = readSide(ctx, cluster, s) })
	}
	running.Wait()
	if sides[0].err != nil && sides[1].err != nil {
		return nil, errors.Join(sides[0].err, sides[1].err)
	}
	names := sets.New(s.Names...)
	for _, found := range sides {
		for name := range found.copies {
			if !errors.Is(found.errors[name], errNotRBD) {
				names.Insert(name)
			}
		}
	}
	var states []Status
	for _, name := range sets.List(names) {
		states = append(states, statusOf(name, sides))
	}
	return states, nil
}

func readSide(ctx context.Context, cluster Cluster, s Selection) side {
	listCtx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	copies, err := cluster.claims(listCtx, s)
	found := side{name: cluster.Name, copies: map[string]*replica{}, errors: map[string]error{}, err: err}
	// Without this, each volume would wait for a Ceph that is down.
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	results := each(copies, func(c *replica) error {
		limit := time.AfterFunc(answerTimeout, func() { giveUp(fmt.Errorf("%s does not answer", cluster.Name)) })
		defer limit.Stop()
		if err := c.examine(ctx); err != nil {
			return cmp.Or(context.Cause(ctx), err)
		}
		return nil
	})
	for i, c := range copies {
		found.copies[c.name()] = c
		found.errors[c.name()] = errors.Unwrap(results[i])
	}
	return found
}

// examine reads a volume, and returns the first problem that its own cluster shows.
func (c *replica) examine(ctx context.Context) error {
	if err := c.resolve(ctx); err != nil {
		return err
	}
	if err := cmp.Or(c.read(ctx), c.checkMirrored()); err != nil {
		return err
	}
	if c.pv.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain {
		return refuse("the deletion of the claim in %s can delete both images: run volume protect", c.cluster.Name)
	}
	if !c.image.isPrimary() {
		if c.image.report.State != replaying {
			return refuse("rbd-mirror in %s reports %s", c.cluster.Name, c.image.report)
		}
		return nil
	}
	if err := c.checkWritable(); err != nil {
		return err
	}
	isScheduled, err := c.isScheduled(ctx)
	if err == nil && !isScheduled {
		return refuse("no schedule in %s takes snapshots of it: run volume protect", c.cluster.Name)
	}
	return err
}

func statusOf(name string, sides [2]side) Status {
	s := Status{Claim: name, Problems: []string{}}
	note := func(err error) {
		if err != nil {
			s.Problems = append(s.Problems, err.Error())
		}
	}
	var copies [2]*replica
	for i, found := range sides {
		note(cmp.Or(found.err, found.errors[name]))
		if copies[i] = found.copies[name]; copies[i] == nil {
			copies[i] = &replica{}
			if found.err == nil {
				note(refuse("%s has no such claim: run volume protect", found.name))
			}
		}
	}
	s.Primary = primariesOf(copies[:]...)
	if p := (pair{copies[0], copies[1]}); p.from.image.isMirrored() && p.to.image.isMirrored() {
		if err := p.checkSameData(); err != nil {
			note(err)
			return s
		}
		note(p.checkNotSplit())
		if len(s.Primary) == 0 {
			note(refuse("it is primary in neither cluster: finish with volume failover"))
		}
	}
	for i, c := range copies {
		if c.imageName != "" {
			s.Image = c.spec()
		}
		switch at := c.image.dataTime(copies[1-i].image); {
		case !c.image.isMirrored(), c.image.isPrimary():
		case at == nil:
			note(refuse("%s has no complete copy", c.cluster.Name))
		case s.Copy == nil || at.Time.Before(s.Copy.Time):
			// If neither image is primary, the newer one is the original.
			s.CopyIn = c.cluster.Name
			s.Copy = at
		}
	}
	return s
}
