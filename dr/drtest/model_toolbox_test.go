package drtest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

var errNoImage = rbd.Error{Message: "no such image", Number: rbd.NotFound}

// Run answers a command that an admin runs in the toolbox.
func (s *modelSite) Run(_ context.Context, _ []byte, command ...string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	answer, err := s.rbd(command[1:])
	return []byte(encode(answer)), err
}

// Call answers a request for the script of package rbd.
func (s *modelSite) Call(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	answer, err := s.script(ctx, request)
	if _, isFailure := errors.AsType[rbd.Error](err); err != nil && !isFailure {
		err = rbd.Error{Message: err.Error()}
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
		i := s.create(name, size<<10/objectSize)
		i.DataPool = flags["--data-pool"]
		if strings.Contains(flags["--image-feature"], "exclusive-lock") {
			i.Features = []string{"exclusive-lock"}
		}
		if features := flags["--image-feature"]; features != "" && !strings.Contains(features, "object-map") {
			i.mapState = rbd.AbsentMap
		}
		return "", nil
	case name == "":
		return s.poolCommand(verb, cmp.Or(flags["--image"], "-"), values)
	}
	name, _, _ = strings.Cut(name, "@")
	i := s.open(name)
	if i == nil {
		return nil, errNoImage
	}
	if action, isAboutMetadata := strings.CutPrefix(verb, "image-meta "); isAboutMetadata {
		return i.imageMeta(action, values)
	}
	return "", s.change(verb, i, flags)
}

func (s *modelSite) poolCommand(verb, image string, values []string) (any, error) {
	level := rbd.Schedule{Pool: "pool", Namespace: "", Image: image}
	if image == "-" {
		level.Namespace = "-"
	}
	n := slices.IndexFunc(s.schedules, func(other rbd.Schedule) bool { return other.Image == image })
	switch verb {
	case "mirror pool info pool":
		peer := rbd.MirrorPeer{Site: s.peer.name, Direction: cmp.Or(s.direction, rbd.SendsAndReceives)}
		if s.peer.access != nil && !s.peer.access.HasOwnKey("pool") {
			peer.User = rbd.SharedPeerUser
		}
		return rbd.MirrorPool{Mode: "image", Site: s.name, Peers: []rbd.MirrorPeer{peer}}, nil
	case "mirror pool info plain":
		return rbd.MirrorPool{Mode: "disabled"}, nil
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
		item := rbd.ScheduleItem{Interval: rbd.ParseInterval(values[0]).String()}
		if len(values) > 1 {
			item.StartTime = values[1]
		}
		s.schedules[n].Items = append(s.schedules[n].Items, item)
	case "mirror snapshot schedule remove":
		s.schedules[n].Items = slices.DeleteFunc(s.schedules[n].Items, func(item rbd.ScheduleItem) bool {
			return len(values) == 0 || item.Interval == values[0] && item.StartTime == strings.Join(values[1:], "")
		})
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

func (s *modelSite) peerAccess() rbd.PeerAccess {
	switch {
	case s.access != nil:
		return *s.access
	case s.isClosed:
		return rbd.PeerAccess{}
	}
	return accessByConnect("data")
}

// accessByConnect is the state after connect, with the way back open.
func accessByConnect(dataPools ...string) rbd.PeerAccess {
	return rbd.PeerAccess{
		OSDCaps:      map[string]string{"client." + rbd.PeerClient("pool"): rbd.PeerCaps("pool", dataPools)["osd"]},
		SendingPools: []string{"pool"}, HasSharedUser: true,
	}
}

func (s *modelSite) describe(i *modelImage) rbd.Image {
	if i == nil {
		return rbd.Image{}
	}
	found := i.Image
	found.Report, found.Restrictions = rbd.Report{}, i.restrictions()
	if i.IsMirrored() && !i.IsPrimary() {
		found.Report = s.reportOf(i)
	}
	if i.IsHalfCopied() {
		found.Progress = uint64(i.copied)
	}
	return found
}

func (s *modelSite) reportOf(i *modelImage) rbd.Report {
	status := i.Report
	if other := s.peer.images[i.name]; other != nil {
		heard := other.Report
		if heard.Site = s.peer.name; s.isCut && time.Since(s.cutAt) > 30*time.Second {
			heard.State = strings.Replace(heard.State, "up+", "down+", 1)
		}
		status.Peers = []rbd.Report{heard}
	}
	return status
}

func (s *modelSite) change(verb string, i *modelImage, flags map[string]string) error {
	newest := i.Newest()
	switch verb = strings.TrimPrefix(verb, "mirror image "); {
	case verb == "enable":
		i.Mirroring.State, i.Mirroring.Mode, i.Mirroring.GlobalID = "enabled", "snapshot", i.ID
		s.setPrimary(i, true)
	case verb == "promote" && newest.Namespace.State == "demoted" && newest.Namespace.Complete:
		s.setPrimary(i, true)
	case verb == "resync" && !i.IsPrimary():
		i.needsResync = true
	case i.IsMirrored() && !i.IsPrimary():
		return fmt.Errorf("%s: the image is not primary", verb)
	case verb == "snapshot":
		s.snapshot(i, "primary", "primary")
	case verb == "demote":
		s.setPrimary(i, false)
	case verb == "snap create":
		i.UserSnapshots = append(i.UserSnapshots, rbd.UserSnapshot{ID: s.next(), Name: "backup"})
	case verb == "resize":
		size, _ := strconv.Atoi(strings.TrimSuffix(flags["--size"], "K"))
		i.resize(size << 10 / objectSize)
	case verb == "rm", verb == "trash mv":
		delete(s.images, i.name)
		s.removed = append(s.removed, i.name)
		if verb == "trash mv" {
			s.deletions[i.name] = append(s.deletions[i.name], rbd.Deletion{ID: i.ID, Moved: time.Now().UTC()})
		}
	case verb == "disable":
		// rbd-mirror deletes the copy.
		i.Mirroring, i.Snapshots = rbd.Image{}.Mirroring, nil
	default:
		return errors.New("unknown command " + verb)
	}
	return nil
}

// script has the operations that don't need an image.
func (s *modelSite) script(ctx context.Context, request rbd.Request) (any, error) {
	// The first three words are the operation, the pool and the first argument.
	words, args := strings.Split(request.String()+"   ", " "), request.Args
	switch name := words[2]; request.Operation {
	case "command":
		answer, err := s.rbd(strings.Fields(request.String())[2:])
		return encode(answer), err
	case "pool_id":
		return map[string]int{"east": 1, "west": 2}[s.name], nil
	case "preflight":
		last := len(s.versions) - 1
		return map[string]any{
			"daemons": s.versions[:max(last, 1)], "client": s.versions[last], "python": "3.9.23", "missing": s.missing,
		}, nil
	case "can_take_sets":
		return !s.hasOldLibrary, nil
	case "take_set":
		return s.takeSet(args[0].([]rbd.SetMember))
	case "is_way_back_closed":
		return s.isClosed, nil
	case "transport":
		return s.transport, nil
	case "peer_access":
		return s.peerAccess(), nil
	case "peers_are_gone":
		return s.isCut, nil
	case "blocklist":
		s.blocklist = append(s.blocklist, args[0].([]string)...)
	case "data_pool_for":
		if name == "" {
			return "", nil
		}
		return s.dataPool, nil
	case "describe":
		return s.describe(s.open(name)), nil
	case "schedule":
		return s.poolCommand("mirror snapshot schedule "+name, words[3], words[4:6])
	case "omap":
		found := map[string]string{}
		for _, key := range args[1].([]string) {
			if value, exists := s.omaps[name][key]; exists {
				found[key] = value
			}
		}
		return found, nil
	case "whole_omap":
		return s.omaps[name], nil
	case "pool_space":
		return rbd.Space{DataPool: name, Available: s.available, Capacity: s.capacity}, nil
	case "replaying":
		var replaying []string
		for _, i := range s.images {
			if i.Report.State == rbd.Replaying {
				replaying = append(replaying, i.ID)
			}
		}
		return replaying, nil
	case "image_versions":
		versions := map[string]string{}
		for name, i := range s.images {
			if i.IsMirrored() {
				versions[name] = encode([]any{i.ID, i.Size, i.Features, i.Mirroring, i.Snapshots, i.metadata})
			}
		}
		return versions, nil
	case "set_omap":
		s.omaps[name] = labels.Merge(s.omaps[name], args[1].(map[string]string))
		maps.DeleteFunc(s.omaps[name], func(_, value string) bool { return value == "" })
	case "remove_object":
		delete(s.omaps, name)
	case "images":
		images := []rbd.MirroredImage{}
		for name, i := range s.images {
			if i.IsMirrored() {
				images = append(images,
					rbd.MirroredImage{Name: name, GlobalID: i.Mirroring.GlobalID, IsPrimary: i.IsPrimary()})
			}
		}
		return images, nil
	case "image_ids":
		ids := map[string]string{}
		for name, i := range s.images {
			ids[name] = i.ID
		}
		return ids, nil
	case "deletions":
		return s.deletionsOf(name), nil
	case "delete_delay":
		return s.delay, nil
	case "saved":
		return cmp.Or(s.open(name), &modelImage{}).saved, nil
	case "remove_image":
		return nil, s.removeImage(name)
	case "delete_copy":
		return nil, s.deleteCopy(name, words[3])
	case "trash":
		return s.listTrash(name), nil
	case "describe_deleted", "compare_deleted", "copy_for_undeletion", "undelete":
		return s.undeletion(request.Operation, args)
	case "set_restrictions":
		return nil, s.setRestrictions(name, args[1].(rbd.Restrictions))
	case "reveal":
		delete(s.aliases, words[3])
	case "mirror", "metadata":
		return s.onImage(ctx, request.Operation, s.open(args[1].(string)), args[:1])
	default:
		return s.onImage(ctx, request.Operation, s.open(name), args[1:])
	}
	return nil, nil
}

func (s *modelSite) onImage(ctx context.Context, operation string, i *modelImage, args []any) (any, error) {
	if i == nil {
		return nil, errNoImage
	}
	switch operation {
	case "report":
		return s.reportOf(i), nil
	case "descendants":
		return s.descendantsOf(i), nil
	case "await_schedule", "note_differences":
		return nil, nil
	case "clients":
		clients := []rbd.Client{}
		if i.isOpen {
			clients = append(clients, rbd.Client{
				Name: "client.7", Address: fmt.Sprint("192.0.2.2:0/", s.restarts+1), Watch: s.restarts, IsMirror: true,
			})
		}
		if i.hasClient {
			clients = append(clients, rbd.Client{Name: "client.77"})
		}
		return clients, nil
	case "mirror":
		return nil, s.change(args[0].(string), i, nil)
	case "metadata":
		return i.metadata, nil
	case "set_metadata":
		i.metadata[args[0].(string)] = args[1].(string)
		maps.DeleteFunc(i.metadata, func(_, value string) bool { return value == "" })
	case "space":
		return rbd.Space{Used: i.Size, DataPool: "pool", Available: s.available}, nil
	case "changed":
		return !slices.Equal(i.head, i.contents[args[0].(uint64)]), nil
	case "free_space":
		return rbd.Space{DataPool: "pool", Available: s.available}, nil
	case "object_map":
		return i.describeMap(), nil
	case "object_versions":
		return i.versions(args[0].(uint64), args[1].(int64), args[2].(int64))
	case "checksums", "block_sums", "holes":
		return i.readObjects(operation, args)
	case "rolled_back":
		return i.rolledBack >= args[1].(int64), nil
	case "rewrite":
		for _, extent := range args[0].([]rbd.Extent) {
			for number := extent.Offset / objectSize; number < (extent.Offset+extent.Length)/objectSize; number++ {
				i.head[number] = s.object(i.head[number].label)
			}
		}
	case "compare":
		return i.compare(args[0].(uint64), args[1].(uint64)), nil
	case "save":
		target := s.create(args[0].(string), 0)
		target.saved = new(args[1].(rbd.Saved))
		target.head = slices.Clone(i.contents[target.saved.Snapshot])
		if target.saved.Point != nil {
			target.parent = i
		}
	case "has_kept_data":
		return i.hasData(s.images[args[0].(string)].contents[args[1].(uint64)]), nil
	case "clone":
		_, err := s.clone(i, args[0].(uint64), args[1].(string))
		return nil, err
	case "keep":
		return s.keep(i, args[0].(uint64), args[1].(string))
	case "grow":
		i.resize(max(len(i.head), int(args[0].(int64)/objectSize)))
	case "flatten":
		i.Parent, i.OpFeatures, i.parent = nil, nil, nil
	case "hide":
		s.aliases[args[0].(string)] = i.name
	case "promote_by_force":
		expected := rbd.Snapshot{ID: args[0].(uint64)}
		expected.Namespace.Complete = args[1].(bool)
		return nil, s.promoteByForce(ctx, i, expected)
	case "end_promotion":
		i.Features = nil
	case "replace_snapshots":
		i.Snapshots = nil
		s.snapshot(i, "primary", "primary")
	case "restore":
		source := s.images[args[0].(string)]
		if source.saved.Point != nil {
			s.restorePoint(i, source.head)
			break
		}
		i.head, i.Snapshots = slices.Clone(source.head), nil
		i.resize(int(source.saved.Size / objectSize))
		s.snapshot(i, "primary", "primary")
		source.saved = nil
	default:
		return nil, errors.New("unknown operation " + operation)
	}
	return nil, nil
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

// readObjects answers the requests of a comparison. Each object is one block.
func (i *modelImage) readObjects(operation string, args []any) (any, error) {
	objects, err := i.objectsAt(args[0].(uint64))
	if err != nil {
		return nil, err
	}
	found := map[int]any{}
	for number, o := range objects {
		switch n := int64(number); {
		case !slices.Contains(args[1].([]int64), n):
		case operation == "holes" && o.version == 0:
			found[number] = []byte{1}
		case operation == "holes":
			found[number] = []byte{0}
		case operation == "block_sums" && o.label == "":
			found[number] = make([]byte, 8)
		case operation == "block_sums":
			sum := sha256.Sum256([]byte(o.label))
			found[number] = sum[:8]
		case o.version != 0:
			found[number] = "sum of " + o.label
		}
	}
	return found, nil
}
