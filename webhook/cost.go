package webhook

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	// structCost is the memory taken by a decoded Container. Every object and every entry of a list can become one,
	// even if its JSON is as short as {}, null or 0. memberCost is the equivalent for an entry of a map.
	structCost = 1 << 10
	memberCost = 64
	// freeCost isn't charged for. The review of one of Rook's Deployments stays below it.
	freeCost = 1024*structCost + 4096*memberCost
	// escapeCost is how many bytes a character can grow by when it is encoded again, as < does to \u003c.
	escapeCost = 5
	// maxLogged is longer than any name, namespace, UID or user name that Kubernetes sends.
	maxLogged = 1 << 10
	// unbounded is the cost of a body that is never accepted.
	unbounded = maxCost + 1
)

// unlogged are the parts of a review that may have long values, because they are neither logged nor sent back.
var unlogged = []jsontext.Pointer{
	"/request/object", "/request/oldObject", "/request/options", "/request/userInfo/groups", "/request/userInfo/extra",
}

// cost estimates how many bytes of memory it takes to decide on a review. That is its length, plus the most that each
// value can take once it is decoded. A review with an overlong value that would be logged has an unbounded cost. The
// error means that the body isn't JSON.
func cost(review []byte) (int64, error) {
	return measure(review, func(at jsontext.Pointer) bool {
		return slices.ContainsFunc(unlogged, func(part jsontext.Pointer) bool { return part.Contains(at) })
	})
}

// objectCost is like cost for one object of a review that has been accepted.
func objectCost(object []byte) int64 {
	total, _ := measure(object, func(jsontext.Pointer) bool { return true })
	return total
}

func measure(body []byte, mayBeLong func(jsontext.Pointer) bool) (int64, error) {
	decoder := jsontext.NewDecoder(bytes.NewBuffer(body),
		jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	var decoded int64
	for _, b := range body {
		switch {
		case b == ',':
			// Some strings are lists or JSON themselves, such as the CSI configuration.
			decoded += memberCost / 2
		case b >= utf8.RuneSelf || strings.IndexByte("<>&", b) >= 0:
			decoded += escapeCost
		}
	}
	for {
		total := max(minCost, int64(len(body))+max(0, decoded-freeCost))
		if total > maxCost {
			return unbounded, nil
		}
		container, _ := decoder.StackIndex(decoder.StackDepth())
		start := decoder.InputOffset()
		token, err := decoder.ReadToken()
		switch kind := token.Kind(); {
		case errors.Is(err, io.EOF):
			return total, nil
		case err != nil:
			return total, err
		case kind == '}' || kind == ']':
		case decoder.InputOffset()-start > maxLogged && !mayBeLong(decoder.StackPointer()):
			return unbounded, nil
		case kind == '{' || container == '[':
			decoded += structCost
		default:
			// The name and the value of a member are two tokens.
			decoded += memberCost / 2
		}
	}
}
