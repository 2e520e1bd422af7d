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

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// ErrNoImage is the model's answer for an image that doesn't exist.
var ErrNoImage = rbd.Error{Message: "no such image", Number: rbd.NotFound}

// Run answers a command that an admin runs in the toolbox.
func (s *ModelSite) Run(_ context.Context, _ []byte, command ...string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	answer, err := s.rbd(command[1:])
	return []byte(Encode(answer)), err
}

// Call answers a request for the script of package rbd.
func (s *ModelSite) Call(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	answer, err := s.script(ctx, request)
	if _, isFailure := errors.AsType[rbd.Error](err); err != nil && !isFailure {
		err = rbd.Error{Message: err.Error()}
	}
	return []byte(Encode(answer)), err
}

// rbd splits the arguments into the subcommand, the image and what follows it.
func (s *ModelSite) rbd(args []string) (any, error) {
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
		i := s.Create(name, size<<10/ObjectSize)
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
		return nil, ErrNoImage
	}
	if action, isAboutMetadata := strings.CutPrefix(verb, "image-meta "); isAboutMetadata {
		return i.imageMeta(action, values)
	}
	return "", s.change(verb, i, flags)
}

func (s *ModelSite) poolCommand(verb, image string, values []string) (any, error) {
	level := rbd.Schedule{Pool: "pool", Namespace: "", Image: image}
	if image == "-" {
		level.Namespace = "-"
	}
	n := slices.IndexFunc(s.Schedules, func(other rbd.Schedule) bool { return other.Image == image })
	switch verb {
	case "mirror pool info pool":
		peer := rbd.MirrorPeer{Site: s.Peer.name, Direction: cmp.Or(s.Direction, rbd.SendsAndReceives)}
		if s.Peer.Access != nil && !s.Peer.Access.HasOwnKey("pool") {
			peer.User = rbd.SharedPeerUser
		}
		return rbd.MirrorPool{Mode: "image", Site: s.name, Peers: []rbd.MirrorPeer{peer}}, nil
	case "mirror pool info plain":
		return rbd.MirrorPool{Mode: "disabled"}, nil
	case "mirror pool status pool":
		if s.IsCut {
			return json.RawMessage(`{"daemons":[{"callouts":["unable to connect to remote cluster"]}]}`), nil
		}
		return struct{}{}, nil
	case "mirror snapshot schedule ls":
		return s.Schedules, nil
	case "mirror snapshot schedule add":
		if n < 0 {
			n, s.Schedules = len(s.Schedules), append(s.Schedules, level)
		}
		item := rbd.ScheduleItem{Interval: rbd.ParseInterval(values[0]).String()}
		if len(values) > 1 {
			item.StartTime = values[1]
		}
		s.Schedules[n].Items = append(s.Schedules[n].Items, item)
	case "mirror snapshot schedule remove":
		s.Schedules[n].Items = slices.DeleteFunc(s.Schedules[n].Items, func(item rbd.ScheduleItem) bool {
			return len(values) == 0 || item.Interval == values[0] && item.StartTime == strings.Join(values[1:], "")
		})
	case "config pool remove pool " + rbd.DeleteDelayOption:
		s.Delay = rbd.DeleteDelay{}
	default:
		_, err := fmt.Sscanf(verb, "config pool set pool "+rbd.DeleteDelayOption+" %d", &s.Delay.Seconds)
		if err != nil {
			return nil, errors.New("unknown command " + verb)
		}
		s.Delay.IsSet = true
	}
	return "", nil
}

func (s *ModelSite) peerAccess() rbd.PeerAccess {
	switch {
	case s.Access != nil:
		return *s.Access
	case s.IsClosed:
		return rbd.PeerAccess{}
	}
	return AccessByConnect("data")
}

// AccessByConnect is the state after connect, with the way back open.
func AccessByConnect(dataPools ...string) rbd.PeerAccess {
	return rbd.PeerAccess{
		OSDCaps:      map[string]string{"client." + rbd.PeerClient("pool"): rbd.PeerCaps("pool", dataPools)["osd"]},
		SendingPools: []string{"pool"}, HasSharedUser: true,
	}
}

func (s *ModelSite) describe(i *ModelImage) rbd.Image {
	if i == nil {
		return rbd.Image{}
	}
	found := i.Image
	found.Report, found.Restrictions, found.MapOptions = rbd.Report{}, i.restrictions(), i.Metadata[rbd.MapOptionsKey]
	if i.IsMirrored() && !i.IsPrimary() {
		if found.Report = s.reportOf(i); i.isOpen {
			found.Watchers = []string{fmt.Sprint("7/", s.Restarts)}
		}
	}
	found.IsAwaited = i.IsPrimary() && len(i.Snapshots) > 1 && i.received < i.Newest().ID
	if i.IsHalfCopied() {
		found.Progress = uint64(i.copied)
	}
	return found
}

func (s *ModelSite) reportOf(i *ModelImage) rbd.Report {
	status := i.Report
	if other := s.Peer.Images[i.name]; other != nil {
		heard := other.Report
		if heard.Site = s.Peer.name; s.IsCut && time.Since(s.cutAt) > 30*time.Second {
			heard.State = strings.Replace(heard.State, "up+", "down+", 1)
		}
		status.Peers = []rbd.Report{heard}
	}
	return status
}

func (s *ModelSite) change(verb string, i *ModelImage, flags map[string]string) error {
	newest := i.Newest()
	switch verb = strings.TrimPrefix(verb, "mirror image "); {
	case verb == "enable":
		i.Mirroring.State, i.Mirroring.Mode, i.Mirroring.GlobalID = "enabled", "snapshot", i.ID
		s.setPrimary(i, true)
	case verb == "promote" && newest.Namespace.State == "demoted" && newest.Namespace.Complete:
		s.setPrimary(i, true)
	case verb == "resync" && !i.IsPrimary():
		i.NeedsResync = true
	case i.IsMirrored() && !i.IsPrimary():
		return fmt.Errorf("%s: the image is not primary", verb)
	case verb == "snapshot":
		s.Snapshot(i, "primary", "primary")
	case verb == "demote":
		s.setPrimary(i, false)
	case verb == "snap create":
		s.addUserSnapshot(i, "backup")
	case verb == "resize":
		size, _ := strconv.Atoi(strings.TrimSuffix(flags["--size"], "K"))
		i.resize(size << 10 / ObjectSize)
	case verb == "rm", verb == "trash mv":
		delete(s.Images, i.name)
		s.removed = append(s.removed, i.name)
		if verb == "trash mv" {
			s.deletions[i.name] = append(s.deletions[i.name], rbd.Deletion{ID: i.ID, Moved: time.Now().UTC()})
			s.discarded = append(s.discarded, i)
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
func (s *ModelSite) script(ctx context.Context, request rbd.Request) (any, error) {
	// The first three words are the operation, the pool and the first argument.
	words, args := strings.Split(request.String()+"   ", " "), request.Args
	switch name := words[2]; request.Operation {
	case "command":
		answer, err := s.rbd(strings.Fields(request.String())[2:])
		return Encode(answer), err
	case "pool_id":
		return map[string]int{"east": 1, "west": 2}[s.name], nil
	case "preflight":
		last := len(s.Versions) - 1
		return map[string]any{
			"daemons": s.Versions[:max(last, 1)], "client": s.Versions[last], "python": "3.9.23", "missing": s.Missing,
		}, nil
	case "inherited_map_options":
		return s.MapOptions, nil
	case "mons":
		return s.Mons, nil
	case "fullness":
		return s.Fullness, nil
	case "can_take_sets":
		return !s.HasOldLibrary, nil
	case "take_set":
		return s.takeSet(args[0].([]rbd.SetMember))
	case "clock":
		return time.Now().Add(s.ClockAhead).UTC().Truncate(time.Second), nil
	case "set_fallback":
		s.setFallback(args[0].([]rbd.ScheduledImage), args[1].(rbd.ScheduleItem), args[2].(bool))
	case "copy_fallback":
		s.copyFallback(args[0].([]rbd.ScheduledImage), args[1].(rbd.ScheduleItem))
	case "blocklisted":
		return s.Blocklist, nil
	case "is_way_back_closed":
		return s.IsClosed, nil
	case "transport":
		return s.Transport, nil
	case "peer_access":
		return s.peerAccess(), nil
	case "peers_are_gone":
		return s.IsCut, nil
	case "blocklist":
		s.Blocklist = append(s.Blocklist, args[0].([]string)...)
	case "data_pool_for":
		if name == "" {
			return "", nil
		}
		return s.DataPool, nil
	case "describe":
		return s.describe(s.open(name)), nil
	case "schedule":
		if s.open(words[3]) == nil && s.Images[words[3]] != nil {
			// The mgr can't find a hidden image by its name.
			return nil, ErrNoImage
		}
		if i := s.open(words[3]); i != nil {
			i.copiedFallback = nil
		}
		return s.poolCommand("mirror snapshot schedule "+name, cmp.Or(s.aliases[words[3]], words[3]), words[4:6])
	case "omap":
		found := map[string]string{}
		for _, key := range args[1].([]string) {
			if value, exists := s.Omaps[name][key]; exists {
				found[key] = value
			}
		}
		return found, nil
	case "whole_omap":
		return s.wholeOmap(name)
	case "omap_part":
		return s.omapPart(name, args[1].([]string), args[2].(string)), nil
	case "pool_space":
		return s.freeSpace(name), nil
	case "replaying":
		var replaying []string
		for _, i := range s.Images {
			if i.Report.State == rbd.Replaying {
				replaying = append(replaying, i.ID)
			}
		}
		return replaying, nil
	case "image_versions":
		versions := map[string]string{}
		for name, i := range s.Images {
			if i.IsMirrored() {
				versions[name] = Encode([]any{
					i.ID, i.Size, i.Features, i.Mirroring, i.Snapshots, i.Metadata, i.received, i.copied, s.Restarts,
				})
			}
		}
		return versions, nil
	case "set_omap":
		s.setOmap(name, args[1].(map[string]string))
	case "remove_object":
		delete(s.Omaps, name)
	case "images":
		images := []rbd.MirroredImage{}
		for name, i := range s.Images {
			if i.IsMirrored() {
				images = append(images,
					rbd.MirroredImage{Name: name, GlobalID: i.Mirroring.GlobalID, IsPrimary: i.IsPrimary()})
			}
		}
		return images, nil
	case "image_ids":
		return s.imageIDs(args[0].([]string)), nil
	case "deletions":
		return s.deletionsOf(name), nil
	case "delete_delay":
		return s.Delay, nil
	case "saved":
		return cmp.Or(s.open(name), &ModelImage{}).saved, nil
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

func (s *ModelSite) setOmap(object string, entries map[string]string) {
	if s.Omaps[object] == nil {
		s.Omaps[object] = map[string]string{}
	}
	for key, value := range entries {
		if value == "" {
			delete(s.Omaps[object], key)
		} else {
			s.Omaps[object][key] = value
		}
	}
}

func (s *ModelSite) onImage(ctx context.Context, operation string, i *ModelImage, args []any) (any, error) {
	if i == nil {
		return nil, ErrNoImage
	}
	switch operation {
	case "report":
		return s.reportOf(i), nil
	case "descendants":
		return s.descendantsOf(i), nil
	case "take_single":
		return s.takeSingle(i, args[0].(bool))
	case "is_owner_silent":
		return i.IsOwnerAway, nil
	case "await_schedule", "note_differences":
		return nil, nil
	case "clients":
		clients := []rbd.Client{}
		if i.isOpen {
			clients = append(clients, rbd.Client{
				Name: "client.7", Address: fmt.Sprint("192.0.2.2:0/", s.Restarts+1), Watch: s.Restarts, IsMirror: true,
			})
		}
		if i.HasClient {
			clients = append(clients, rbd.Client{Name: "client.77"})
		}
		return clients, nil
	case "mirror":
		if i.IsPrimary() {
			i.SetLabel = ""
		}
		return nil, s.change(args[0].(string), i, nil)
	case "metadata":
		return i.Metadata, nil
	case "set_metadata":
		if args[0] == v1alpha1.SetMetadataKey {
			i.SetLabel = args[1].(string)
		}
		i.Metadata[args[0].(string)] = args[1].(string)
		maps.DeleteFunc(i.Metadata, func(_, value string) bool { return value == "" })
	case "enable_lock":
		i.Features = append(i.Features, rbd.LockFeature)
	case "space":
		return s.spaceOf(i), nil
	case "differing_sets":
		return i.differingSets(s.open(args[0].(string)), args[1].(uint64), args[2].(uint64), args[3].(bool))
	case "changed":
		return !slices.Equal(i.Head, i.Contents[args[0].(uint64)]), nil
	case "free_space":
		return s.freeSpace("pool"), nil
	case "restore_progress":
		// A restore of the model takes no time.
		return [2]int64{}, nil
	case "usage":
		return i.usage(), nil
	case "object_map":
		return i.describeMap(), nil
	case "object_versions":
		return i.versions(args[0].(uint64), args[1].(int64), args[2].(int64))
	case "checksums", "block_sums", "holes":
		return i.readObjects(operation, args)
	case "rolled_back":
		return i.RolledBack >= args[1].(int64), nil
	case "rewrite":
		return nil, s.rewrite(i, args[0].([]rbd.Extent))
	case "compare":
		return i.compare(args[0].(uint64), args[1].(uint64)), nil
	case "save":
		return nil, s.save(i, args[0].(string), args[1].(rbd.Saved))
	case "clone":
		_, err := s.clone(i, args[0].(uint64), args[1].(string))
		return nil, err
	case "keep":
		return s.keep(i, args[0].(uint64), args[1].(string))
	case "grow":
		i.resize(max(len(i.Head), int(args[0].(int64)/ObjectSize)))
	case "flatten":
		return nil, s.flatten(i)
	case "hide":
		s.aliases[args[0].(string)] = i.name
	case "promote_by_force":
		expected := rbd.Snapshot{ID: args[0].(uint64)}
		expected.Namespace.Complete = args[1].(bool)
		return nil, s.PromoteByForce(ctx, i, expected)
	case "end_promotion":
		i.Features = volume.Filter(i.Features, func(feature string) bool { return feature != "non-primary" })
	case "replace_snapshots":
		i.Snapshots = nil
		s.Snapshot(i, "primary", "primary")
	case "restore":
		return nil, s.restore(i, s.Images[args[0].(string)])
	default:
		return nil, errors.New("unknown operation " + operation)
	}
	return nil, nil
}

func (i *ModelImage) compare(complete, incomplete uint64) (c rbd.Comparison) {
	before := append(slices.Clone(i.Contents[complete]), make([]ModelObject, len(i.Head))...)
	for number, o := range i.Contents[incomplete] {
		c.CompleteHasData = c.CompleteHasData || before[number] != ModelObject{}
		c.HeadDiffers = c.HeadDiffers || o != i.Head[number]
		switch {
		case o == before[number]:
		case o == ModelObject{} || o.Modified == i.Began:
			c.ChangedAtUnknownTime = true
		case o.Modified < i.Began:
			c.ChangedBeforeCopy = true
		default:
			c.ChangedDuringCopy = true
		}
	}
	return c
}

// readObjects answers the requests of a comparison. Each object is one block.
func (i *ModelImage) readObjects(operation string, args []any) (any, error) {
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
		case operation == "block_sums" && o.Label == "":
			found[number] = make([]byte, 8)
		case operation == "block_sums":
			sum := sha256.Sum256([]byte(o.Label))
			found[number] = sum[:8]
		case o.version != 0:
			found[number] = "sum of " + o.Label
		}
	}
	return found, nil
}
