package advice

// Error is an error whose message ends with a command. Wrap it with %w, so that CommandsOf still finds the command.
type Error struct {
	// Err has the text that introduces the command, without a colon.
	Err     error
	Command Command
}

func (e Error) Error() string { return e.Command.After(e.Err.Error()).Words }
func (e Error) Unwrap() error { return e.Err }

// Commands returns the error's command, and those of the errors that it wraps.
func (e Error) Commands() []Command { return append(CommandsOf(e.Err), e.Command) }

// CommandsOf returns the commands that an error carries, however it has been wrapped or joined. An error carries
// commands by having the method Commands, as Error does.
func CommandsOf(err error) (commands []Command) {
	//nolint:errorlint // errors.As would stop at the first of several joined errors.
	switch err := err.(type) {
	case interface{ Commands() []Command }:
		return err.Commands()
	case interface{ Unwrap() error }:
		return CommandsOf(err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, part := range err.Unwrap() {
			commands = append(commands, CommandsOf(part)...)
		}
	}
	return commands
}
