package volume

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/client-go/util/exec"

	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

var errNoImage = exec.CodeExitError{Err: errors.New("no such image"), Code: notFound}

// Run answers a command of the toolbox.
func (s *modelSite) Run(ctx context.Context, _ []byte, command ...string) ([]byte, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if command[0] == "env" {
		command = command[2:]
	}
	var answer any
	var err error
	switch command[0] {
	case "rados":
		return []byte("watcher=10.0.0.1:0/1 client.7 cookie=1\n"), nil
	case "timeout":
		ctx, cancel := context.WithTimeout(ctx, time.Duration(parseID(command[1]))*time.Second)
		defer cancel()
		i := s.open(strings.TrimPrefix(command[len(command)-1], "pool/"))
		err = s.promoteByForce(ctx, i, i.lastCopy())
	case "python3":
		answer, err = s.script(ctx, command[2], append(command[4:], "", ""))
	default:
		answer, err = s.rbd(command[1:])
	}
	return []byte(encode(answer)), err
}

// rbd splits the arguments into the subcommand, the image and what follows it.
func (s *modelSite) rbd(args []string) (any, error) {
	var words, values []string
	name, flags := "", map[string]string{}
	for _, arg := range args {
		flag, value, _ := strings.Cut(arg, "=")
		switch {
		case strings.HasPrefix(arg, "--"):
			flags[flag] = value
		case strings.HasPrefix(arg, "pool/"):
			name = strings.TrimPrefix(arg, "pool/")
		case name != "" || flags["--pool"] != "":
			values = append(values, arg)
		default:
			words = append(words, arg)
		}
	}
	verb := strings.Join(words, " ")
	switch {
	case verb == "create":
		size, _ := strconv.Atoi(strings.TrimSuffix(flags["--size"], "K"))
		return s.create(name, size<<10/objectSize).ID, nil
	case name == "":
		return s.poolCommand(verb, cmp.Or(flags["--image"], "-"), values)
	}
	name, _, _ = strings.Cut(name, "@")
	i := s.open(name)
	if i == nil {
		return nil, errNoImage
	}
	if answer := s.query(verb, i); answer != nil {
		return answer, nil
	}
	return "", s.change(verb, i, flags, values)
}

func (s *modelSite) poolCommand(verb, image string, values []string) (any, error) {
	level := schedule{Pool: "pool", Namespace: "", Image: image}
	if image == "-" {
		level.Namespace = "-"
	}
	n := slices.IndexFunc(s.schedules, func(other schedule) bool { return other.Image == image })
	switch verb {
	case "mirror pool info pool":
		peer := mirrorPeer{Site: s.peer.name, Direction: cmp.Or(s.direction, "rx-tx")}
		return mirrorPool{Mode: "image", Site: s.name, Peers: []mirrorPeer{peer}}, nil
	case "mirror pool info plain":
		return mirrorPool{Mode: "disabled"}, nil
	case "mirror pool status pool":
		if s.isCut {
			return json.RawMessage(`{"daemons":[{"callouts":["unable to connect to remote cluster"]}]}`), nil
		}
		return struct{}{}, nil
	case "mirror snapshot schedule ls":
		return s.schedules, nil
	case "mirror snapshot schedule add":
		if n < 0 {
			n, s.schedules = len(s.schedules), append(s.schedules, level)
		}
		s.schedules[n].Items = append(s.schedules[n].Items, scheduleItem{Interval: parseInterval(values[0]).String()})
	case "mirror snapshot schedule remove":
		s.schedules[n].Items = slices.DeleteFunc(s.schedules[n].Items,
			func(item scheduleItem) bool { return len(values) == 0 || item.Interval == values[0] })
	case "config pool remove pool " + rbd.DeleteDelayOption:
		s.delay = rbd.DeleteDelay{}
	default:
		_, err := fmt.Sscanf(verb, "config pool set pool "+rbd.DeleteDelayOption+" %d", &s.delay.Seconds)
		if err != nil {
			return nil, errors.New("unknown command " + verb)
		}
		s.delay.IsSet = true
	}
	return "", nil
}

// query returns nil unless the command only reads.
func (s *modelSite) query(verb string, i *modelImage) any {
	switch verb {
	case "info":
		return i.image
	case "image-meta list":
		return i.metadata
	case "snap ls":
		listed := slices.Clone(i.snapshots)
		for _, id := range i.userSnapshots {
			user := snapshot{ID: id}
			user.Namespace.Type = "user"
			listed = append(listed, user)
		}
		return listed
	case "mirror image status":
		status := i.report
		if other := s.peer.images[i.name]; other != nil {
			heard := other.report
			if heard.Site = s.peer.name; s.isCut && time.Since(s.cutAt) > 30*time.Second {
				heard.State = strings.Replace(heard.State, "up+", "down+", 1)
			}
			status.Peers = []report{heard}
		}
		return status
	case "status":
		watchers := []watcher{}
		if i.isOpen {
			watchers = append(watchers, watcher{Client: 7})
		}
		if i.hasClient {
			watchers = append(watchers, watcher{Client: 77})
		}
		return map[string]any{"watchers": watchers}
	}
	return nil
}

func (s *modelSite) change(verb string, i *modelImage, flags map[string]string, values []string) error {
	newest := i.newest()
	switch verb = strings.TrimPrefix(verb, "mirror image "); {
	case verb == "enable":
		i.Mirroring.State, i.Mirroring.Mode, i.Mirroring.GlobalID = "enabled", "snapshot", i.ID
		s.setPrimary(i, true)
	case verb == "promote" && newest.Namespace.State == "demoted" && newest.Namespace.Complete:
		s.setPrimary(i, true)
	case verb == "resync" && !i.isPrimary():
		i.needsResync = true
	case i.isMirrored() && !i.isPrimary():
		return fmt.Errorf("%s: the image is not primary", verb)
	case verb == "snapshot":
		s.snapshot(i, "primary", "primary")
	case verb == "demote":
		s.setPrimary(i, false)
	case verb == "snap create":
		i.userSnapshots = append(i.userSnapshots, s.next())
	case verb == "resize":
		size, _ := strconv.Atoi(strings.TrimSuffix(flags["--size"], "K"))
		i.resize(size << 10 / objectSize)
	case verb == "image-meta set":
		i.metadata[values[0]] = values[1]
	default:
		return errors.New("unknown command " + verb)
	}
	return nil
}

func parseID(text string) uint64 {
	id, _ := strconv.ParseUint(text, 10, 64)
	return id
}

// script has the operations of package rbd.
func (s *modelSite) script(ctx context.Context, operation string, args []string) (any, error) {
	i := s.open(args[0])
	switch operation {
	case "images":
		images := []rbd.MirroredImage{}
		for name, i := range s.images {
			if i.isMirrored() {
				images = append(images,
					rbd.MirroredImage{Name: name, GlobalID: i.Mirroring.GlobalID, IsPrimary: i.isPrimary()})
			}
		}
		return images, nil
	case "delete_delay":
		return s.delay, nil
	case "saved":
		return cmp.Or(i, &modelImage{}).saved, nil
	case "remove_image":
		delete(s.images, args[0])
		return "", nil
	case "reveal":
		delete(s.aliases, args[1])
		return "", nil
	}
	if i == nil {
		return nil, errNoImage
	}
	switch operation {
	case "space":
		return rbd.Space{Used: i.Size, DataPool: "pool", Available: s.available}, nil
	case "changed":
		return !slices.Equal(i.head, i.contents[parseID(args[1])]), nil
	case "compare":
		return i.compare(parseID(args[1]), parseID(args[2])), nil
	case "save":
		target := s.create(args[1], 0)
		err := json.Unmarshal([]byte(args[2]), &target.saved)
		target.head = slices.Clone(i.contents[target.saved.Snapshot])
		return "", err
	case "hide":
		s.aliases[args[1]] = args[0]
	case "promote":
		expected := snapshot{ID: parseID(args[1])}
		expected.Namespace.Complete = args[2] == "true"
		return "", s.promoteByForce(ctx, i, expected)
	case "end_promotion":
		i.Features = nil
	case "replace_snapshots":
		i.snapshots = nil
		s.snapshot(i, "primary", "primary")
	case "restore":
		source := s.images[args[1]]
		i.head, i.snapshots = slices.Clone(source.head), nil
		i.resize(int(source.saved.Size / objectSize))
		s.snapshot(i, "primary", "primary")
		source.saved = nil
	default:
		return nil, errors.New("unknown operation " + operation)
	}
	return "", nil
}

func (i *modelImage) compare(complete, incomplete uint64) (c rbd.Comparison) {
	before := append(slices.Clone(i.contents[complete]), make([]object, len(i.head))...)
	for number, o := range i.contents[incomplete] {
		c.CompleteHasData = c.CompleteHasData || before[number] != object{}
		c.HeadDiffers = c.HeadDiffers || o != i.head[number]
		switch {
		case o == before[number]:
		case o == object{} || o.modified == i.began:
			c.ChangedAtUnknownTime = true
		case o.modified < i.began:
			c.ChangedBeforeCopy = true
		default:
			c.ChangedDuringCopy = true
		}
	}
	return c
}
