package volume

import (
	"errors"
	"fmt"
	"time"
)

// olderThanFlag is the value of --older-than. It is zero without the flag.
type olderThanFlag struct{ age time.Duration }

// Type implements pflag.Value.
func (*olderThanFlag) Type() string { return "duration" }

// String implements pflag.Value.
func (f *olderThanFlag) String() string {
	const day = 24 * time.Hour
	switch {
	case f.age == 0:
		return ""
	case f.age%day == 0:
		return fmt.Sprintf("%dd", f.age/day)
	}
	return f.age.String()
}

// Set implements pflag.Value. It refuses zero and an empty text, so that an unset variable in a script doesn't turn the
// safeguards of the flag off.
func (f *olderThanFlag) Set(text string) error {
	wish, err := parseAsOf(text, time.Now())
	if err != nil || wish.Ago <= 0 {
		return errors.New("it must be a positive duration in d, h or m (minutes), such as 7d or 36h")
	}
	f.age = wish.Ago
	return nil
}
