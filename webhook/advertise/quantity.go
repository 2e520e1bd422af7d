package advertise

import (
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
)

// unparsed marks a resource.Quantity whose Format holds its text, and which has no value. The time that it takes to
// parse a quantity depends on the size of the number, not on the length of its text. We never calculate with one, and
// only compare it with the stored one or copy it into a patch, so its text is all we need.
const unparsed = "unparsed:"

// ordinaryQuantity matches the quantities that are quick to parse, which includes every amount that a node can have.
var ordinaryQuantity = regexp.MustCompile(`^[+-]?[0-9.]{1,32}([a-zA-Z]{0,2}|[eE][+-]?[0-9]{1,2})$`)

// QuantitiesAsText returns the option that decodes a Deployment for Decide without parsing its quantities. The changes
// of the decision must then be encoded with EncodePatch.
func QuantitiesAsText() json.Options {
	return json.WithUnmarshalers(json.UnmarshalFromFunc(func(from *jsontext.Decoder, q *resource.Quantity) error {
		token, err := from.ReadToken()
		if err != nil {
			return err
		}
		switch token.Kind() {
		case '"', '0':
			q.Format = resource.Format(unparsed + token.String())
		case 'n':
		default:
			return errors.New("a quantity must be a string or a number")
		}
		return nil
	}))
}

var patchOptions = json.JoinOptions(jsonv1.DefaultOptionsV1(),
	json.WithMarshalers(json.MarshalToFunc(func(to *jsontext.Encoder, q resource.Quantity) error {
		return to.WriteToken(jsontext.String(quantityText(q)))
	})))

// EncodePatch returns the changes as a JSON patch, in which each quantity is written the way it came.
func EncodePatch(changes admit.Changes) ([]byte, error) {
	return json.Marshal(changes, patchOptions)
}

func quantityText(q resource.Quantity) string {
	if text, isUnparsed := strings.CutPrefix(string(q.Format), unparsed); isUnparsed {
		return text
	}
	return q.String()
}

// isSameQuantity reports whether two quantities are equal. Kubernetes doesn't restart a pod whose limit changes from
// 1Gi to 1073741824, so two ordinary quantities with different texts are compared by value.
func isSameQuantity(a, b resource.Quantity) bool {
	textA, textB := quantityText(a), quantityText(b)
	if textA == textB {
		return true
	}
	if !ordinaryQuantity.MatchString(textA) || !ordinaryQuantity.MatchString(textB) {
		return false
	}
	valueA, errA := resource.ParseQuantity(textA)
	valueB, errB := resource.ParseQuantity(textB)
	return errA == nil && errB == nil && valueA.Equal(valueB)
}
