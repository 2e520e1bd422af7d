package output

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyYesContinuesAndAnUnclearAnswerIsExplained(t *testing.T) {
	for _, answer := range []string{"yes", "YES", "y", "Y"} {
		require.NoError(t, checkAnswer(answer))
	}
	require.EqualError(t, checkAnswer("N"), "nothing was changed")
	require.EqualError(t, checkAnswer("yse"),
		`nothing was changed, because you have answered "yse". Only yes or y continues`)
	require.ErrorIs(t, checkAnswer(""), ErrUnconfirmed)
}
