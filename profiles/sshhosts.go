package profiles

import (
	"strings"
	"time"

	"github.com/kevinburke/ssh_config"
)

const (
	// listingTimeout keeps a file on an unresponsive share from blocking a prompt or a shell.
	listingTimeout = 2 * time.Second
	// maxHostLine bounds the library's lexer, whose time is quadratic in the length of a line.
	maxHostLine = 4096
)

// SSHHosts are the hosts that a person's own ssh_config names, in its order.
func SSHHosts(home string) (names []string) { return SSHHostsIn(home, "") }

// SSHHostsIn is [SSHHosts] for the file config, unless that is "". The names are only
// suggestions: patterns and names that are not valid destinations are left out, and a
// configuration that cannot be read has none.
func SSHHostsIn(home, config string) []string {
	return bestEffort(listingTimeout, func() []string {
		files, err := readSSH(Env{Home: home}, config)
		if err != nil {
			return nil
		}
		parsed, err := ssh_config.DecodeBytes(files.hostLines())
		if err != nil {
			return nil
		}
		return aliases(parsed)
	})
}

// bestEffort returns the result of list, or nil if it panics or takes too long.
func bestEffort(timeout time.Duration, list func() []string) []string {
	result := make(chan []string, 1)
	go func() {
		defer close(result)
		defer func() { _ = recover() }()
		result <- list()
	}()
	select {
	case names := <-result:
		return names
	case <-time.After(timeout):
		return nil
	}
}

// hostLines returns the Host lines of all files. The library must not see the others: it
// rejects most Match criteria, and it reads an included FIFO or device without a limit, but
// does not expose the hosts of an included file.
func (s *sshFiles) hostLines() []byte {
	var text []byte
	for _, l := range s.lines {
		if l.key == "host" && len(l.value) <= maxHostLine {
			text = append(text, "Host "+l.value+"\n"...)
		}
	}
	return text
}

// aliases returns each literal name of the Host blocks once, or none if a quote is not closed.
func aliases(config *ssh_config.Config) (names []string) {
	seen := map[string]bool{}
	for _, host := range config.Hosts {
		var patterns []string
		for _, pattern := range host.Patterns {
			patterns = append(patterns, pattern.String())
		}
		// The library splits only at spaces, and keeps quotes.
		words, ok := splitWords(strings.Join(patterns, " "))
		if !ok {
			return nil
		}
		for _, name := range words {
			if validHost(name) && !seen[name] {
				seen[name] = true
				names = append(names, name)
			}
		}
	}
	return names
}
