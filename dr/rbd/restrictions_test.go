package rbd

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSanitizedListAdmitsNoOtherServiceAccount(t *testing.T) {
	almostFull := strings.Repeat("abc,", maxServiceAccountsBytes/4-1)
	for list, want := range map[string]string{
		"":                  "",
		"db,backup.v2":      "db,backup.v2",
		"db, backup,web\n":  "db",
		"NOBODY":            noServiceAccount,
		almostFull + "last": almostFull + "last",
		// The script has cut "lasting" short.
		almostFull + "lasti": strings.TrimSuffix(almostFull, ","),
	} {
		got := Restrictions{ServiceAccounts: list}.Sanitized()
		require.Equal(t, Restrictions{ServiceAccounts: want}, got)
		require.Equal(t, got, got.Sanitized(), "a copy that has these values would never count as up to date")
	}
}

func TestSanitizedLimitIsANumberOrMax(t *testing.T) {
	for limit, want := range map[string]string{
		"": "", "0": "0", "+0500": "500", "max": "max", "-1": "", "1 wbps=1": "", "1\n": "",
		strings.Repeat("9", 20): "",
	} {
		require.Equal(t, Restrictions{ReadIOPS: want, WriteIOPS: want, ReadBytes: want, WriteBytes: want},
			Restrictions{ReadIOPS: limit, WriteIOPS: limit, ReadBytes: limit, WriteBytes: limit}.Sanitized())
	}
}
